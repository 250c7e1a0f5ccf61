// Package history records the requests of clients and their answers, for eventlog/check.
package history

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
)

// History holds the operations of all clients. It is safe for concurrent use.
type History struct {
	mu  sync.Mutex
	ops []check.Op
}

// Add adds an operation.
func (h *History) Add(o check.Op) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ops = append(h.ops, o)
}

// All returns the operations so far.
func (h *History) All() []check.Op {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.ops)
}

// Count returns the number of operations with an outcome.
func (h *History) Count(outcome check.Outcome) (n int) {
	for _, o := range h.All() {
		if o.Outcome == outcome {
			n++
		}
	}
	return n
}

// OutcomeOf returns the outcome of a request from its error, which is nil if the request succeeded.
func OutcomeOf(err error) check.Outcome {
	var refusal *api.Error
	switch {
	case err == nil:
		return check.Acknowledged
	case !errors.As(err, &refusal), refusal.Code == api.Timeout:
		return check.Unknown
	case refusal.Code == api.Unavailable:
		return check.Unavailable
	}
	return check.Refused
}

// MarkReads marks an acknowledged change as a read if it caused no event, such as a pause of a paused trigger. The
// judge still finds a lost event, since the answer then names a record that the log lacks. Creates, runs and some
// updates always store an event, so they are never marked, unless they have a key.
func MarkReads(ops []check.Op, commits []check.Commit) []check.Op {
	caused := map[string]bool{}
	for _, c := range commits {
		var events []struct {
			Cause string `json:"cause"`
		}
		if json.Unmarshal(c.Body, &events) != nil {
			continue // the judge reports it
		}
		for _, e := range events {
			caused[e.Cause] = true
		}
	}
	for n := range ops {
		o := &ops[n]
		alwaysStores := strings.HasSuffix(o.Verb, ".create") || strings.HasSuffix(o.Verb, ".run") || o.Verb == "item.update" || o.Verb == "function.update"
		alwaysStores = alwaysStores && !o.Keyed
		cause := o.Cause
		if cause == "" {
			cause = o.Request
		}
		o.Read = o.Read || !alwaysStores && o.Outcome == check.Acknowledged && !caused[cause] && o.Seq > 0
	}
	return ops
}
