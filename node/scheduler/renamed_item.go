package scheduler

import (
	"encoding/json/v2"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// fieldWas marks the refusal that valstorm.schedule turns into ReplayDiffers, so that the run can wait for other code.
const fieldWas = "was"

// followRename keeps a run from scheduling a renamed function twice. An item without a name of its own is named after its
// function, so this gives it the name under which an earlier attempt has created it.
func (q *questions) followRename(a *attempt, item *wire.Item) *wire.CallbackError {
	if a == nil || !isNamedAfterFunction(*item) {
		return nil
	}

	function := item.Name
	state := q.decider.state
	earlier := a.takeEarlierItems(state.Job(a.job), item)
	isEarlier := func(name string) bool { return earlier[eventlog.AnswerHash(name)] }
	if len(earlier) == 0 || isEarlier(function) {
		return nil
	}

	for _, names := range state.NamesOfRenamed() {
		if !slices.Contains(names, function) {
			continue
		}

		if used := slices.IndexFunc(names, isEarlier); used >= 0 {
			item.Name = names[used]
		}
		return nil
	}
	return refuseBeforeApply(state, q.executors.of(a), function, isEarlier)
}

func isNamedAfterFunction(item wire.Item) bool {
	var function string
	return item.Name != "" && item.Key == "" && json.Unmarshal(item.Function, &function) == nil && function == item.Name
}

// takeEarlierItems notes that the code has asked for an item. It returns the hashed names of the items of that step, without
// the others that the attempt has asked for: code that uses two names of a function wants two items.
func (a *attempt) takeEarlierItems(job *projection.Job, item *wire.Item) map[string]bool {
	step := eventlog.AnswerHash(item.Step)
	name := eventlog.AnswerHash(item.Name)
	if a.askedItems == nil {
		a.askedItems = map[[2]string]bool{}
	}
	a.askedItems[[2]string{step, name}] = true

	if job == nil || job.Live == nil {
		return nil
	}

	earlier := map[string]bool{}
	for _, answer := range job.Live.Answers {
		if answer.Step == step && answer.Item != "" && (answer.Name == name || !a.askedItems[[2]string{step, answer.Name}]) {
			earlier[answer.Name] = true
		}
	}
	return earlier
}

// refuseBeforeApply refuses a task that is not applied, if the run has scheduled one that its executor no longer has. Only
// belfry apply tells whether they are the same.
func refuseBeforeApply(state *projection.State, e *executor, task string, isEarlier func(name string) bool) *wire.CallbackError {
	f := state.FunctionByRef(task, false)
	if e == nil || !e.hasApp() || f != nil && (f.Applied != nil || f.CreatedBy != eventlog.System) {
		return nil
	}

	for _, r := range state.Records(eventlog.EntityFunction) {
		gone := r.(*projection.Function)
		if gone.IsTask() && !e.canRun(gone.Task.Name) && isEarlier(gone.Name) {
			return &wire.CallbackError{Code: string(api.NotFound), Field: fieldWas, Message: fmt.Sprintf(
				"the run has scheduled %q, and now the code schedules %.200q, which is not applied: run belfry apply, with was if you "+
					"have renamed the task, and then belfry run retry --keep-steps", gone.Name, task)}
		}
	}
	return nil
}
