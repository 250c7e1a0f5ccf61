package command

import (
	"cmp"
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command/celery"
	"github.com/belfryhq/belfry/projection"
)

// Decrypt returns data with its true values. Only checks may read them, since an event must not depend on a key.
type Decrypt func(jsontext.Value) (jsontext.Value, error)

func (by By) author() By { return by }

// decideInScope keeps a request with a limited scope away from all other work. Its checks see the same state as the
// decision, so no key can pass to another job in between.
func decideInScope(state *projection.State, c Command) ([]eventlog.Event, error) {
	of, ok := c.(interface{ author() By })
	if !ok || !of.author().Scope.IsLimited() {
		return c.decide(state)
	}

	by := of.author()
	if by.Scope.Project != "" {
		return by.decideInProject(state, c)
	}
	return by.decideForToken(state, c)
}

// decideForToken knows only the commands that a scoped token may send.
func (by By) decideForToken(state *projection.State, c Command) ([]eventlog.Event, error) {
	if entity, _ := c.Target(); entity == eventlog.EntityTrigger {
		return by.decideSchedule(state, c)
	}
	if err := checkScope(state, c); err != nil {
		return nil, err
	}
	return c.decide(state)
}

// checkScope refuses a command about work outside its scope, and the commands that it does not know.
func checkScope(state *projection.State, c Command) error {
	switch c := c.(type) {
	case Refused:
		return nil // it stores nothing, and its own error says more
	case CancelJob:
		return c.checkJobs(state, state.Job(c.ID))
	case SignalRun:
		return c.checkSignal(state)
	case Create:
		if item, ok := c.record.(*itemDraft); ok && cmp.Or(item.Function, item.Automation) != (eventlog.Ref{}) {
			return cmp.Or(
				c.checkNewItem(state, item),
				c.checkJobs(state, state.Job(c.ID), state.MergedInto(c.ID), state.Job(c.Replaces)),
				c.checkJobs(state, state.OpenFamily(item.Key)...),
			)
		}
	case Call:
		if run := c.New; run.RetryOf == "" && run.Function != (eventlog.Ref{}) {
			return cmp.Or(
				c.checkNew(state, run.Function, run.Function, run.Data),
				c.checkJobs(state, state.OpenFamily(run.Key)...),
			)
		}
	}
	return api.Errorf(api.Forbidden, "", "this change cannot be limited to the scope of this token: use another token")
}

func (c SignalRun) checkSignal(state *projection.State) error {
	job := state.JobOf(c.Request.ID)
	if err := c.checkJobs(state, job); err != nil || job == nil {
		return err
	}
	return c.checkFilesFor(state, job.Target, c.Request.Data)
}

func (by By) checkNewItem(state *projection.State, item *itemDraft) error {
	if item.Function != (eventlog.Ref{}) {
		return by.checkNew(state, item.sendersFunction(state), item.Function, item.Data)
	}

	a := state.AutomationByRef(item.Automation.ID+item.Automation.Name, item.Automation.ID != "")
	if a == nil {
		return by.Scope.ErrOtherWork()
	}
	return cmp.Or(by.Scope.CheckTarget(state, a.ID), by.checkFilesFor(state, a.ID, item.Data))
}

// checkFilesFor checks data that starts no tasks: that of a signal or of an automation. target is an id.
func (by By) checkFilesFor(state *projection.State, target string, data jsontext.Value) error {
	data, err := by.trueValues(data)
	if err != nil {
		return err
	}
	return by.checkFiles(state, eventlog.Ref{ID: target}, data)
}

func (by By) checkJobs(state *projection.State, jobs ...*projection.Job) error {
	for _, job := range jobs {
		if err := by.Scope.CheckJob(state, job); err != nil {
			return err
		}
	}
	return nil
}

// checkNew checks the data that the code will get, because an encrypted value may name tasks or files.
func (by By) checkNew(state *projection.State, started, named eventlog.Ref, data jsontext.Value) error {
	data, err := by.trueValues(data)
	if err != nil {
		return err
	}
	return cmp.Or(by.checkStart(state, started, data), by.checkFiles(state, named, data))
}

func (by By) trueValues(data jsontext.Value) (jsontext.Value, error) {
	if !encrypted.In(data) {
		return data, nil
	}

	data, err := by.Decrypt(data)
	if err != nil {
		return nil, api.Errorf(api.Forbidden, "data", "this node cannot decrypt the data to check it for this token: give all nodes the same secrets.key")
	}
	return data, nil
}

// checkStart checks the function of new work, and the further tasks that Celery would start because its data names them.
func (by By) checkStart(state *projection.State, function eventlog.Ref, data jsontext.Value) error {
	f, name := namedFunction(state, function)
	if err := by.Scope.CheckName(state, f, name); err != nil {
		return err
	}

	if f != nil && f.Task.IsBuiltin() { // its function may be named TASK@APP
		name = f.Task.Name
	}

	further, err := celery.Tasks(name, data)
	if err != nil {
		return api.Errorf(api.Forbidden, "data", "Belfry cannot tell which tasks this Celery message starts, because %v: change that, or use no project and a token without a scope", err)
	}

	for _, task := range further {
		if err := by.checkFurther(state, f, task); err != nil {
			return err
		}
	}
	return nil
}

// checkFurther checks a task that a worker of first will start. That worker prefers the function TASK@APP of its application.
// The plain name passes too, as in 0.7.0. first may be nil.
func (by By) checkFurther(state *projection.State, first *projection.Function, task string) error {
	if first != nil {
		own := functionApart(state, task, first.Task.CeleryApp())
		if own != nil && (own.Applied == nil || !own.Applied.Pruned) && by.Scope.Allows(state, own) {
			return nil
		}
	}
	return CheckSender(state, by.Scope, task)
}

// CheckSender refuses the name of a function for which a scope allows no new work.
func CheckSender(state *projection.State, scope access.Scope, function string) error {
	f, name := namedFunction(state, eventlog.Ref{Name: function})
	return scope.CheckName(state, f, name)
}

// checkFiles refuses data that refers to a file of other work. The new work would keep that file, and could return its bytes.
func (by By) checkFiles(state *projection.State, function eventlog.Ref, data jsontext.Value) error {
	unescaped := data.Clone()
	_ = unescaped.Format() // the data is valid, or absent

	_, name := namedFunction(state, function)
	for _, id := range eventlog.FilesIn(unescaped) {
		isOwn := IsUploadOf(id, by.User, function.Name) || IsUploadOf(id, by.User, name)
		if owner := state.Run(eventlog.RunOfFile(id)); owner != nil {
			isOwn = by.Scope.CheckJob(state, owner) == nil
		}

		if !isOwn {
			return api.Errorf(api.Forbidden, "data", "the data refers to %s, which is no file of the functions of this token: use a token that allows it", id)
		}
	}
	return nil
}

// namedFunction returns nil, and the reference itself as the name, if there is no such function.
func namedFunction(state *projection.State, ref eventlog.Ref) (f *projection.Function, name string) {
	if f := sentFunction(state, ref); f != nil {
		return f, f.Name
	}
	return nil, ref.ID + ref.Name
}
