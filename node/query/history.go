package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// LogError is the error for a caller if the log cannot be read.
func LogError(err error) error {
	return api.Errorf(api.Unavailable, "", "the log cannot be read: %v; try again", err)
}

// Log returns the log with the cache of the node.
func (rd *Reader) Log() eventlog.Log { return rd.log }

// HistoryUpTo reads the events of a record up to the commit at seq, which has one with this revision.
func (rd *Reader) HistoryUpTo(ctx context.Context, id string, revision, seq uint64) ([]eventlog.Event, []uint64, error) {
	then := projection.Job{ID: id, Seq: seq, Revision: uint32(revision)} // or another record
	if err := rd.scheduler.Look(func(st *projection.State) {
		if job := st.Job(id); job != nil {
			then.Counts = job.Counts
		}
	}); err != nil {
		return nil, nil, err
	}
	return rd.HistoryOfJob(ctx, &then)
}

// RecordAfter returns a record as an event in the commit at seq has left it, or nil if that has deleted it. It does not
// catch up. A record's first event needs no read, which makes a repeated create_many fast.
func (rd *Reader) RecordAfter(ctx context.Context, last eventlog.Event, seq uint64) (rec record.Record, err error) {
	events, seqs := []eventlog.Event{last}, []uint64{seq}
	if last.Revision != 1 {
		if events, seqs, err = rd.HistoryUpTo(ctx, last.Subject, last.Revision, seq); err != nil {
			return nil, err
		}
	}
	if n := slices.IndexFunc(events, func(e eventlog.Event) bool { return e.ID == last.ID }); n >= 0 {
		events, seqs = events[:n+1], seqs[:n+1]
	}
	if last.Entity == eventlog.EntityItem {
		then := projection.JobFromLog(events, seqs)
		err = rd.scheduler.Look(func(st *projection.State) { rec = record.Item(&then, st) })
	} else if then := projection.RecordFromLog(events, seqs); then != nil {
		err = rd.scheduler.Look(func(st *projection.State) { rec = recordOf(then, st) })
	}
	return rd.InWords(rec), err
}

// HistoryOfJob reads the events of an item or a run. The first event of a trigger's run is the trigger.fired that created it.
// Of the events that only count messages, most are left out. A life that is older than history begins with a
// projection.Base. The error is not_found if the job has ended before.
func (rd *Reader) HistoryOfJob(ctx context.Context, job *projection.Job) (events []eventlog.Event, seqs []uint64, err error) {
	err = rd.uncut(ctx, func(b beginning) (err error) {
		events, seqs, err = rd.readLife(ctx, b, job)
		return err
	})
	return events, seqs, err
}

func (rd *Reader) readLife(ctx context.Context, b beginning, job *projection.Job) ([]eventlog.Event, []uint64, error) {
	life := eventlog.Life{Subject: job.ID, First: b.Seq, BeforeCounts: cmp.Or(job.Counts, new(projection.Counts)).Before}
	if job.Revision > 0 {
		life.Last = job.Seq
	}
	events, seqs, err := life.Read(ctx, rd.log)
	var first eventlog.Event
	var seq uint64
	switch {
	case err != nil:
		return nil, nil, LogError(err)
	case job.Kind == projection.KindTrigger && job.Fired >= b.Seq:
		first, err = rd.firingOf(ctx, job)
		seq = job.Fired
	case b.Seq == 0, len(events) > 0 && events[0].Creates():
		return events, seqs, nil
	default:
		first, err = rd.baseOf(ctx, b, life, events, seqs)
	}
	if err != nil {
		return nil, nil, err
	}
	return append([]eventlog.Event{first}, events...), append([]uint64{seq}, seqs...), nil
}

// firingOf reads the event that has created the run of a trigger.
func (rd *Reader) firingOf(ctx context.Context, job *projection.Job) (eventlog.Event, error) {
	made, err := eventlog.EventsOf(ctx, rd.log, job.Fired, job.Trigger)
	if err != nil {
		return eventlog.Event{}, LogError(err)
	}
	for _, e := range made {
		if d, ok := e.Data.(*eventlog.TriggerFired); ok && d.Run == job.ID {
			return e, nil
		}
	}
	return eventlog.Event{}, api.Errorf(api.Internal, "", "commit %d does not contain the creation of run %s: verify the log with audit.verify", job.Fired, job.ID)
}

// baseOf reads the state that the kept events of a record follow.
func (rd *Reader) baseOf(ctx context.Context, b beginning, life eventlog.Life, events []eventlog.Event, seqs []uint64) (eventlog.Event, error) {
	base := eventlog.Event{Subject: life.Subject}
	var stated, oldest uint64
	if len(events) > 0 {
		base.Entity, oldest = events[0].Entity, seqs[0]
	}
	if err := rd.scheduler.Look(func(st *projection.State) {
		base.Entity = cmp.Or(base.Entity, entityOf(st, life.Subject))
		stated = st.Stated(base.Entity, life.Subject)
	}); err != nil {
		return base, err
	}
	kind := string(base.Entity)
	if base.Entity == eventlog.EntityItem || base.Entity == eventlog.EntityRun {
		kind = eventlog.RestatedJob
	}
	d, err := life.Restatement(ctx, rd.log, kind, stated, oldest)
	if err == nil && d == nil {
		return base, b.gone("id", "the past of "+life.Subject+" is")
	}
	if err == nil {
		_, _, err = projection.FromRestated(d)
	}
	if base.Data = d; err != nil {
		return base, LogError(err)
	}
	return base, nil
}

func kindsWithHistory() []eventlog.Kind {
	return append(eventlog.Kinds(), eventlog.Kind{Entity: eventlog.EntitySecret}, eventlog.Kind{Entity: eventlog.EntityVariable})
}

// entityOf returns the entity of a job or a record that is not deleted; "" for an unknown id.
func entityOf(st *projection.State, id string) eventlog.Entity {
	if job := st.Job(id); job != nil && job.Kind == projection.KindItem {
		return eventlog.EntityItem
	} else if job != nil {
		return eventlog.EntityRun
	}
	for _, kind := range kindsWithHistory() {
		if st.Find(kind.Entity, id) != nil {
			return kind.Entity
		}
	}
	return ""
}

// Journal returns the steps of a run that has ended. It fails if one is gone. If the run is older than history, Failed may lack
// its marks.
func (rd *Reader) Journal(ctx context.Context, job *projection.Job) (journal eventlog.Journal, err error) {
	life, _, err := rd.HistoryOfJob(ctx, job)
	if _, base := projection.Base(life); err != nil || base == nil {
		return eventlog.JournalOf(life), err
	}
	var b beginning
	err = rd.scheduler.Look(func(st *projection.State) { b, journal = beginningOf(st), st.Journal(job) })
	if journal.Failed = eventlog.JournalOf(life).Failed; err == nil && len(journal.Steps) < job.Progress().Steps {
		err = api.BeforeHistory("keep_steps", "the first steps of "+job.RunID()+" are", b.Time, api.StepsRunAgain)
	}
	return journal, err
}

// lastOf returns the sequence of the last commit of a record, or 0 if it is unknown. Then the whole
// log must be searched.
func lastOf(st *projection.State, id string) uint64 {
	if job := st.Job(id); job != nil && job.Revision > 0 {
		return job.Seq
	}
	for _, kind := range kindsWithHistory() {
		if found := st.Find(kind.Entity, id); found != nil {
			return found.Header().Seq
		}
	}
	for _, kind := range kindsWithHistory() {
		if last := st.Deletion(kind.Entity, id).Seq; last != 0 {
			return last
		}
	}
	return 0
}
