package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Token is a token of a user.
type Token struct {
	eventlog.TokenCreated
	Created   eventlog.Time
	CreatedBy string
}

// Token finds a token that is valid at a time by its hash. The user may be nil. The time of the comparison tells nothing
// about the token, as the caller cannot choose a hash.
func (u *User) Token(hash string, now eventlog.Time) (Token, bool) {
	if u == nil {
		return Token{}, false
	}
	for _, t := range u.Tokens {
		if t.Hash == hash {
			return t, t.ValidAt(now)
		}
	}
	return Token{}, false
}

// addToken also forgets the tokens that have expired, so that the list stays short.
func (u *User) addToken(e *eventlog.Event, created *eventlog.TokenCreated) {
	u.dropTokens(func(t Token) bool { return !t.ValidAt(e.Time) })
	u.Tokens = append(u.Tokens, Token{*created, e.Time, e.Actor})
}

// dropTokens changes a copy of the list, as readers keep the user.
func (u *User) dropTokens(drop func(Token) bool) {
	u.Tokens = slices.DeleteFunc(slices.Clone(u.Tokens), drop)
}
