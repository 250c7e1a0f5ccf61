package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// withSameDay adds other times of its schedule to the work of a due time: see eventlog.MissingTime.Also.
func withSameDay(state *projection.State, row work.Row, also []eventlog.Time) work.Row {
	trigger, _ := work.DueTime(row.ID)
	for _, at := range also {
		row = row.Merge(state.DueWork(trigger, at))
	}
	return row
}

// checkWork applies Once and OnlyLatest to the rerun of a job.
func (c Call) checkWork(state *projection.State, of *projection.Job) error {
	if of == nil || !c.Once && !c.OnlyLatest {
		return nil
	}

	row := withSameDay(state, samework.In(state).Work(of), c.SameDay)
	if c.Once {
		if err := checkOnce(state, row, of.RunID()); err != nil {
			return err
		}
	}

	if c.OnlyLatest {
		return checkLatest(state, row, of)
	}
	return nil
}

func checkOnce(state *projection.State, row work.Row, run string) error {
	const remedy = "to run it once more all the same, leave once out"

	if successor := state.JobOf(row.Successor(run).ID); successor != nil {
		return api.Errorf(api.Conflict, "once", "%s does the same work and is %s: %s", successor.RunID(), successor.Status, remedy)
	}
	if row.Settles(run) {
		return api.Errorf(api.Conflict, "once", "%s has settled its due time: %s", row.Settlement.By, remedy)
	}
	return nil
}

// inheritWork gives a rerun the work of its original. Call it once the rerun has its user.
func inheritWork(state *projection.State, rerun *eventlog.RunCreated) {
	of := state.Run(rerun.RetryOf)
	if of == nil {
		return
	}

	row := state.Work(of)
	rerun.Work = row.ID
	if trigger, _ := work.DueTime(row.ID); trigger != "" {
		rerun.OtherUser = !isUserOfWork(state, row, state.Trigger(trigger), rerun.RunningUser)
	}
}

// isUserOfWork says that a schedule runs as a user, or has run a due time as that user or a predecessor. t may be nil.
func isUserOfWork(state *projection.State, row work.Row, t *projection.Trigger, user string) bool {
	if t != nil && t.Runner() == user {
		return true
	}

	for _, run := range row.Runs {
		if job := state.Run(run.ID); job != nil && !run.OtherUser && state.UserOrSuccessor(job.Runner) == user {
			return true
		}
	}
	return false
}
