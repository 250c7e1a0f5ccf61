package eventlog

import (
	"cmp"
	"strings"
)

// System is the actor of events that Belfry causes itself: claims, results, elections. Users
// cannot have this id.
const System = "belfry"

// MachinePrefix and the name of a node are the actor of a token or a link that was made with access to the node's data
// directory. The id of a user has no colon.
const MachinePrefix = "machine:"

// Event is one thing that happened to one entity.
//
// Invariant: the events of an entity have Revision 1, 2, 3 … in the order of the log. Before is
// the sequence of the latest earlier commit that holds one of them, 0 for the first. Events of the
// same entity in one commit have the same Prev.
//
// A create with the id of a deleted record begins a new life of it. Prev links the events of one
// life: it is 0 at its beginning, as releases that know one life expect it. There, Former links the
// new life to the one before.
type Event struct {
	ID        string
	Source    string // /belfry/<node>
	Subject   string // the entity's id
	Time      Time
	Entity    Entity
	Revision  uint64
	Prev      uint64
	Former    uint64 // 0 unless the event begins a new life; not exact before it is stored
	Partition int
	Actor     string
	// Cause is the id of the request. A node generates one that begins with
	// GeneratedCause for a request without an id.
	Cause string
	// CauseIndex tells the parts of a request of many apart: the position, or a number for each repeated run. Else it is -1.
	CauseIndex int
	// CauseDigest is a hash of the request. It tells requests apart that one actor sent
	// under one id. It is "" under a generated cause, and in events of old releases.
	CauseDigest string
	Data        Payload
}

// Creates says whether the event begins a life of its entity.
func (e *Event) Creates() bool { return e.Data.verb() == "created" }

// Before is the sequence of the latest earlier commit that holds an event of the entity; 0 if there
// is none.
func (e *Event) Before() uint64 { return cmp.Or(e.Prev, e.Former) }

// GeneratedCause begins the causes that nodes generate.
const GeneratedCause = "~"

// ForwardedCause begins the causes that a node generates when it forwards a request. Belfry
// remembers them like a caller's id, because a node repeats a forwarded request until it
// gets an answer.
const ForwardedCause = GeneratedCause + "~"

// Remembered says whether Belfry recognises a repeated request with this cause.
func Remembered(cause string) bool {
	return cause != "" && (!strings.HasPrefix(cause, GeneratedCause) || strings.HasPrefix(cause, ForwardedCause))
}

// Type is the event's entity and the verb of its payload.
func (e *Event) Type() Type { return Type("belfry." + string(e.Entity) + "." + e.Data.verb()) }

// Payload is the data of an event. The interface is sealed, so a switch over payloads can be
// exhaustive.
type Payload interface {
	verb() string // in the past tense, as in the event's type
}
