package command

import (
	"cmp"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/canvas"
	"github.com/belfryhq/belfry/projection"
)

func (by By) isScoped() bool { return by.Functions != nil }

// checkScope keeps a token for some functions away from all other work, and refuses the commands that it does not know.
// It sees the same state as the decision, so no key can pass to another job in between.
func checkScope(state *projection.State, c Command) error {
	if author, ok := c.(interface{ isScoped() bool }); !ok || !author.isScoped() {
		return nil
	}

	switch c := c.(type) {
	case CancelJob:
		return c.checkJobs(state, state.Job(c.ID))
	case Create:
		if item, ok := c.record.(*itemDraft); ok && item.Function != (eventlog.Ref{}) {
			return cmp.Or(
				c.checkStart(state, item.sendersFunction(state), item.Data),
				c.checkJobs(state, state.Job(c.ID), state.MergedInto(c.ID)),
				c.checkJobs(state, state.OpenFamily(item.Key)...),
			)
		}
	case Call:
		if run := c.New; run.RetryOf == "" && run.Function != (eventlog.Ref{}) {
			return cmp.Or(c.checkStart(state, run.Function, run.Data), c.checkJobs(state, state.OpenFamily(run.Key)...))
		}
	}
	return api.Errorf(api.Forbidden, "", "this token can only enqueue and cancel the work of its functions: use another token")
}

func (by By) checkJobs(state *projection.State, jobs ...*projection.Job) error {
	for _, job := range jobs {
		if err := access.CheckWork(state, by.Functions, job); err != nil {
			return err
		}
	}
	return nil
}

// checkStart checks the function of new work, and the further tasks that Celery would start because its data names them.
func (by By) checkStart(state *projection.State, function eventlog.Ref, data jsontext.Value) error {
	name, aliases := functionNames(state, function)
	if err := access.CheckFunction(by.Functions, name, aliases...); err != nil {
		return err
	}

	if f := state.FunctionByRef(name, false); f != nil && f.Task.IsBuiltin() { // its function may be named TASK@APP
		name = f.Task.Name
	}

	further, err := canvas.Tasks(name, data)
	if err != nil {
		return api.Errorf(api.Forbidden, "data", "Belfry cannot tell which tasks this Celery message starts, because %v: change that, or use a token without functions", err)
	}

	for _, task := range further {
		name, aliases := functionNames(state, eventlog.Ref{Name: task})
		if err := access.CheckFunction(by.Functions, name, aliases...); err != nil {
			return err
		}
	}
	return nil
}

// functionNames returns the reference itself if there is no such function.
func functionNames(state *projection.State, ref eventlog.Ref) (name string, aliases []string) {
	if f := sentFunction(state, ref); f != nil {
		return f.Name, state.TaskAliases(f)
	}
	return ref.ID + ref.Name, nil
}
