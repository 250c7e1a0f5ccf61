package verify

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
)

// frame is what the node sends, with package gob, as messages are bytes. One field is set.
type frame struct {
	Begin   *begin // the first frame
	Message *eventlog.Message
	// Sample is a hash of the node's state. It follows the message of its sequence.
	Sample *scheduler.Sample
	Damage string // why the log cannot be read any further
	End    bool   // the last frame
}

type begin struct {
	First, Target uint64 // the sequences to judge
	Seal          string // see Scope
}

// report is what the process answers, in JSON.
type report struct {
	Verdict api.AuditVerdict `json:"verdict"`
	// Ended says that the verdict is complete.
	Ended bool `json:"ended,omitzero"`
	// Full says that the process has given up, since it has reached its limit of memory.
	Full bool `json:"full,omitzero"`
}
