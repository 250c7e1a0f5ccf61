package command

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// SameData says that two JSON values differ only in how their secrets are encrypted. That happens after a rekey, or after a
// secret has changed. A request is still a duplicate then.
type SameData func(a, b jsontext.Value) bool

// changes is the function changes, but ignores such a difference.
func (by By) changes(old, next draft) (eventlog.Payload, error) {
	forward, err := changes(old, next)

	to, isUpdate := forward.(*eventlog.Updated)
	if !isUpdate || by.SameData == nil {
		return forward, err
	}

	backward, _ := changes(next, old) // both were just written
	if from, isUpdate := backward.(*eventlog.Updated); isUpdate && by.SameData(from.Changes, to.Changes) {
		return nil, nil
	}
	return forward, err
}
