package query

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/internal/work"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/internal/samework"
	"github.com/belfryhq/belfry/projection"
)

// CompleteRerun gives the command of a rerun its SameDay. It returns warnings about the work that the rerun does again.
func (rd *Reader) CompleteRerun(ctx context.Context, by Caller, c *command.Call, of *projection.Job) (warnings []string, _ error) {
	var kept *projection.Job
	if c.OnlyLatest {
		kept = of
	}

	var row work.Row
	var doubts []api.Doubt
	err := rd.scheduler.Look(func(st *projection.State) {
		row = samework.In(st).Work(of)
		doubts = samework.In(st).Doubts(row, kept)
	})

	if trigger, _ := work.DueTime(row.ID); trigger != "" { // only its ledger is worth the wait for a snapshot
		err = rd.query(ctx, by, func(v *snapshot) {
			row = v.works().of(of.Entry())
			doubts = v.works().doubts(ctx, of, c.OnlyLatest, nil)
			c.SameDay = v.works().sameDay(row)
		})
	}
	return rerunWarnings(row, doubts), err
}

func rerunWarnings(row work.Row, doubts []api.Doubt) (warnings []string) {
	if open := row.Open(); open.ID != "" {
		warnings = append(warnings, open.ID+" does the same work and has not ended")
	}
	if row.Settlement != nil {
		warnings = append(warnings, row.Settlement.By+" has settled this due time already")
	}

	if done := row.Success(); done.ID != "" {
		return append(warnings, done.ID+" has done this work already")
	}
	if len(doubts) > 0 {
		return append(warnings, "this rerun may do work again: "+samework.Describe(doubts, time.UTC))
	}
	return warnings
}

// bulkDoubts gathers what a bulk rerun must tell about the runs that it selects.
type bulkDoubts struct {
	in        api.RetryMany
	schedules map[string][]*projection.Trigger // by target
	examined  int
	doubts    []api.Doubt
	otherUser int // reruns of due times that do not run as their original did
}

func newBulkDoubts(st *projection.State, in api.RetryMany) *bulkDoubts {
	b := &bulkDoubts{in: in, schedules: map[string][]*projection.Trigger{}}
	for t := range st.Triggers {
		b.schedules[t.Target()] = append(b.schedules[t.Target()], new(t.Copy()))
	}
	return b
}

// skips notes the doubts about a run, and reports whether the request leaves it out for them.
func (b *bulkDoubts) skips(ctx context.Context, w *works, e *projection.Entry) bool {
	b.examined++
	if !b.in.SkipDoubtful && (!b.in.DryRun || b.examined > api.DoubtsMax || e.Status == projection.Completed) {
		return false
	}

	doubts := w.doubts(ctx, w.store.Job(e.ID), b.in.KeepSteps, b.schedules[e.Target])
	b.add(doubts...)
	return b.in.SkipDoubtful && len(doubts) > 0
}

func (b *bulkDoubts) add(doubts ...api.Doubt) {
	if len(b.doubts) < api.DoubtsMax {
		b.doubts = append(b.doubts, doubts...)
	}
}

func (b *bulkDoubts) addTo(response *api.RetriedMany) {
	response.Doubts = samework.Listed(b.doubts)
	if b.otherUser > 0 {
		response.Note = fmt.Sprintf("%d of the reruns run as you and not as their schedule's user, so their due times stay missing: "+
			"an operator can rerun them as that user, or settle them with trigger.settle", b.otherUser)
	}
}
