// Package title names an item or a run for people, as in shop.charge(order_id=4711, amount=20).
//
// A title is made when it is read, so it also exists for the runs of earlier releases. It has contents: node/auth/access
// replaces it for readers who may not see them.
package title

import (
	"cmp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// taskLengthMax bounds the name of the task in a title, in characters.
const taskLengthMax = 100

// Of returns the title of a job, which must be whole. A name that a person, a schedule or a rule has given is the title.
// The task and its arguments replace a generated name. Of does not wait, and its cost is that of one pass over the data.
func Of(job *projection.Job, state *projection.State) string {
	to := targetOf(job, state)
	if to.name == "" || job.Kind == projection.KindTrigger || job.Live.FirstTrigger != "" {
		return harmless(job.Name)
	}

	find := func(name string) target { return targetNamed(name, state) }
	if text := ofHelper(job, to, find); text != "" {
		return text
	}

	call := readCall(dataOf(job))
	if !hasGeneratedName(job, to, call.taskID, state) {
		return harmless(job.Name)
	}
	return call.of(to)
}

// dataOf returns the data of a job as people see it.
func dataOf(job *projection.Job) raw { return encrypted.Mask(job.Live.Data) }

// target is what a job runs.
type target struct {
	name     string
	function *projection.Function // nil for an automation, and after a deletion
}

func targetOf(job *projection.Job, state *projection.State) target {
	if r := state.Target(job); r != nil {
		function, _ := r.(*projection.Function)
		return target{name: r.Header().Name, function: function}
	}

	function := state.Deletion(eventlog.EntityFunction, job.Target)
	automation := state.Deletion(eventlog.EntityAutomation, job.Target)
	return target{name: cmp.Or(function.Name, automation.Name)}
}

// targetFinder finds a task by its name.
type targetFinder func(name string) target

func targetNamed(name string, state *projection.State) target {
	return target{name: name, function: state.FunctionByRef(name, false)}
}

// task is empty unless an application defines the target.
func (t target) task() eventlog.Task {
	if t.function == nil {
		return eventlog.Task{}
	}
	return t.function.Task
}

// spec is empty for an automation, and after a deletion.
func (t target) spec() *eventlog.FunctionSpec {
	if t.function == nil {
		return new(eventlog.FunctionSpec)
	}
	return &t.function.FunctionSpec
}

// hasGeneratedName says whether Belfry or a client library has chosen the name of a job.
func hasGeneratedName(job *projection.Job, to target, taskID string, state *projection.State) bool {
	live := job.Live

	switch {
	case job.Kind == projection.KindCall && job.RetryOf == "": // a call takes no name
		return true
	case live.Handles != nil:
		return job.Name == "Failure of "+live.Handles.Run
	case live.Rule != "":
		return false
	case taskID != "" && strings.HasPrefix(taskID, job.Name): // a long id is cut
		return true
	case to.task().OnAbort != "" && strings.HasPrefix(live.Key, job.Name+"/"): // a Celery message whose data was edited
		return true
	}

	names := []string{to.name, job.Target, to.task().Name}
	if to.function != nil {
		names = append(names, projection.FormerNames(to.function)...)
	}
	return slices.Contains(names, job.Name) || slices.Contains(state.TaskAliases(to.function), job.Name)
}

// of writes the call with the name of its task.
func (c call) of(to target) string {
	name := harmless(api.Cut(cmp.Or(c.shadow, to.name), taskLengthMax))

	summary := c.summary(to.spec())
	if summary == "" {
		return name
	}
	return name + "(" + summary + ")"
}
