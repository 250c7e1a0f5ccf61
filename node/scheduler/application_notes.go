package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
)

const (
	// applyTime is how long a deploy has to apply new tasks before the log warns of them.
	applyTime = 15 * time.Second
	// applicationNotesMax keeps the status of a large fleet readable.
	applicationNotesMax = 10
	// noteExecutorsMax does the same for the executors that one note names.
	noteExecutorsMax = 10
)

// checkApplications logs what ApplicationNotes says, once for each list of tasks that an executor sends.
func (d *dispatcher) checkApplications(now time.Time) {
	if !d.decider.decides() {
		return
	}

	all := Live{dispatcher: d}.applicationExecutors()
	n := slices.IndexFunc(all, func(e *executor) bool { return !e.app.checkAt.IsZero() && now.After(e.app.checkAt) })
	if n < 0 {
		return
	}

	e := all[n] // one in each turn, since it reads all functions
	e.app.checkAt = time.Time{}

	if tasks := e.app.unapplied(appliedTasks(d.decider.state)); len(tasks) > 0 {
		d.cfg.Logger.Warn("an executor has tasks that are not applied, so their schedules do not run: run belfry apply --app MODULE",
			"executor", e.id.name, "task", tasks[0], "more_tasks", len(tasks)-1)
	}
	if other, pool := e.app.sharesPool(all); other != "" {
		d.cfg.Logger.Warn("two applications serve one pool, so either may run a task that both define: give each its own pools",
			"pool", pool, "app", e.app.label(), "other_app", other)
	}
}

// ApplicationNotes tell the operator what keeps tasks from running as intended.
func (l Live) ApplicationNotes() []string {
	notes := slices.Concat(l.workerNotes(), l.taskNotes(), l.versionNotes(), l.outboxNotes())
	slices.Sort(notes)

	notes = slices.Compact(notes)
	return notes[:min(len(notes), applicationNotesMax)]
}

// workerNotes name the executors that have withdrawn their tasks.
func (l Live) workerNotes() (notes []string) {
	for _, e := range l.dispatcher.executors.byName {
		if e.app.module != "" && len(e.app.tasks) == 0 && !e.app.outdated && l.isAlive(e) {
			notes = append(notes, fmt.Sprintf("executor %s cannot start workers of %s, so it takes no tasks: fix the error in its log", e.id.name, e.app.module))
		}
	}
	return notes
}

// taskNotes name tasks without a function, and pools that two applications serve.
func (l Live) taskNotes() (notes []string) {
	all := l.applicationExecutors()
	if len(all) == 0 {
		return nil
	}

	applied := appliedTasks(l.dispatcher.decider.state)
	for _, e := range all {
		if tasks := e.app.unapplied(applied); len(tasks) > 0 {
			notes = append(notes, fmt.Sprintf(`%d of the tasks of %s, such as %.200q, are not applied, so they have no schedules or project settings: run "belfry apply --app %[2]s" in its project`,
				len(tasks), e.app.module, tasks[0]))
		}
		if other, pool := e.app.sharesPool(all); other != "" {
			notes = append(notes, fmt.Sprintf("the applications %s and %s serve the pool %q, so either may run a task that both define: give each its own pools",
				min(e.app.label(), other), max(e.app.label(), other), pool))
		}
	}
	return notes
}

// versionNotes name the executors whose code is not the applied one. That is normal during a deploy, but it lasts if an
// executor has missed the reload.
func (l Live) versionNotes() []string {
	var names []string
	var example string
	for _, e := range l.applicationExecutors() {
		if task := l.differingTask(e); task != "" {
			names = append(names, e.id.name)
			example = cmp.Or(example, task)
		}
	}

	var executors string
	switch more := len(names) - noteExecutorsMax; {
	case len(names) == 0:
		return nil
	case len(names) == 1:
		executors = "executor " + names[0]
	case more > 0:
		executors = fmt.Sprintf("executors %s and %d more", strings.Join(names[:noteExecutorsMax], ", "), more)
	default:
		executors = "executors " + strings.Join(names, ", ")
	}
	return []string{fmt.Sprintf(`the tasks of %s differ from the applied ones, such as %.200q: finish the deploy with "belfry cluster reload" or "belfry apply"`,
		executors, example)}
}

// differingTask returns the first applied task of which an executor has another version, or "".
func (l Live) differingTask(e *executor) (first string) {
	for _, r := range l.dispatcher.decider.state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)
		own := e.app.catalog[f.Task.Name]
		isApplied := f.Applied != nil && !f.Applied.Pruned
		if !isApplied || own == nil || own.Hash == "" || f.Task.Hash == "" {
			continue
		}

		differs := own.Hash != f.Task.Hash || own.TypesHash != f.Task.TypesHash
		if differs && l.dispatcher.executors.isOwner(e, f) {
			first = min(cmp.Or(first, own.Name), own.Name)
		}
	}
	return first
}

// applicationExecutors lists the live executors whose tasks are known, by name.
func (l Live) applicationExecutors() (all []*executor) {
	for _, e := range l.dispatcher.executors.byName {
		if len(e.app.tasks) > 0 && l.isAlive(e) {
			all = append(all, e)
		}
	}

	slices.SortFunc(all, func(a, b *executor) int { return cmp.Compare(a.id.name, b.id.name) })
	return all
}

// appliedTasks has the tasks that functions name, without those that only a first send has created.
func appliedTasks(state *projection.State) map[string]bool {
	applied := map[string]bool{}
	for _, r := range state.Records(eventlog.EntityFunction) {
		if f := r.(*projection.Function); f.CreatedBy != eventlog.System || f.Task.IsBuiltin() {
			applied[f.Task.Name] = true
		}
	}
	return applied
}

func (a *application) unapplied(applied map[string]bool) (tasks []string) {
	for _, task := range a.tasks {
		isObsolete := a.catalog[task] != nil && a.catalog[task].Obsolete
		if !applied[task] && !isObsolete {
			tasks = append(tasks, task)
		}
	}
	return tasks
}

// label names the application for people. Two may have the same module.
func (a *application) label() string {
	if name := a.abortHandler.CeleryApp(); name != "" {
		return name
	}
	return a.module
}

// sharesPool finds another application in one of the pools. Two modules with the same tasks are one application, and so
// are two versions with one label.
func (a *application) sharesPool(all []*executor) (module, pool string) {
	for _, other := range all {
		if other.app.label() == a.label() || slices.Equal(other.app.tasks, a.tasks) {
			continue
		}

		for _, pool := range slices.Concat(a.pools, other.app.pools) {
			if pool != wire.AbortPool && a.hasPool(pool) && other.app.hasPool(pool) {
				return other.app.label(), pool
			}
		}
	}
	return "", ""
}
