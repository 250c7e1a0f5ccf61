package project

import (
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Two applications may have tasks of the same name. The first keeps that name for its function. A later Celery application
// gets the function TASK@APP, since its messages name their sender. Other senders do not, so apply refuses their tasks.

// addPairs makes a pair for each entry, under the name that its record has in this Belfry.
func (m *pairing) addPairs() {
	app := m.project.declaration().celeryApp()
	apart := m.tasksApart(app)

	for _, given := range m.project.entries {
		e := given
		isOfTask := e.ofApp && e.entity != eventlog.EntityTrigger // its function or its limit

		if m.isLeftToOther(e) {
			continue
		}
		if was, isApart := apart[e.name]; isOfTask && isApart {
			e = m.project.entryApart(e, app, was)
		}

		x := &pair{entry: e}
		m.pairs = append(m.pairs, x)
		for _, name := range []string{given.name, given.was, e.name, e.was} {
			if name != "" {
				m.byName[named{e.entity, name}] = x
			}
		}
	}
}

// isLeftToOther says that an entry is part of a shared task that another application has. That includes the schedule in a
// typed task's decorator, but no beat entry.
func (m *pairing) isLeftToOther(e *entry) bool {
	task := e.name
	if e.entity == eventlog.EntityTrigger {
		task = textOf(e.fields["function"])
	}

	holder := m.records.named(eventlog.EntityFunction, task)
	if !e.ofApp || !m.isForeign(holder) || !m.shares(task, holder) {
		return false
	}
	return e.entity != eventlog.EntityTrigger || holder.Task.OnAbort == ""
}

// shares says that the application and the holder of a task's name have one task: the project file says so, or one of two
// Celery applications has imported it from the package of the other. holder may be nil.
func (m *pairing) shares(task string, holder *record) bool {
	if m.project.app.shares(task) {
		return true
	}
	if !m.isForeign(holder) || holder.Applied == nil || holder.Task.OnAbort == "" {
		return false
	}

	return slices.ContainsFunc(m.project.entries, func(e *entry) bool {
		isSame := e.task.Name == task && e.task.Module == holder.Task.Module
		return isSame && (e.task.ImportedFrom(holder.Task.App) || holder.Task.ImportedFrom(e.task.App))
	})
}

// tasksApart finds the tasks that need a function TASK@APP. Its values are the former names of these functions, or "".
func (m *pairing) tasksApart(app string) map[string]string {
	stored := map[string]string{}
	for _, r := range m.records.all {
		if m.project.owns(r) && r.Name == r.Task.NameIn(r.Task.CeleryApp()) {
			stored[r.Task.Name] = r.Name
		}
	}

	isLater := m.followsCeleryApp(app)
	apart := map[string]string{}
	for _, e := range m.project.entries {
		holder := m.records.named(eventlog.EntityFunction, e.name)

		switch {
		case e.task.OnAbort == "", m.shares(e.name, holder):
		case stored[e.was] != "":
			apart[e.name] = stored[e.was]
		case stored[e.name] != "", e.builtin && isLater:
			apart[e.name] = stored[e.name]
		case m.isForeign(holder) && !slices.Contains([]string{"", app}, holder.Task.CeleryApp()):
			apart[e.name] = e.was
			m.warnings = append(m.warnings, fmt.Sprintf(
				"the application %s also has the task %s, so this one gets the function %q: use that name outside of Celery, and upgrade senders that have valstorm 0.6; "+
					"if it is one task, write shared = true in its [[task]]",
				holder.Task.CeleryApp(), e.name, e.task.NameIn(app)))
		}
	}
	return apart
}

// followsCeleryApp says that another Celery application was applied first. The shared built-in functions are then its own.
func (m *pairing) followsCeleryApp(app string) bool {
	for _, r := range m.records.all {
		isHandler := r.Task.CeleryApp() != "" && r.Task.OnAbort == ""
		if isHandler && r.Applied != nil && !r.pruned() {
			return !m.project.owns(r) && r.Task.CeleryApp() != app
		}
	}
	return false
}

// entryApart returns the function or the limit of a task under the name TASK@APP.
func (p *Project) entryApart(given *entry, app, was string) *entry {
	e := given.withName(eventlog.Task{Name: given.name}.NameIn(app))
	if was != e.name {
		e.was = was
	}

	if e.builtin {
		e.builtin = false
		e.task.App = p.app.module
		e.task.OnAbort += "." + app
		e.fields["task"] = api.JSON(e.task)
	}
	return e
}

// withName returns a copy without a former name.
func (e *entry) withName(name string) *entry {
	c := *e
	c.name = name
	c.was = ""
	c.fields = maps.Clone(e.fields)
	c.fields["name"] = api.JSON(name)
	return &c
}

// taken refuses a task whose function belongs to another application.
func (x *pair) taken() Fault {
	r := x.record
	owner := fmt.Sprintf("%s with the pool %s, which has sent it before its apply", r.Task.App, r.fields["pool"])
	ifSame := "add --overwrite"
	if r.Applied != nil {
		owner = fmt.Sprintf("%s of the project %s", r.Task.App, r.Applied.Project)
		ifSame = fmt.Sprintf("write was = %q in %s", r.Applied.Project, manifest)
	}

	remedy := fmt.Sprintf("rename the task, or write shared = true in its [[task]] in %s if either application may run it", manifest)
	if app := x.task.CeleryApp(); app != "" && app == r.Task.CeleryApp() {
		remedy = `give this application its own name, as in Celery("NAME")`
	}

	return x.fault("name", api.Conflict, "%v belongs to %s, and gets the jobs of this task too: %s; if both are one application, %s", r, owner, remedy, ifSame)
}
