package access

import "github.com/belfryhq/belfry/projection"

// CheckBatch is CheckToken for item.create_many. With stopsAtError, that does only what a loop of item.create does, so a token
// for item.create may send it.
func CheckBatch(token projection.Token, stopsAtError bool) error {
	if stopsAtError && CheckToken(token, "item.create") == nil {
		return nil
	}
	return CheckToken(token, "item.create_many")
}
