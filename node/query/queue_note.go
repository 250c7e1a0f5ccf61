package query

import (
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// notedDelay is how late the oldest run must be before the status mentions a backlog.
const notedDelay = time.Minute

// BacklogNotes tell of a backlog in the status of the cluster. It is no problem there, since the cluster itself works.
func (rd *Reader) BacklogNotes() []string {
	var now, oldest eventlog.Time
	late := 0
	_ = rd.scheduler.Look(func(st *projection.State) { // the status reports a defect by itself
		now = rd.scheduler.Live().Now()
		for b := range st.Backlogs(now) {
			late += b.Count
			oldest = earlier(oldest, b.Oldest().At)
		}
	})

	delay := now.Std().Sub(oldest.Std())
	if late == 0 || delay < notedDelay {
		return nil
	}
	return []string{fmt.Sprintf("the backlog has %s, and the oldest has been due for %v: see belfry run queues", plural(late, "run"), eventlog.Duration(delay.Truncate(time.Minute)))}
}
