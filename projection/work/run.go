package work

import (
	"cmp"

	"github.com/belfryhq/belfry/eventlog"
)

// Status says how a run has ended.
type Status uint8

// The statuses.
const (
	Unfinished Status = iota
	Completed
	Failed
	Canceled
)

// Run is what a Row keeps of a run. Began, Ended and Seq are 0 while it is unfinished.
type Run struct {
	ID       string `cbor:"1,keyasint"`
	Status   Status `cbor:"2,keyasint,omitempty"`
	RetryOf  string `cbor:"3,keyasint,omitempty"`
	Backfill bool   `cbor:"4,keyasint,omitempty"`
	Try      bool   `cbor:"5,keyasint,omitempty"`
	// OtherUser marks the rerun of a due time that does not run as the schedule's user. Its success does not count.
	OtherUser bool          `cbor:"6,keyasint,omitempty"`
	Created   eventlog.Time `cbor:"7,keyasint"`
	Began     eventlog.Time `cbor:"8,keyasint,omitempty"`
	Ended     eventlog.Time `cbor:"9,keyasint,omitempty"`
	Seq       uint64        `cbor:"10,keyasint,omitempty"` // of its end
	Data      uint64        `cbor:"11,keyasint,omitempty"` // a hash
	// HandsOn marks a completed run that has left its work to a successor. Its success does not count.
	HandsOn bool `cbor:"12,keyasint,omitempty"`
}

// Succeeded says that the run has done its work.
func (r Run) Succeeded() bool { return r.Status == Completed && !r.OtherUser && !r.HandsOn }

// endedAfter compares two runs that have ended. It is never true in both directions.
func (r Run) endedAfter(other Run) bool {
	return cmp.Or(cmp.Compare(r.Seq, other.Seq), cmp.Compare(r.Ended, other.Ended), cmp.Compare(r.ID, other.ID)) > 0
}

// replaces says that the run counts in place of one that has ended. It is never true in both directions, so one run stays.
func (r Run) replaces(of Run) bool {
	switch {
	case r.ID == of.ID, r.HandsOn && r.Created <= of.Created:
		return false
	case r.Status == Unfinished:
		return true
	case r.Status == Completed: // a user who reruns completed work wants it again
		return r.endedAfter(of) || of.Status != Completed && r.Ended > of.Created
	case r.Try && !of.Try:
		return false
	}
	return r.endedAfter(of) && (r.Status == of.Status || of.Status == Canceled)
}
