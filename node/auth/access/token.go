package access

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// CheckToken refuses a verb that a narrowed token does not name. The role of the token's user applies besides.
//
// A token's list never changes, so only the listeners ask.
func CheckToken(token projection.Token, verb string) error {
	if token.Only == nil || slices.Contains(*token.Only, verb) {
		return nil
	}
	if verb == "item.upload" && (slices.Contains(*token.Only, "item.create") || slices.Contains(*token.Only, "item.create_many")) {
		return nil // it is a part of sending a large item
	}
	return api.Errorf(api.Forbidden, "", "this token is narrowed to %s, and the request needs %s: use a token that allows it",
		strings.Join(*token.Only, ", "), api.Cut(verb, api.NameLengthMax))
}

// CheckLogin refuses a session for a narrowed token. The session would have all rights of the user.
func CheckLogin(token projection.Token) error {
	if token.Only == nil {
		return nil
	}
	return api.Errorf(api.Forbidden, "token", "a narrowed token cannot log in to the web UI: use another token, or a login link")
}
