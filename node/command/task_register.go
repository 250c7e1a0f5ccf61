package command

import (
	"cmp"
	"encoding/json/v2"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// RecordsOfTask returns the fields of a task's function, and those of its limit or nil. app is the module of its application.
func RecordsOfTask(task *wire.Task, app string) (function, limit api.Fields) {
	spec := eventlog.Task{
		Name: task.Name, Module: task.Module, Signature: task.Signature, OnAbort: task.OnAbort, Async: task.Async,
		Hash: task.Hash, TypesHash: task.TypesHash, ModelFields: task.ModelFields, Schema: task.Schema,
	}
	if !task.Builtin {
		spec.App = app
		spec.CodePool = task.SentPool
	}

	function = api.Fields{}
	maps.Copy(function, task.Settings)
	function["name"] = api.JSON(task.Name)
	function["task"] = api.JSON(spec)
	if task.Description != "" {
		function["description"] = api.JSON(task.Description)
	}

	if task.Rate == "" {
		return function, nil
	}
	return function, api.Fields{
		"name":        api.JSON(task.Name),
		"description": api.JSON("The rate limit of the task. It counts the runs of all executors together."),
		"functions":   api.JSON([]string{task.Name}),
		"rate":        api.JSON(task.Rate),
	}
}

// UnknownTask returns the name of the function that a command would start, unless a record answers to it. mayRefuse is false
// if the command itself must tell a run of a refusal.
func UnknownTask(state *projection.State, c Command) (name string, mayRefuse bool) {
	var ref eventlog.Ref
	switch c := c.(type) {
	case Create:
		if item := c.Item(); item != nil {
			ref = item.Function
		}
		mayRefuse = true
	case outboxItem:
		return UnknownTask(state, c.create)
	case Call:
		ref = c.New.Function
		mayRefuse = true
	case ScheduleItem:
		ref = c.item.Item().Function
	case StageCalls:
		ref = c.Wait.Calls.Function
	case FinishAttempt:
		ref = c.Wait.Calls.Function
	}

	if ref.ID != "" || ref.Name == "" || state.FunctionByRef(ref.Name, false) != nil || callee(state, ref.Name) != nil {
		return "", false
	}
	return ref.Name, mayRefuse
}

// RegisterTask creates the function of a task that an executor has, with its limit and its handlers. It changes no record.
// tasks are all those of the application, whose module is app. If send would be refused, it creates nothing.
func RegisterTask(by By, send Command, app string, tasks map[string]*wire.Task, newID func(eventlog.Entity) string) Command {
	return registerTask{By: by, send: send, app: app, tasks: tasks, newID: newID}
}

type registerTask struct {
	By
	send  Command
	app   string
	tasks map[string]*wire.Task
	newID func(eventlog.Entity) string
}

// Target implements Command.
func (registerTask) Target() (eventlog.Entity, string) { return eventlog.EntityFunction, "" }

func (c registerTask) decide(state *projection.State) ([]eventlog.Event, error) {
	name, _ := UnknownTask(state, c.send)
	if !isNewTask(state, name) {
		return nil, nil
	}

	r := registration{command: c, fork: state.Fork(), seen: map[string]bool{}}
	if err := r.add(name); err != nil {
		return nil, api.Errorf(api.NotFound, "function", "the task %s has no function yet, and its settings do not allow one (%v): run belfry apply in its project", show(name), err)
	}

	if _, err := Decide(r.fork.State(), c.send); err != nil {
		return nil, err
	}
	return r.events, nil
}

// isNewTask says that no function has, or has had, the name of a task. A second one would escape the pause or the limit of the first.
func isNewTask(state *projection.State, name string) bool {
	runsIt := func(r projection.Record) bool { return r.(*projection.Function).Task.Name == name }
	return callee(state, name) == nil && !state.HasDeleted(eventlog.EntityFunction, name) &&
		!slices.ContainsFunc(state.Records(eventlog.EntityFunction), runsIt)
}

// registration is the decision of a RegisterTask so far.
type registration struct {
	command registerTask
	fork    *projection.Fork
	seen    map[string]bool // handlers may form a cycle
	events  []eventlog.Event
}

// add creates the records of a task after those of its handlers. It ignores a name that is not that of a new task.
func (r *registration) add(name string) error {
	task := r.command.tasks[name]
	if task == nil || r.seen[name] || !isNewTask(r.fork.State(), name) {
		return nil
	}
	r.seen[name] = true

	var onFailure string
	_ = json.Unmarshal(task.Settings["on_failure"], &onFailure) // most tasks have none
	if err := cmp.Or(r.add(task.OnAbort), r.add(onFailure)); err != nil {
		return err
	}

	function, limit := RecordsOfTask(task, r.command.app)
	if err := r.create(eventlog.EntityFunction, function); err != nil || limit == nil {
		return err
	}
	return r.create(eventlog.EntityLimit, limit)
}

func (r *registration) create(entity eventlog.Entity, fields api.Fields) error {
	// With these, an executor could bring back a deleted record, or put one into a project.
	delete(fields, "id")
	delete(fields, "applied")

	c, err := NewCreate(r.command.By, entity, api.JSON(fields), r.command.newID(entity))
	if err != nil {
		return err
	}

	events, err := c.create(r.fork.State())
	for n := range events {
		r.fork.Evolve(&events[n])
	}

	r.events = append(r.events, events...)
	return err
}

// creatorOfTask returns the user who has created the function of a task. Until apply adopts the function of a first send, that
// is the creator of the application's newest function, or "".
func creatorOfTask(state *projection.State, f *projection.Function) string {
	if f.CreatedBy != eventlog.System {
		return f.CreatedBy
	}

	var newest eventlog.Meta
	for _, r := range state.Records(eventlog.EntityFunction) {
		other := r.(*projection.Function)
		isNewer := cmp.Or(cmp.Compare(other.CreatedDate, newest.CreatedDate), cmp.Compare(other.ID, newest.ID)) > 0
		if other.Applied != nil && other.IsTask() && other.Task.App == f.Task.App && isNewer {
			newest = other.Meta
		}
	}
	return newest.CreatedBy
}
