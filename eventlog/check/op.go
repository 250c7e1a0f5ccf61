package check

import (
	"strings"
	"time"
)

// Outcome is the answer to a client.
type Outcome int

// The outcomes.
const (
	Acknowledged Outcome = iota
	Refused              // nothing was stored, and a retry gets the same answer
	Unavailable          // nothing was stored, and a retry may succeed
	Unknown              // the request was stored, or may still be stored, or not
)

func (o Outcome) String() string {
	return [...]string{"acknowledged", "refused", "unavailable", "unknown"}[o]
}

// Op is one request of a client. A retry with the same request id is another Op.
type Op struct {
	Client, Node string
	Verb         string // such as trigger.pause
	Request      string // Belfry-Request-Id, "" if none was sent
	Cause        string // the cause of its events, if it differs from Request
	// Invoked and Returned are times of the clients' common clock.
	Invoked, Returned time.Time
	Outcome           Outcome
	// ID is the id of the entity, "" if it is unknown. Revision, Seq and Status are those of
	// the answered record, 0 and "" without one.
	ID, Entity    string
	Revision, Seq uint64
	// Read means that the request changed nothing: it was a read, or a change without an effect. Strong means that it was a
	// strong read.
	Read, Strong bool
	Status       string
	// Keyed means that a create or a run had a key. So it may answer with a record that exists.
	Keyed bool
}

func (o *Op) String() string {
	s := o.Verb + " of " + o.ID + " by " + o.Client
	if o.Node != "" {
		s += " at " + o.Node
	}
	if o.Request != "" {
		s += " (request " + o.Request + ")"
	}
	return s
}

// cause returns the cause of the op's events; "" if it is unknown.
func (o *Op) cause() string {
	if o.Cause != "" {
		return o.Cause
	}
	return o.Request
}

func (o *Op) isAcknowledged() bool { return o.Outcome == Acknowledged }
func (o *Op) action() string {
	_, action, _ := strings.Cut(o.Verb, ".")
	return action
}
