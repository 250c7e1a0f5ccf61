package command

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/node/command/samework"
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

// checkWork refuses a rerun that would repeat more of a job's work than its request allows.
func (c Call) checkWork(state *projection.State, of *projection.Job) error {
	if of == nil || !c.Once && !c.OnlyLatest {
		return nil
	}

	row := withSameDay(state, samework.In(state).Work(of), c.SameDay)
	if c.Once {
		if err := checkOnce(state, row, of); err != nil {
			return err
		}
	}

	if reason := c.doneBy(row, of); c.OnlyUndone && reason != "" {
		return errDone(reason, of)
	}
	if c.OnlyWithoutSteps && samework.HasProgress(of) {
		return ErrFinishedSteps(of.RunID())
	}

	if c.OnlyLatest {
		return checkLatest(state, row, of)
	}
	return nil
}

func checkOnce(state *projection.State, row work.Row, of *projection.Job) error {
	if successor := state.JobOf(row.Successor(of.RunID()).ID); successor != nil {
		return api.Errorf(api.Conflict, "repeat", "%s does the same work and is %s: %s", successor.RunID(), successor.Status,
			RemedyForRepeated(api.Status(successor.Status.String())))
	}
	if row.Settles(of.RunID()) {
		return errDone(row.Settlement.By+" has settled its due time", of)
	}
	return nil
}

// RemedyForRepeated is the remedy for a run whose work another run with some status has taken over.
func RemedyForRepeated(status api.Status) string {
	if status == api.Failed || status == api.Canceled {
		return "rerun that run instead; to do the work once more from this one, set repeat"
	}
	return "to do the work once more, set repeat"
}

// doneBy says why the work of a job is known to be done; else "".
func (c Call) doneBy(row work.Row, of *projection.Job) string {
	success := row.Beside(of.RunID()).Success()

	switch {
	case of.Status == projection.Completed:
		return "the run has completed"
	case success.ID != "":
		return success.ID + " has done the same work"
	case row.Settlement != nil:
		return row.Settlement.By + " has settled its due time"
	}
	return c.Done
}

// errDone also names the tasks that a Celery message sends after its own.
func errDone(reason string, of *projection.Job) error {
	plan, isReadable := celery.PlanOf(of.Live.Data)
	tasks := plan.TasksAfterSuccess()

	links := ""
	switch {
	case len(tasks) > linksNamed:
		links = ", and a rerun also sends " + strings.Join(tasks[:linksNamed], ", ") + " and further tasks"
	case len(tasks) > 0:
		links = ", and a rerun also sends " + strings.Join(tasks, ", ")
	case !isReadable:
		links = ", and a rerun also sends any tasks that follow it in a chain"
	}
	return api.Errorf(api.Conflict, "repeat", "%s%s: to do the work once more, set repeat", reason, links)
}

// linksNamed keeps an error on one line.
const linksNamed = 10

// ErrFinishedSteps is the error for the rerun of a run with finished steps, if the request does not say what becomes of them.
func ErrFinishedSteps(run string) error {
	return api.Errorf(api.Conflict, "keep_steps",
		"%s has finished steps, made calls or scheduled items: set keep_steps to continue after them, or set restart to do them again", run)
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
