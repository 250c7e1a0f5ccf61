package scheduler

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

const (
	// releaseHashLength is how many digits of a digest people see, as of a commit.
	releaseHashLength = 8
	// releaseTextMax bounds the directory and the task of a release, which executors choose.
	releaseTextMax = 255
)

// heldAttempts are the attempts in an executor's last heartbeat. Only a reader pays for unpacking them.
type heldAttempts struct {
	listed []wire.AttemptStatus
	packed wire.PackedAttempts
}

// Workload is an executor as its last heartbeat describes it. It stays valid outside the lock.
type Workload struct {
	api.ExecStatus

	// Silence is how long the heartbeats have been missing; 0 while they arrive.
	Silence time.Duration

	held heldAttempts
}

// States returns the state of each attempt that the executor has listed.
func (w Workload) States() map[wire.Attempt]wire.AttemptState {
	heartbeat := wire.Heartbeat{Attempts: w.held.listed, Packed: w.held.packed}

	states := map[wire.Attempt]wire.AttemptState{}
	for _, a := range heartbeat.AllAttempts() {
		states[wire.Attempt{Run: a.Run, Attempt: a.Attempt}] = a.State
	}
	return states
}

// Workloads describes the executors, by name. It includes those that have lately fallen silent. All nodes know the same.
func (l Live) Workloads() map[string]Workload {
	x := l.dispatcher.executors
	all := map[string]Workload{}
	for _, status := range l.executorStatuses() {
		all[status.Name] = Workload{ExecStatus: status, held: x.byName[status.Name].held}
	}

	for name, silence := range l.dispatcher.silences.byName {
		w, isKnown := all[name]
		if last := x.absent[name]; !isKnown && last != nil {
			w.ExecStatus = l.statusOf(last)
		}

		w.Name = name
		w.Silence = silence.length
		all[name] = w
	}
	return all
}

// executorStatuses describes the executors that send heartbeats, sorted by name.
func (l Live) executorStatuses() (all []api.ExecStatus) {
	compared := map[[2]string]api.AppRelease{} // a fleet has few releases, and each comparison reads all functions

	for _, e := range l.dispatcher.executors.byName {
		status := l.statusOf(e)

		if len(e.app.tasks) > 0 {
			key := [2]string{e.app.module, e.app.digest}
			release, isCompared := compared[key]
			if !isCompared {
				release = l.compareTasks(e)
				compared[key] = release
			}
			status.Release = e.app.describe(release)
		}
		all = append(all, status)
	}

	slices.SortFunc(all, func(a, b api.ExecStatus) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

func (l Live) statusOf(e *executor) api.ExecStatus {
	_, drained := e.drain(l.dispatcher.decider.state.Cluster().Drains)
	return api.ExecStatus{
		Name: e.id.name, Pool: e.shownPool(), Slots: e.slots, Busy: e.busy, Python: e.python, Alive: time.Since(e.seen) < l.dispatcher.cfg.lostAfter(),
		Drained: drained, App: e.app.module, Tasks: len(e.app.tasks), AsyncRuns: e.async.reported.Running,
		ReloadFailed: e.reloadFailed, Stopping: e.draining,
	}
}

// describe completes the result of compareTasks.
func (a *application) describe(release api.AppRelease) *api.AppRelease {
	release.Hash = a.digest[:min(len(a.digest), releaseHashLength)]
	release.Directory = api.Cut(a.directory, releaseTextMax)
	release.Task = api.Cut(release.Task, releaseTextMax)
	if !a.loaded.IsZero() {
		release.Loaded = eventlog.TimeOf(a.loaded)
	}
	return &release
}

// compareTasks fills the fields Tasks and Task of an executor's release.
func (l Live) compareTasks(e *executor) api.AppRelease {
	if task := l.differingTask(e); task != "" {
		return api.AppRelease{Tasks: api.TasksDiffer, Task: task}
	}

	x := l.dispatcher.executors
	state := l.dispatcher.decider.state
	hasEqualTask := false
	for _, r := range state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)
		own := e.app.catalog[f.Task.Name]
		if own == nil || f.Applied == nil || f.Applied.Pruned || !x.isOwner(e, f) {
			continue
		}

		if x.applications().isMissingTask(&e.app, f) {
			return api.AppRelease{Tasks: api.TasksDiffer}
		}
		hasEqualTask = hasEqualTask || own.Hash != "" && own.Hash == f.Task.Hash
	}

	if tasks := e.app.unapplied(appliedTasks(state)); len(tasks) > 0 {
		return api.AppRelease{Tasks: api.TasksUnapplied, Task: tasks[0]}
	}
	if hasEqualTask {
		return api.AppRelease{Tasks: api.TasksApplied}
	}
	return api.AppRelease{}
}
