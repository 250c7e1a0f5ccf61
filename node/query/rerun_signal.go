package query

import (
	"bytes"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// lostSignals lists the runs of some work whose signals no rerun gets. Without its reply, the rerun of a campaign sends
// reminders. Such work may not have begun, so the ledger has no doubt about it. The next rerun inherits those of the
// job continued, which may be nil.
func lostSignals(row work.Row, get func(run string) *projection.Job, continued *projection.Job) (doubts []api.Doubt) {
	_, due := work.DueTime(row.ID)

	for _, run := range row.Runs {
		job := get(run.ID)
		if job == nil || !job.Status.Final() || len(job.Progress().Signals) == 0 {
			continue
		}

		hasInherited := func(other work.Run) bool {
			heir := get(other.ID)
			if heir == nil || heir.Original() != job.RunID() || heir.RetryOf == "" && !heir.Backfill {
				return false
			}
			return continuedBy(job, heir.Live.KeepsSteps || heir.Backfill, heir.Live.Data) != nil
		}
		if continued != nil && continued.ID == job.ID || slices.ContainsFunc(row.Runs, hasInherited) {
			continue
		}

		var names []string
		for _, signal := range job.Progress().Signals {
			if !slices.Contains(names, signal.Name) {
				names = append(names, signal.Name)
			}
		}

		reason := "never took these signals, and this rerun does not inherit them: " + strings.Join(names, ", ") +
			"; if they still apply, send them to the rerun with run.signal"
		doubts = append(doubts, api.Doubt{Time: due, Run: run.ID, Reason: reason})
	}
	return doubts
}

// continuedBy returns the job if such a rerun inherits its signals, and else nil.
func continuedBy(of *projection.Job, keepsSteps bool, data []byte) *projection.Job {
	if !bytes.Equal(data, of.Live.Data) || !command.InheritsSignals(of, keepsSteps) {
		return nil
	}
	return of
}
