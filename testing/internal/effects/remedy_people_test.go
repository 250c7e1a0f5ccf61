package effects_test

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// drawRun returns the id of a run that no step has called, or "".
func (o *operator) drawRun(status api.Status) string {
	return pick(o.model, o.listRuns(fields{"top_level": true, "status": status})...).ID
}

// startOtherWork starts work that belongs to no due time.
func (o *operator) startOtherWork() {
	s := o.drawSchedule()
	o.starts++
	data := fields{"work": fmt.Sprint("bonus", o.starts), "shape": s.shape}

	if o.chance(50) {
		o.do("item.create", fields{"name": "bonus", "function": s.name, "after": "0s", "running_user": o.owner(), "data": data})
		return
	}
	o.do(pick(o.model, "trigger.run", "function.run"), fields{"id": s.name, "data": data}, api.Conflict)
}

// payManually does the work of a failed time in a manual run, and sometimes assigns that run to the time.
func (o *operator) payManually() {
	o.awaitIdle()
	s := o.drawSchedule()
	row, found := o.drawMissing(s)

	journal := o.journal()
	line := slices.IndexFunc(journal, func(l journalLine) bool { return l.Run != "" && l.Run == row.Run })
	if !found || line < 0 {
		return
	}

	// Belfry takes a run of the function for other work if its data contradicts the schedule's. So "work" stays out.
	data := fields{"covers": journal[line].Work, "shape": s.shape, "fault": "none"}
	run, _ := change[api.Run](o.model, pick(o.model, "trigger.run", "function.run"), fields{"id": s.name, "data": data}, api.Conflict)
	if run.ID == "" { // a due time has just started
		return
	}

	o.note(noteDeliberate, run.ID)
	o.note(noteManual, run.ID)
	o.awaitIdle()

	if o.chance(50) && o.runs[run.ID].Status == api.Completed {
		o.settle(s, row, noteSettled, "--run", run.ID)
	}
}

func (o *operator) waive() {
	o.awaitIdle()
	s := o.drawSchedule()
	row, found := o.drawMissing(s)
	if !found {
		return
	}

	o.settle(s, row, noteSettled, "--waive", "paid in cash")
	if o.chance(30) {
		o.settle(s, row, noteUnsettled, "--undo")
	}
}

func (o *operator) settle(s *schedule, row api.LedgerRow, note string, flags ...string) {
	if !o.canSettle {
		return
	}

	output, succeeded := o.belfry(append([]string{"trigger", "settle", s.name, "--time", row.Time.String()}, flags...)...)
	if !succeeded {
		o.finding(ruleLedger, "a missing time cannot be settled: %s", output)
		return
	}
	o.note(note, dueTimeName(s.name, row.Time.Std()))
}

func (o *operator) rerunAsEditor() {
	if run := o.drawRun(api.Failed); run != "" {
		command := pick(o.model, "retry ", "retry-many --failure ")
		o.enter("belfry --user " + editor + " run " + command + run + " --keep-steps --run-as " + editor)
	}
}

// rerunCompleted repeats work on purpose. If the rerun fails, the work is still done.
func (o *operator) rerunCompleted() {
	o.awaitIdle()
	run := o.drawRun(api.Completed)
	if run == "" {
		return
	}

	rerun, _ := change[api.Run](o.model, "run.retry", fields{"id": run, "repeat": true})
	o.note(noteDeliberate, rerun.ID)
	o.awaitIdle()
}

// cancelDuringWork stops a run at any point of its code.
func (o *operator) cancelDuringWork() {
	o.backfillNewDays()
	if run := cmp.Or(o.drawRun(api.Processing), o.drawRun(api.Queued)); run != "" {
		o.do("run.cancel", fields{"id": run}, api.IllegalTransition)
	}
}

func (o *operator) handOver() {
	leaving := o.owner()
	o.owners++
	o.createUser(o.owner())
	o.do("user.delete", fields{"id": leaving, "hand_over_to": o.owner()})
}
