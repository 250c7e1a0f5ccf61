package project

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// declaredTask is what an application says about one of its tasks, now or in an earlier release.
type declaredTask struct {
	eventlog.Task
	was         string
	pool        string // "" if a manual change hides it
	hasSchedule bool   // known only for a stored task
}

// declaration has the tasks of an application, without the built-in ones.
type declaration []declaredTask

func (p *Project) declaration() (d declaration) {
	for _, e := range p.entries {
		if e.task.Name != "" && !e.builtin {
			d = append(d, declaredTask{Task: e.task, was: e.was, pool: e.pool()})
		}
	}
	return d
}

func (e *entry) pool() string { return cmp.Or(textOf(e.fields["pool"]), api.DefaultPool) }

func (r *record) declared() declaredTask {
	if r.changedByHand("pool") {
		return declaredTask{Task: r.Task}
	}
	return declaredTask{Task: r.Task, pool: textOf(r.fields["pool"])}
}

// appliedTasks returns what the last applies of this project and of all others have stored.
func (p *Project) appliedTasks(rs *records) (own, others declaration) {
	scheduled := map[string]bool{}
	for _, r := range rs.all {
		if r.entity == eventlog.EntityTrigger {
			scheduled[idOf(r.fields["function"])] = true
		}
	}

	for _, r := range rs.all {
		switch {
		case !r.isTask(), r.Task.IsBuiltin(), r.Applied == nil, r.pruned():
		case p.owns(r):
			task := r.declared()
			task.hasSchedule = scheduled[r.ID]
			own = append(own, task)
		default:
			others = append(others, r.declared())
		}
	}
	return own, others
}

func (d declaration) celeryApp() string {
	for _, t := range d {
		if name := t.CeleryApp(); name != "" {
			return name
		}
	}
	return ""
}

func (d declaration) filter(keep func(declaredTask) bool) declaration {
	return slices.DeleteFunc(slices.Clone(d), func(t declaredTask) bool { return !keep(t) })
}

func (d declaration) hasSchedule() bool {
	return slices.ContainsFunc(d, func(t declaredTask) bool { return t.hasSchedule })
}

func (d declaration) hasPoolOf(t declaredTask) bool {
	return t.pool == "" || slices.ContainsFunc(d, func(own declaredTask) bool { return own.pool == t.pool })
}

func (d declaration) hasNameOf(t declaredTask) bool {
	return slices.ContainsFunc(d, func(own declaredTask) bool { return own.Name == t.Name || own.was == t.Name })
}

// hasCodeOf goes by the name for a task that was renamed, or stored without a hash.
func (d declaration) hasCodeOf(t declaredTask) bool {
	return slices.ContainsFunc(d, func(own declaredTask) bool {
		return own.was == t.Name || t.Hash == "" && own.Name == t.Name || t.Hash != "" && own.Hash == t.Hash
	})
}

// differenceFrom says why stored tasks may be those of another application, or "". isOther is true if they also declare
// another application, unless the same tasks have only moved there.
func (d declaration) differenceFrom(stored declaration) (difference string, isOther bool) {
	ofApp := stored.filter(func(t declaredTask) bool { return t.pool != wire.AbortPool }) // Belfry has added the rest

	// The tasks of a library are equal in all applications.
	inPackage := ofApp.filter(func(t declaredTask) bool { return eventlog.PackageOf(t.Module) == eventlog.PackageOf(t.App) })
	if len(inPackage) == 0 {
		inPackage = ofApp
	}

	isGone := func(t declaredTask) bool { return !d.hasNameOf(t) }
	gone := inPackage.filter(isGone)
	hasNew := slices.ContainsFunc(d, func(t declaredTask) bool { return t.pool != wire.AbortPool && !ofApp.hasNameOf(t) })

	// Services from one template have equal tasks too, but each has some that the other is missing.
	sharesCode := slices.ContainsFunc(inPackage, d.hasCodeOf)
	hasMoved := sharesCode && (len(gone) == 0 || !hasNew)

	name := d.celeryApp()
	hasName := slices.ContainsFunc(stored, func(t declaredTask) bool { return t.CeleryApp() == name }) // an interrupted rename has two
	hasOtherPools := len(inPackage) > 0 && !slices.ContainsFunc(inPackage, d.hasPoolOf)
	if name != "" && stored.celeryApp() != "" && !hasName {
		return fmt.Sprintf("the Celery name %q, not %q", stored.celeryApp(), name), !hasMoved || hasOtherPools || gone.hasSchedule()
	}
	if hasOtherPools {
		return fmt.Sprintf("other pools, such as %q", inPackage[0].pool), !hasMoved
	}

	onlyOneHasCelery := (name == "") != (stored.celeryApp() == "")
	for _, tasks := range []declaration{inPackage, ofApp} {
		missing := tasks.filter(isGone)
		if hasNew && len(missing) > 0 && (missing.hasSchedule() || 2*len(missing) >= len(tasks)) {
			return fmt.Sprintf("other tasks, such as %q", missing[0].Name), onlyOneHasCelery && len(gone) == len(inPackage) && !sharesCode
		}
	}
	return "", false
}

// checkIdentity keeps an application out of the project of another one. A caller overrules it by naming the project.
func (p *Project) checkIdentity(rs *records) (warnings []string, _ error) {
	if p.app.module == "" {
		return nil, nil
	}

	stored, _ := p.appliedTasks(rs)
	if len(stored) == 0 && p.app.namesProject {
		return nil, p.checkRenamedPackage(rs)
	}

	difference, isOther := p.declaration().differenceFrom(stored)

	remedy := "its own project with --project NAME"
	if name := stored.celeryApp(); name != "" && name == p.declaration().celeryApp() {
		remedy += `, and its own name, as in Celery("NAME")`
	}

	switch {
	case isOther && !p.app.givenProject, difference != "" && p.app.namesProject:
		return nil, Faults{faultf(p.app.file(), 0, api.Conflict,
			"the project %s has an application with %s: give this one %s; if it is a new release of that application, add --project %[1]s",
			p.Name, difference, remedy)}
	case isOther:
		warnings = append(warnings, fmt.Sprintf(
			"the last apply of the project %s had %s: if that was another application, apply it again with --prune, and then this one with another --project",
			p.Name, difference))
	}
	return warnings, nil
}

// checkRenamedPackage refuses a new project with a Celery task of another one. It may be that application in a new package,
// whose queued jobs would wait for ever while its schedules ran twice.
func (p *Project) checkRenamedPackage(rs *records) error {
	for _, t := range p.declaration() {
		r := rs.named(eventlog.EntityFunction, t.Name)
		if t.OnAbort == "" || r == nil || !r.isTask() || r.Applied == nil || r.pruned() {
			continue
		}

		return Faults{faultf(p.app.file(), 0, api.Conflict,
			"the project %s also has the task %s: if this is a new release of its application, add --project %[1]s; otherwise add --project %[3]s",
			r.Applied.Project, t.Name, p.Name)}
	}
	return nil
}
