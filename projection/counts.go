package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Counts lets readers of the log leap over the events with which an item has counted messages. There may be millions.
// Copies of a job share it, so an event replaces it.
type Counts struct {
	// Before has, for each series of such events, the commit of the event before it. They ascend.
	Before   []uint64 `json:"before" cbor:"1,keyasint"`
	Revision uint32   `json:"revision" cbor:"2,keyasint"` // of the last such event
}

// noteCount is called before an event is applied to a job.
func (job *Job) noteCount(e *eventlog.Event) {
	if !e.OnlyCounts() {
		return
	}
	next := Counts{Revision: uint32(e.Revision)}
	if job.Counts != nil {
		next.Before = job.Counts.Before
	}
	if job.Counts == nil || job.Counts.Revision != job.Revision {
		next.Before = append(slices.Clip(next.Before), job.Seq)
	}
	job.Counts = &next
}
