package query

import (
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// notedDelay is how late the oldest run must be before the status mentions a backlog.
const notedDelay = time.Minute

// BacklogNotes tell of a backlog in the status of the cluster. It is no problem there, since the cluster itself works.
func (rd *Reader) BacklogNotes() []string {
	var now eventlog.Time
	var work, reports api.QueueCounts
	_ = rd.scheduler.Look(func(st *projection.State) { // the status reports a defect by itself
		now = rd.scheduler.Live().Now()
		queues := readDefaultQueues(st)
		for b := range st.Backlogs(now) {
			sum := &work
			if queues.of(b.Target, b.Pool).hasReports() {
				sum = &reports
			}
			addCounts(sum, api.QueueCounts{Due: b.Count, OldestDue: b.Oldest().At})
		}
	})

	var notes []string
	note := func(late api.QueueCounts, subject, command string) {
		delay := now.Std().Sub(late.OldestDue.Std())
		if late.Due > 0 && delay >= notedDelay {
			notes = append(notes, fmt.Sprintf("%s has %s, and the oldest has been due for %v: see %s",
				subject, plural(late.Due, "run"), eventlog.Duration(delay.Truncate(time.Minute)), command))
		}
	}

	note(work, "the backlog", "belfry run queues")
	note(reports, "the pool "+wire.AbortPool, "belfry run queues "+wire.AbortPool) // the table of all queues leaves it out
	return notes
}
