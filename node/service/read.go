package service

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// reader reads the state and the log for requests, and turns what it finds into records.
type reader struct {
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	// cached is for requests that read the same commits as earlier ones. Each signal answers with all steps of its run, and a
	// repeated run.retry_many goes on in the commits where it stopped.
	cached *eventlog.Cached
	// looks says that withNames does not wait for the log. A request that shows many records calls catchUp once, after them.
	looks bool
}

func newReader(cfg Config) *reader {
	return &reader{scheduler: cfg.Scheduler, log: cfg.Log, cached: eventlog.NewCached(cfg.Log)}
}

// read calls Scheduler.Read. It fails if the caller may not do what they ask.
func (rd *reader) read(ctx context.Context, r *request, view scheduler.View) (scheduler.OpenCommits, error) {
	var refusal error
	open, err := rd.scheduler.Read(ctx, r.allowed(view, &refusal))
	return open, cmp.Or(err, refusal)
}

// catchUp waits until the state is current, and everything in it is stored. It fails as read does.
func (rd *reader) catchUp(ctx context.Context, r *request) error {
	_, err := rd.read(ctx, r, func(*projection.State) {})
	return err
}

// checkCaller fails if the caller may not do what they ask, as far as this node knows. It works without the event stream.
func (rd *reader) checkCaller(r *request) error {
	var refusal error
	err := rd.scheduler.Look(r.allowed(func(*projection.State) {}, &refusal))
	return cmp.Or(err, refusal)
}

// allowed makes a view that sees the state only if the caller may do what they ask. Otherwise it sets refusal.
func (r *request) allowed(view scheduler.View, refusal *error) scheduler.View {
	entity, action := split(r.verb)
	return func(st *projection.State) {
		if _, *refusal = access.Check(st, access.Request{User: r.user, Entity: eventlog.Entity(entity), Verb: action, AsApprover: r.asApprover}); *refusal == nil {
			view(st)
		}
	}
}

// find returns a record by id or name.
func (rd *reader) find(ctx context.Context, r *request, entity eventlog.Entity, in api.Get) (record.Record, error) {
	ref, err := oneOf(in)
	if err != nil {
		return nil, err
	}
	v := view{entity: entity, id: in.ID}
	if in.Name != "" {
		if v.id, err = rd.idByName(ctx, r, entity, in.Name); err != nil {
			return nil, err
		}
	}
	open, err := rd.read(ctx, r, v.see)
	if err != nil {
		return nil, err
	}
	if !v.found {
		return nil, api.Errorf(api.NotFound, "", "there is no %s with the id %q: see %s.list, or give a name as \"name\"", entity, ref, entity)
	}
	return rd.show(ctx, rd.log, v, open)
}

// oneOf returns the id or the name of a get. It fails unless exactly one is given.
func oneOf(in api.Get) (string, error) {
	switch {
	case in.Key != "": // byKey has replaced that of an item or a run
		return "", api.Errorf(api.Invalid, "key", "only items and runs are found by a key: give an id or a name")
	case in.ID == "" && in.Name == "":
		return "", api.Errorf(api.Invalid, "id", "id is missing: give an id or a name")
	case in.ID != "" && in.Name != "":
		return "", api.Errorf(api.Invalid, "name", "id and name are both given: keep one")
	case in.ID != "":
		return in.ID, nil
	}
	return in.Name, nil
}

// view is a record in the state, as of one read.
type view struct {
	entity eventlog.Entity
	id     string
	found  bool
	// rec is nil for an item that has ended: only the log has its record.
	rec record.Record
	job projection.Job // of an item or a run
}

func (v *view) see(st *projection.State) {
	if v.entity == eventlog.EntityItem {
		v.seeItem(st)
		return
	}
	found := st.Find(v.entity, v.id)
	if v.found = found != nil; v.found {
		v.rec = record.Of(found, lastStatus(st, found), st)
	}
}

func (v *view) seeItem(st *projection.State) {
	v.rec = nil // a view may be called again
	job := st.Job(v.id)
	if v.found = job != nil && job.Kind == projection.KindItem; !v.found {
		return
	}
	if v.job = *job; job.Live != nil {
		v.rec = record.Item(job, st)
	}
}

// lastStatus returns the status of a trigger's last run.
func lastStatus(st *projection.State, r projection.Record) projection.Status {
	if t, ok := r.(*projection.Trigger); ok {
		if job := st.Job(t.LastRun); job != nil {
			return job.Status
		}
	}
	return projection.Queued
}

// show returns the record of a view.
func (rd *reader) show(ctx context.Context, log eventlog.Log, v view, open scheduler.OpenCommits) (record.Record, error) {
	if v.rec != nil {
		return rd.inWords(v.rec), nil
	}
	job, err := readEnded(ctx, log, v.job, open)
	if err != nil {
		return nil, err
	}
	return rd.withNames(ctx, func(st *projection.State) record.Record { return record.Item(&job, st) })
}

// withNames makes a record that shows the current names of others.
func (rd *reader) withNames(ctx context.Context, show func(*projection.State) record.Record) (rec record.Record, err error) {
	view := func(st *projection.State) { rec = show(st) }
	if rd.looks {
		err = rd.scheduler.Look(view)
	} else {
		_, err = rd.scheduler.Read(ctx, view)
	}
	return rd.inWords(rec), err
}

// inWords adds the words of its schedule to the record of a trigger. That takes some microseconds, so
// call it without the state's lock.
func (rd *reader) inWords(rec record.Record) record.Record {
	if t, ok := rec.(*api.Trigger); ok {
		spec := t.TriggerSpec
		spec.TimeZone = command.ReadZone(spec.TimeZone)
		t.Words, t.Note = command.Describe(&spec, eventlog.TimeOf(time.Now()), rd.scheduler.Zone)
	}
	return rec
}

// run returns the record of a run by id.
func (rd *reader) run(ctx context.Context, r *request, run string) (*api.Run, error) {
	v, open, err := rd.findRun(ctx, r, run)
	if err != nil {
		return nil, err
	}
	return rd.showRun(ctx, v, open)
}

func (rd *reader) findRun(ctx context.Context, r *request, run string) (v view, open scheduler.OpenCommits, err error) {
	var missing error
	open, err = rd.read(ctx, r, func(st *projection.State) {
		if job := st.Run(run); job != nil {
			v, missing = view{id: job.ID, found: true, job: job.Copy()}, nil
		} else {
			v, missing = view{}, errNoRun(st, run)
		}
	})
	return v, open, cmp.Or(err, missing)
}

// errNoRun is the error for a run that the state lacks. A caller who has named an item by its key does not know the run's id.
func errNoRun(st *projection.State, run string) error {
	if item := st.Job(eventlog.ItemOfRun(run)); item != nil && strings.HasPrefix(run, eventlog.PrefixRun) {
		return api.Errorf(api.NotFound, "", "there is no run, as the item %s is %s and has not begun: see item.get", item.ID, item.Status)
	}
	return api.Errorf(api.NotFound, "", "there is no run %q: see run.list", run)
}

// showRun returns the record of a view of a run.
func (rd *reader) showRun(ctx context.Context, v view, open scheduler.OpenCommits) (*api.Run, error) {
	job := v.job
	if job.Live == nil {
		var err error
		if job, err = readEnded(ctx, rd.log, job, open); err != nil {
			return nil, err
		}
	}
	var run *api.Run
	if _, err := rd.scheduler.Read(ctx, func(st *projection.State) { run = record.Run(&job, st) }); err != nil {
		return nil, err
	}
	return run, rd.addSteps(ctx, run, &job, open)
}
