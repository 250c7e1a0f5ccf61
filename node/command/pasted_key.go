package command

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/keyshape"
)

// refusePastedKeys keeps a key out of env, and so out of the event log. The error does not repeat the key.
// Names that the function has already stay valid.
func refusePastedKeys(names, stored []string) error {
	for n, name := range names {
		if !slices.Contains(stored, name) && keyshape.IsValue(name) {
			return api.Errorf(api.Invalid, "env", "entry %d of env looks like a value, not a name: store it with belfry secret set, under a name such as API_KEY, and put that name into env", n+1)
		}
	}
	return nil
}
