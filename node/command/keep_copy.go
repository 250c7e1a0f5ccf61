package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// answersInEventMax bounds the answers of valstorm.schedule that the event of a new run carries.
const answersInEventMax = 2000

// needsCopy says that the calls and answers of a run may not fit one event. Its rerun copies them in portions.
func needsCopy(of *projection.Job) bool {
	return of.Progress().Large || len(of.Live.Answers) > answersInEventMax
}

// deferToCopy takes the calls and answers out of the event of a new run. It fails if retention has begun to prune them.
func deferToCopy(state *projection.State, created *eventlog.RunCreated, of *projection.Job) error {
	created.CopyFrom = of.ID
	if unfinished := of.Progress().Copy; unfinished != nil {
		created.CopyFrom = unfinished.From
	}

	source := state.Job(created.CopyFrom)
	isPruned := func(rows eventlog.FanOut) bool {
		return rows.Calls > 0 && state.CallRow(source, rows.First).Number == 0
	}

	pruned := source == nil
	for _, step := range created.Steps {
		pruned = pruned || isPruned(step.FanOut)
	}
	for _, calls := range created.KeptCalls {
		pruned = pruned || isPruned(calls.FanOut)
	}

	created.KeptCalls = nil
	created.Answers = nil
	if pruned {
		return api.BeforeHistory("keep_steps", "the calls of "+of.RunID()+" are", state.History().First.Time, api.StepsRunAgain)
	}
	return nil
}

// prunedWork is the error of a run that could not copy all the work that it keeps; nil for other runs.
func prunedWork(job *projection.Job) *eventlog.Error {
	if job.Live.Progress == nil || job.Live.Progress.Copy == nil {
		return nil
	}
	return &eventlog.Error{Type: ErrorInvalidStep, Message: "retention has pruned finished work of " + job.Live.Progress.Copy.From +
		" before this run could copy it: rerun with restart, which repeats that work"}
}

// copier gathers one portion. It walks all the work in a fixed order, and passes over what earlier portions have.
type copier struct {
	state   *projection.State
	source  *projection.Job
	skip    int // entries that are left to pass over
	lastRow int // of the new run
	room    portion
	event   eventlog.WorkCopied // Done until an entry does not fit
}

// copyWork returns the next portion for a queued run: the rows of its kept steps, then its kept calls, then its answers.
func copyWork(state *projection.State, job *projection.Job) *eventlog.WorkCopied {
	have := job.Progress()
	source := state.Job(have.Copy.From)
	if source == nil || !source.Status.Final() {
		return &eventlog.WorkCopied{Pruned: true}
	}

	var all eventlog.RunCreated
	if err := gatherWork(state, &all, source, state.Journal(source)); err != nil {
		return &eventlog.WorkCopied{Pruned: true}
	}

	c := copier{state: state, source: source, skip: have.Copy.Copied, lastRow: have.CallRows}
	c.event = eventlog.WorkCopied{Copied: have.Copy.Copied, Done: true}
	for _, step := range state.Steps(job) {
		c.copyStep(step.FanOut)
	}
	for _, calls := range all.KeptCalls {
		c.copyCalls(calls)
	}
	c.copyAnswers(all.Answers)

	if c.event.Pruned {
		return &eventlog.WorkCopied{Pruned: true}
	}
	return &c.event
}

// pass returns the first entry of a list that is left to copy.
func (c *copier) pass(length int) int {
	passed := min(c.skip, length)
	c.skip -= passed
	return passed
}

// take counts an entry, or ends the portion.
func (c *copier) take(bytes int) {
	c.event.Done = c.room.add(bytes)
	if c.event.Done {
		c.event.Copied++
	}
}

func (c *copier) read(number int) eventlog.CallRow {
	row := c.state.CallRow(c.source, number)
	c.event.Pruned = c.event.Pruned || row.Number == 0
	return row
}

// copyStep keeps the numbers of the rows, which the kept step names.
func (c *copier) copyStep(rows eventlog.FanOut) {
	for n := c.pass(rows.Calls); n < rows.Calls && c.event.Done; n++ {
		row := c.read(rows.First + n)
		c.take(rowBytes(row))
		if c.event.Done {
			c.event.Rows = append(c.event.Rows, row)
			c.lastRow = max(c.lastRow, row.Number)
		}
	}
}

// copyCalls lists each call in short, and gives its result a new row.
func (c *copier) copyCalls(calls eventlog.KeptCalls) {
	copied := eventlog.KeptCalls{Step: calls.Step, Target: calls.Target}
	length := len(calls.List) + calls.FanOut.Calls

	for n := c.pass(length); n < length && c.event.Done; n++ {
		call := c.keptCall(calls, n)
		c.take(storedBytes(call))
		if !c.event.Done {
			break
		}

		if call.Result != nil {
			c.lastRow++
			c.event.Rows = append(c.event.Rows, eventlog.CallRow{Number: c.lastRow, Call: call})
			call = eventlog.Call{Kept: call.Kept, Result: orNull(nil), Row: c.lastRow}
		}
		copied.List = append(copied.List, call)
	}

	if len(copied.List) > 0 {
		c.event.KeptCalls = append(c.event.KeptCalls, copied)
	}
}

func (c *copier) keptCall(calls eventlog.KeptCalls, n int) (call eventlog.Call) {
	switch {
	case calls.FanOut.Calls > 0:
		call = c.read(calls.FanOut.First + n).Call
	case calls.List[n].Row != 0:
		call = c.read(calls.List[n].Row).Call
	default:
		call = calls.List[n]
	}
	call.Data = nil

	updated, err := updateCalls(c.state, []eventlog.Call{call})
	if err != nil { // the step looks again, and reports an open rerun
		return call
	}
	return updated[0]
}

func (c *copier) copyAnswers(answers []eventlog.ScheduleAnswer) {
	for n := c.pass(len(answers)); n < len(answers) && c.event.Done; n++ {
		c.take(len(api.JSON(answers[n])))
		if c.event.Done {
			c.event.Answers = append(c.event.Answers, answers[n])
		}
	}
}
