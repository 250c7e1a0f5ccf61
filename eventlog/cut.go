package eventlog

import "encoding/json/jsontext"

// The events of the entity history let a log lose its beginning. Each has revision 1. Only those of HistoryRestated share
// their subjects.
//
//	… begun … restated … begun … restated (the sweep) … cut, cleared …, cleared (done) …
//	  ▲ the log may begin here from then on ◀──────────────────────────────┘

// HistoryLimits say how much history is kept. A zero field limits nothing.
type HistoryLimits struct {
	Keep      Duration `json:"keep,omitzero"`
	KeepBytes Size     `json:"keep_bytes,omitzero"` // of commits before compression, without restated records and padding
}

// HistoryLimited replaces the limits.
type HistoryLimited struct{ HistoryLimits }

// HistorySealed has the seal of all commits before its own.
type HistorySealed struct {
	Seal Seal `json:"seal"`
	// Uptime is how long leaders have run so far, by clocks that cannot jump.
	Uptime Duration `json:"uptime"`
}

// HistoryBegun is a mark: a place at which the log can begin later. It is the first event of its commit. From here on, a
// HistoryRestated comes before the first event that needs an older part of the state.
type HistoryBegun struct {
	HistorySealed
	Erases bool `json:"erases,omitzero"` // it follows a HistoryErasureRequested
	// State has what a reader that begins here must know of the cluster and its history.
	State jsontext.Value `json:"state"`
}

// HistoryRestated repeats one part of the state, and changes nothing.
type HistoryRestated struct {
	// Kind is the entity of a definition or a trigger, or one of the Restated constants.
	Kind string `json:"kind"`
	Key  string `json:"key"` // for a record, its id
	// Former is the commit that has created this part of the state, or last restated it.
	Former uint64 `json:"former"`
	// Form identifies the fields that the writer's release keeps.
	Form  string         `json:"form"`
	State jsontext.Value `json:"state,omitzero"`
	// A large State comes in Parts instead. Their events follow each other, and count Part from 1.
	Part  int    `json:"part,omitzero"`
	Parts int    `json:"parts,omitzero"`
	Bytes []byte `json:"bytes,omitzero"`
}

// The kinds of a HistoryRestated that are no entities, each with its key. Numbers in keys have ten digits.
const (
	RestatedJob         = "job"          // the id of an item, or of a run without an item
	RestatedStep        = "step"         // job/number
	RestatedScheduled   = "scheduled"    // the id of an item that an open run has scheduled
	RestatedVersion     = "version"      // function/version, or automation/revision
	RestatedDeletion    = "deletion"     // entity/id
	RestatedTally       = "tally"        // rule
	RestatedEarlyCancel = "early_cancel" // rule/key
	RestatedKeyBegan    = "key_began"    // the key of a rule's items
	RestatedGate        = "gate"         // limit, limit/group, or function

	RestatedMessage      = "message"       // the id of a message with an open item
	RestatedMessageItems = "message_items" // likewise

	RestatedCall = "call" // job/number: see CallRow

	RestatedMissedMessage = "missed_message" // the rules that have missed a message
	RestatedKeyCanceled   = "key_canceled"   // the position of a key's last cancel
	RestatedMergedID      = "merged_id"      // the id in an ItemMerged
)

// HistoryErasureRequested asks for a cut of all history so far, and for its removal from all files.
type HistoryErasureRequested struct{}

// HistoryPadded stands in a commit that ends with spaces. The server deletes whole files only, so padding before a mark
// pushes older events out of the mark's file.
type HistoryPadded struct {
	Bytes int `json:"bytes"`
}

// HistoryCut says that history begins at a mark from here on. The log from that mark up to here has the whole state.
type HistoryCut struct {
	FirstSeq uint64   `json:"first_seq"` // of the mark
	Since    Time     `json:"since"`     // likewise
	Reason   string   `json:"reason"`
	Uptime   Duration `json:"uptime"` // see HistorySealed
	// By is the user who has set the limits, or requested the erasure. The cut may remove that event.
	By string `json:"by,omitzero"`
}

// The reasons of a HistoryCut.
const (
	CutByKeep      = "keep"
	CutByKeepBytes = "keep_bytes"
	CutByErasure   = "erasure"
)

// HistoryCleared has all members forget a portion of what had ended before the last cut. With Done they forget the rest, and
// the messages before FirstSeq may be purged.
type HistoryCleared struct {
	FirstSeq uint64 `json:"first_seq"`
	Done     bool   `json:"done,omitzero"`
}

func (*HistoryLimited) verb() string          { return "limited" }
func (*HistorySealed) verb() string           { return "sealed" }
func (*HistoryBegun) verb() string            { return "begun" }
func (*HistoryRestated) verb() string         { return "restated" }
func (*HistoryErasureRequested) verb() string { return "erasure_requested" }
func (*HistoryPadded) verb() string           { return "padded" }
func (*HistoryCut) verb() string              { return "cut" }
func (*HistoryCleared) verb() string          { return "cleared" }

// Upkeep says that an event only keeps the log complete or short. Rules and feeds leave it out.
func (t Type) Upkeep() bool {
	return t == "belfry.history.restated" || t == "belfry.history.padded" || t == "belfry.history.cleared" || t == "belfry.history.begun"
}

// Padding is how many spaces an event asks for at the end of its commit.
func Padding(e *Event) int {
	if d, ok := e.Data.(*HistoryPadded); ok {
		return d.Bytes
	}
	return 0
}
