package query

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// CompleteRerun gives the command of a rerun its SameDay and its Done. It returns warnings about the work that the rerun does again.
func (rd *Reader) CompleteRerun(ctx context.Context, by Caller, c *command.Call, of *projection.Job, restart bool) (warnings []string, _ error) {
	var kept *projection.Job
	if c.OnlyLatest {
		kept = of
	}

	var row work.Row
	var doubts, notes []api.Doubt
	err := rd.scheduler.Look(func(st *projection.State) {
		row = samework.In(st).Work(of)
		doubts = samework.In(st).Doubts(row, kept)
		notes = lostSignals(row, samework.In(st).Get, continuedBy(of, c.OnlyLatest, c.New.Data))
		c.Done = returnedCode(st, samework.In(st).Doubts(row.Beside(of.RunID()), kept), c.OnlyLatest)

		doubt := chordsIn(st).doubtOf(of)
		if doubt != "" {
			notes = append(notes, api.Doubt{Run: of.RunID(), Reason: doubt})
		}
		if doubt == reasonDoneChord {
			c.Done = "another run has done the work of its chord, whose body would run again"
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

	if restart {
		doubts = samework.AfterRestart(doubts)
	}

	warnings = rerunWarnings(row, doubts)
	for _, note := range notes {
		warnings = append(warnings, note.Run+" "+note.Reason)
	}
	return warnings, err
}

// returnedCode names a doubtful run whose work is certainly done, or is "".
func returnedCode(st *projection.State, doubts []api.Doubt, keepsSteps bool) string {
	for _, doubt := range doubts {
		job := st.Run(doubt.Run)
		if job == nil {
			continue
		}

		if errorType := samework.Returned(job, keepsSteps); errorType != "" {
			return "the code of " + doubt.Run + " had returned when it failed with " + errorType
		}
	}
	return ""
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
