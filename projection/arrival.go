package projection

import (
	"github.com/cespare/xxhash/v2"

	"github.com/belfryhq/belfry/eventlog"
)

// arrivalBits is the room in Job.Arrival for a job's position in its commit. A commit has a few thousand events at most.
const arrivalBits = 16

// arrivals numbers new jobs in the order of the log. Ids and times cannot do that: callers choose ids, and clocks go back.
// It needs no row, because a fold and a checkpoint both begin with a whole commit.
type arrivals struct {
	last uint64
	// message is the request of the last message. The items of a message follow it, and their events name no request.
	message uint32
	// lastMessage numbers messages as last numbers jobs.
	lastMessage uint64
	// position is lastMessage, or after a resend that of its original.
	position uint64
	// about is the run whose event the last message stands for, or "".
	about string
}

// stamp sets Arrival, Request, MessagePosition and ReactsTo of the job that an event creates.
func (a *arrivals) stamp(job *Job, e *eventlog.Event, seq uint64) {
	a.enter(seq)
	a.last++

	job.Arrival = a.last
	job.Request = requestOf(e)
	if job.Rule != "" {
		job.Request = a.message
	}
	if job.Rule != "" && job.Kind == KindItem {
		job.Live.MessagePosition = a.position
		job.Live.ReactsTo = a.about
	}
}

func (a *arrivals) noteMessage(e *eventlog.Event, seq uint64) {
	a.enter(seq)
	a.message = requestOf(e)
	a.lastMessage++
	a.position = a.lastMessage
	a.about = runOfEvent(e.Data.(*eventlog.MessageSent))
}

// enter forgets the earlier commits.
func (a *arrivals) enter(seq uint64) {
	if first := seq << arrivalBits; a.last < first {
		*a = arrivals{last: first, lastMessage: first}
	}
}

func requestOf(e *eventlog.Event) uint32 {
	if e.CauseIndex < 0 || e.Cause == "" {
		return 0
	}
	return uint32(xxhash.Sum64String(e.Cause)) | 1
}
