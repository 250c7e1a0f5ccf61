package query

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// lostSignals lists the runs of some work that have ended before they took a signal. Without its reply, the rerun
// of a campaign sends reminders. Such work may not have begun, so the ledger has no doubt about it.
func lostSignals(row work.Row, get func(run string) *projection.Job) (doubts []api.Doubt) {
	_, due := work.DueTime(row.ID)

	for _, run := range row.Runs {
		job := get(run.ID)
		if job == nil || !job.Status.Final() || len(job.Progress().Signals) == 0 {
			continue
		}

		var names []string
		for _, signal := range job.Progress().Signals {
			if !slices.Contains(names, signal.Name) {
				names = append(names, signal.Name)
			}
		}

		reason := "never took these signals, and a rerun inherits none: " + strings.Join(names, ", ") +
			"; if they still apply, send them to the rerun with run.signal"
		doubts = append(doubts, api.Doubt{Time: due, Run: run.ID, Reason: reason})
	}
	return doubts
}
