package query

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/internal/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// CompleteRerun gives the command of a rerun its SameDay. It returns warnings about the work that the rerun does again.
func (rd *Reader) CompleteRerun(ctx context.Context, by Caller, c *command.Call, of *projection.Job) (warnings []string, _ error) {
	var kept *projection.Job
	if c.OnlyLatest {
		kept = of
	}

	var row work.Row
	var doubts, notes []api.Doubt
	err := rd.scheduler.Look(func(st *projection.State) {
		row = samework.In(st).Work(of)
		doubts = samework.In(st).Doubts(row, kept)
		notes = lostSignals(row, samework.In(st).Get)
		if doubt := chordsIn(st).doubtOf(of); doubt != "" {
			notes = append(notes, api.Doubt{Run: of.RunID(), Reason: doubt})
		}
		if kept != nil {
			notes = append(notes, handledFailures(row, st.Run, st.Job)...)
		}
	})

	if trigger, _ := work.DueTime(row.ID); trigger != "" { // only its ledger is worth the wait for a snapshot
		err = rd.query(ctx, by, func(v *snapshot) {
			row = v.works().of(of.Entry())
			doubts = v.works().doubts(of, c.OnlyLatest, nil)
			c.SameDay = v.works().sameDay(row)
		})
	}

	warnings = rerunWarnings(row, doubts)
	for _, note := range notes {
		warnings = append(warnings, note.Run+" "+note.Reason)
	}
	return warnings, err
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
