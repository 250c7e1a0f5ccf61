package query

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// At answers audit.at. It returns a record as it was: it folds the events up to then. Names of other records are
// the current ones.
func (rd *Reader) At(ctx context.Context, by Caller, in api.AuditAt) (any, error) {
	until, err := newTimeFilter(in)
	if err != nil {
		return nil, err
	}
	last, id := uint64(0), in.ID
	var job projection.Job // of a trigger's run, whose first event is one of the trigger
	var b beginning
	err = rd.Read(ctx, by, func(st *projection.State) {
		id, job = in.ID, projection.Job{} // a view may be called again
		if run := st.Run(id); run != nil {
			id = run.ID // the events of an item's run are the item's
		}
		if found := st.Job(id); found != nil {
			job = *found
		}
		last, b = lastOf(st, id), beginningOf(st)
	})
	if err != nil {
		return nil, err
	}
	var events []eventlog.Event
	var seqs []uint64
	switch {
	case job.Kind == projection.KindTrigger:
		events, seqs, err = rd.HistoryOfJob(ctx, &job)
	case last != 0: // with all events that count messages
		events, seqs, err = rd.HistoryOfJob(ctx, &projection.Job{ID: id, Seq: last, Revision: 1})
	case b.Seq != 0:
		err = api.Errorf(api.NotFound, "id", "there is no record %q%s: see audit.events", in.ID, b.orEnded(eventlog.EntityItem))
	}
	if b = rd.beginning(); b.Seq != 0 && !until(&eventlog.Event{Time: b.Time}, b.Seq) { // also if a cut came meanwhile
		field := "time"
		if in.Seq != 0 {
			field = "seq"
		}
		return nil, b.gone(field, "the records of that time are")
	}
	if err != nil {
		return nil, err
	}
	if events, seqs = until.cut(events, seqs); len(events) == 0 {
		return nil, api.Errorf(api.NotFound, "id", "%q did not exist then: see audit.events for its life", in.ID)
	}
	return rd.foldAt(ctx, in, events, seqs, until)
}

// timeFilter reports whether an event had happened by a time.
type timeFilter func(e *eventlog.Event, seq uint64) bool

// cut returns the events that had happened.
func (f timeFilter) cut(events []eventlog.Event, seqs []uint64) ([]eventlog.Event, []uint64) {
	n := 0
	for n < len(events) && f(&events[n], seqs[n]) {
		n++
	}
	return events[:n], seqs[:n]
}

// statusAt returns the status of a trigger's last run at a time.
func (rd *Reader) statusAt(ctx context.Context, t *projection.Trigger, until timeFilter) (projection.Status, error) {
	if t.LastRun == "" {
		return projection.Queued, nil
	}
	var job projection.Job
	err := rd.scheduler.Read(ctx, func(st *projection.State) {
		job = projection.Job{}
		if found := st.Job(t.LastRun); found != nil {
			job = *found
		}
	})
	if err != nil {
		return 0, err
	}
	if job.ID == "" { // it has ended with history, before the trigger was restated
		return t.LastStatus, nil
	}
	events, seqs, err := rd.HistoryOfJob(ctx, &job)
	if api.Is(err, api.NotFound) {
		return t.LastStatus, nil
	}
	return t.StatusOfLast(new(projection.JobFromLog(until.cut(events, seqs)))), err
}

func newTimeFilter(in api.AuditAt) (timeFilter, error) {
	switch {
	case in.ID == "":
		return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of one record")
	case in.Entity != "" && !eventlog.Entity(in.Entity).Known():
		return nil, api.Errorf(api.Invalid, "entity", "there are no records of %q: use %s", in.Entity, kindList())
	case in.Seq != 0 && in.Time != "":
		return nil, api.Errorf(api.Invalid, "time", "time and seq are both given: keep one")
	case in.Seq != 0:
		return func(_ *eventlog.Event, seq uint64) bool { return seq <= in.Seq }, nil
	case in.Time == "":
		return nil, api.Errorf(api.Invalid, "time", "time is missing: give a time, or a sequence as seq")
	}
	from, _, err := timeRange("time", in.Time, "", "")
	return func(e *eventlog.Event, _ uint64) bool { return e.Time <= from }, err
}

// foldAt makes the record that follows from events.
func (rd *Reader) foldAt(ctx context.Context, in api.AuditAt, events []eventlog.Event, seqs []uint64, until timeFilter) (any, error) {
	deleted := api.Errorf(api.NotFound, "id", "%q was deleted by then: see audit.events for its life", in.ID)
	entity := events[len(events)-1].Entity
	if _, fired := events[0].Data.(*eventlog.TriggerFired); fired {
		entity = eventlog.EntityRun
	}
	switch entity {
	case eventlog.EntityNode, eventlog.EntityPartitions, eventlog.EntityCluster:
		return nil, api.Errorf(api.Invalid, "id", "%q is not a record: see audit.events for its life", in.ID)
	case eventlog.EntityItem, eventlog.EntityRun:
		job := projection.JobFromLog(events, seqs)
		switch {
		case in.ID == job.ID && job.Kind == projection.KindItem:
			return rd.withNames(ctx, func(st *projection.State) record.Record { return record.Item(&job, st) })
		case job.RunSince() != 0:
			return rd.withNames(ctx, func(st *projection.State) record.Record { return record.Run(&job, st) })
		}
		return nil, deleted
	default:
	}
	then := projection.RecordFromLog(events, seqs)
	if then == nil {
		return nil, deleted
	}
	last := projection.Queued
	if t, ok := then.(*projection.Trigger); ok {
		var err error
		if last, err = rd.statusAt(ctx, t, until); err != nil {
			return nil, err
		}
	}
	return rd.withNames(ctx, func(st *projection.State) record.Record { return record.Of(then, last, st) })
}

// withNames makes a record that shows the current names of others.
func (rd *Reader) withNames(ctx context.Context, show func(*projection.State) record.Record) (rec record.Record, err error) {
	err = rd.scheduler.Read(ctx, func(st *projection.State) { rec = show(st) })
	return rd.InWords(rec), err
}
