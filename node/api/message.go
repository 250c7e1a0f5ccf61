package api

import (
	"encoding/json/jsontext"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Message says that something has happened. Rules make items of it.
type Message struct {
	Subject string         `json:"subject"`       // words with dots between them, such as crm.lead.created
	Data    jsontext.Value `json:"data,omitzero"` // an object, which rules read as event
	// ID is the sender's own id of the message. A message with the subject and the id of a stored one is a duplicate, at any
	// age: it gets the first response again, and does nothing, unless a rule that missed the first one acts now.
	// In JSON it may be a number.
	ID string `json:"id,omitzero"`
	// Rule is the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the
	// message or would drop it, the message is refused.
	Rule string `json:"rule,omitzero"`
}

// Sent says what the rules have done with a message.
type Sent struct {
	// ID names the message in the log. It is "" if no rule has matched: then nothing is stored.
	ID       string            `json:"id,omitzero"`
	Repeated bool              `json:"repeated,omitzero"` // true for a duplicate, which has changed nothing
	Created  []eventlog.Effect `json:"created"`           // the items that rules have created
	Canceled []eventlog.Effect `json:"canceled"`          // the items that rules have canceled, through cancel_on or for a new item
	// Other has the effects that neither created nor canceled an item.
	Other []eventlog.Effect `json:"other,omitzero"`
	// Dropped has the ids of the paused rules that have dropped a stored message.
	Dropped []string `json:"dropped,omitzero"`
	// Original is the id of the first message, if this one has reached only rules that had missed it.
	Original string `json:"original,omitzero"`
	// Error is set in the results of send_many, for a message that was refused.
	Error *Error `json:"error,omitzero"`
	// Names are the names of the rules in the effects, by id. In message.send_many, they stand beside the results.
	Names map[string]string `json:"names,omitzero"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// Messages is the request of send_many: up to ManyMax Message objects. Each is read on its own, so an invalid one does not
// stop the others.
type Messages struct {
	Messages []jsontext.Value `json:"messages"`
}

// SentMany is the response of send_many, in the order of the request.
type SentMany struct {
	Results []Sent `json:"results"` // the outcome of each message
	// Partial says that the results have only the fields id, repeated and error, as whole ones would be too long for one response.
	Partial bool `json:"partial,omitzero"`
	// Names are the names of the rules in the effects, by id.
	Names map[string]string `json:"names,omitzero"`
}

// The leader keeps so many subjects of unmatched messages in memory, and shows each for so long after its last message.
const (
	UnmatchedMax = 100
	UnmatchedFor = 24 * time.Hour
)

// UnmatchedInput is the request of message.unmatched.
type UnmatchedInput struct {
	Strong bool `json:"strong,omitzero"`
}

// Unmatched lists the subjects of messages on which no rule has acted, the latest first. Each node counts only
// while it leads, and forgets at a restart.
type Unmatched struct {
	Subjects []UnmatchedSubject `json:"subjects"` // the subjects, the latest first
}

// UnmatchedSubject counts the unmatched messages with one subject.
type UnmatchedSubject struct {
	Subject string        `json:"subject"` // the subject of the messages
	Count   int           `json:"count"`   // how many messages had it
	Last    eventlog.Time `json:"last"`    // when the last one arrived
	// Rule is a rule that has the subject now. So its condition was false, or it was paused, or it is newer.
	Rule eventlog.Ref `json:"rule,omitzero"`
}
