package scheduler

import (
	"context"
	"encoding/json/v2"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// After a restart, executors reconnect in any order. The first one must not fail the runs that only a later one takes.
// So a node saves the versions of its executors, and its next start treats those executors as absent.

// savedRoster is the form of Config.Roster.
type savedRoster struct {
	Executors []savedExecutor    `json:"executors"`
	Catalogs  map[string]catalog `json:"catalogs"` // by digest, since most executors share one
}

type savedExecutor struct {
	Name    string    `json:"name"`
	Module  string    `json:"module"`
	Pools   []string  `json:"pools"`
	Digest  string    `json:"digest"`
	Changed time.Time `json:"changed"`
	Serves  bool      `json:"serves"` // it has neither gone nor begun to leave
}

// roster saves and loads the executors of applications.
type roster struct {
	cfg       *Config
	executors *executors
	// unsaved has at most the latest roster. Only the loop sends.
	unsaved chan savedRoster
}

// load notes the executors of the last start as absent. Call it before the loop runs.
func (r *roster) load(now time.Time) {
	if len(r.cfg.Roster) == 0 {
		return
	}

	var saved savedRoster
	if err := json.Unmarshal(r.cfg.Roster, &saved); err != nil {
		r.cfg.Logger.Warn("the list of the last start's executors is unreadable, so no run waits for their versions", "error", err)
		return
	}

	for _, e := range saved.Executors {
		definitions := saved.Catalogs[e.Digest]
		tasks := slices.Sorted(maps.Keys(definitions))

		r.executors.noteAbsent(&executor{
			id: executorID{name: e.Name}, pool: wire.AppPool, seen: now, isExpected: e.Serves,
			app: application{
				module: e.Module, pools: e.Pools, digest: e.Digest, changed: e.Changed,
				tasks: tasks, catalog: definitions, abortHandler: abortHandlerAmong(tasks),
			},
		})
	}
}

// noteChange has the present executors saved. It does not wait for the disk.
func (r *roster) noteChange() {
	x := r.executors
	saved := savedRoster{Catalogs: map[string]catalog{}}
	add := func(e *executor, serves bool) {
		saved.Catalogs[e.app.digest] = e.app.catalog // read-only once it is complete
		saved.Executors = append(saved.Executors, savedExecutor{
			Name: e.id.name, Module: e.app.module, Pools: e.app.pools, Digest: e.app.digest, Changed: e.app.changed, Serves: serves,
		})
	}

	for _, e := range x.absent {
		add(e, e.isExpected)
	}
	for _, e := range x.byName { // last, so that they replace their former incarnations in load
		if len(e.app.catalog) > 0 {
			add(e, !x.isLeaving(e))
		}
	}

	select {
	case <-r.unsaved:
	default:
	}
	r.unsaved <- saved
}

// run saves each change, also the last one before ctx ends.
func (r *roster) run(ctx context.Context) {
	for ctx.Err() == nil || len(r.unsaved) > 0 {
		select {
		case saved := <-r.unsaved:
			r.save(saved)
		case <-ctx.Done():
		}
	}
}

func (r *roster) save(saved savedRoster) {
	content, _ := json.Marshal(saved) // it was read from JSON
	if err := r.cfg.SaveRoster(content); err != nil {
		r.cfg.Logger.Warn("cannot save the list of executors, so a restart may fail runs that wait for a version: check the disk", "error", err)
	}
}
