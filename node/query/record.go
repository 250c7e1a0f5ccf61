package query

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// Find returns a record by id or name. For runs, use Run.
func (rd *Reader) Find(ctx context.Context, by Caller, entity eventlog.Entity, in api.Get) (record.Record, error) {
	id, err := rd.IDOf(ctx, by, entity, in)
	if err != nil {
		return nil, err
	}
	var rec record.Record
	if err := rd.readWork(ctx, by, id, func(st *projection.State) {
		if rec = nil; entity != eventlog.EntityItem || beginningOf(st).kept(st.Job(id)) != nil {
			rec = rd.present(st).complete(RecordIn(st, entity, id))
		}
		if item, ok := rec.(*api.Item); ok {
			item.LatestRerun = latestRerun(st, st.Job(id))
		}
	}); err != nil {
		return nil, err
	}
	if rec == nil {
		return nil, api.Errorf(api.NotFound, "", "there is no %s with the id %q%s: see %s.list, or give a name as \"name\"", entity.Noun(), cmp.Or(in.ID, in.Name), rd.beginning().orEnded(entity), entity)
	}
	return rd.InWords(rec), nil
}

// RecordIn returns the record of an item, a trigger or a definition. It returns nil for an unknown id.
func RecordIn(st *projection.State, entity eventlog.Entity, id string) record.Record {
	if entity == eventlog.EntityItem {
		if job := st.Job(id); job != nil && job.Kind == projection.KindItem {
			return record.Item(job, st)
		}
	} else if found := st.Find(entity, id); found != nil {
		return recordOf(found, st)
	}
	return nil
}

// recordOf returns the record of a definition, or of a trigger with the present status of its last run.
func recordOf(r projection.Record, st *projection.State) record.Record {
	last := projection.Queued
	if t, ok := r.(*projection.Trigger); ok && t.LastRun != "" {
		last = t.StatusOfLast(st.Job(t.LastRun))
	}
	return record.Of(r, last, st)
}

// InWords adds the words of its schedule to the record of a trigger, its note to that of a calendar, and the fields
// that were changed by hand. Call it without the state's lock.
func (rd *Reader) InWords(rec record.Record) record.Record {
	api.MarkEdits(rec)
	if t, ok := rec.(*api.Trigger); ok {
		spec := t.TriggerSpec
		spec.TimeZone = command.ReadZone(spec.TimeZone)
		var calendar *projection.Calendar
		if t.Calendar.ID != "" {
			_ = rd.scheduler.Look(func(st *projection.State) { calendar = st.Calendar(t.Calendar.ID) }) // else the words lack it
		}
		t.Words, t.Note = command.Describe(&spec, calendar, eventlog.TimeOf(time.Now()), rd.scheduler.Zone)
		t.NextRun = command.NextRun(&spec, calendar, rd.scheduler.Zone)
	}
	if c, ok := rec.(*api.Calendar); ok {
		c.Note = command.CalendarNote(c.Name, c.Dates, eventlog.TimeOf(time.Now()))
	}
	return rec
}

// Run returns the record of a run by its id.
func (rd *Reader) Run(ctx context.Context, by Caller, id string) (run *api.Run, err error) {
	err = rd.readRun(ctx, by, id, func(job *projection.Job, st *projection.State) {
		run = record.RunWithSteps(job, st)
		rd.present(st).complete(run)
	})
	return run, err
}

// JobOfRun returns a copy of the job that has a run.
func (rd *Reader) JobOfRun(ctx context.Context, by Caller, id string) (job projection.Job, err error) {
	err = rd.readRun(ctx, by, id, func(found *projection.Job, _ *projection.State) { job = found.Copy() })
	return job, err
}

func (rd *Reader) readRun(ctx context.Context, by Caller, id string, see func(*projection.Job, *projection.State)) error {
	var missing error
	err := rd.readWork(ctx, by, id, func(st *projection.State) {
		missing = nil // a view may be called again
		if job := beginningOf(st).kept(st.Run(id)); job != nil {
			see(job, st)
		} else {
			missing = ErrNoRun(st, id)
		}
	})
	return cmp.Or(err, missing)
}

// ErrNoRun is the error for a run that the state lacks. A caller who has named an item by its key does not know the run's id.
func ErrNoRun(st *projection.State, run string) error {
	b := beginningOf(st)
	if item := b.kept(st.Job(eventlog.ItemOfRun(run))); item != nil && strings.HasPrefix(run, eventlog.PrefixRun) {
		return api.Errorf(api.NotFound, "", "there is no run, as the item %s is %s and has not begun: see item.get", item.ID, item.Status)
	}
	return api.Errorf(api.NotFound, "", "there is no run %q%s: see run.list", run, b.orEnded(eventlog.EntityRun))
}
