package service

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// history is eventlog.History with an error for callers.
func history(ctx context.Context, log eventlog.Log, id string, last uint64) ([]eventlog.Event, []uint64, error) {
	events, seqs, err := eventlog.History(ctx, log, id, last)
	if err != nil {
		return nil, nil, logReadError(err)
	}
	return events, seqs, nil
}

func logReadError(err error) error {
	return api.Errorf(api.Unavailable, "", "the log cannot be read: %v; try again", err)
}

// historyUntil reads a record's events up to one of them. The first event needs no read, which makes
// a repeated create_many fast.
func (rd *reader) historyUntil(ctx context.Context, d pastEvent) ([]eventlog.Event, []uint64, error) {
	if d.event.Revision == 1 {
		return []eventlog.Event{d.event}, []uint64{d.seq}, nil
	}
	then := projection.Job{ID: d.event.Subject, Seq: d.seq, Revision: uint32(d.event.Revision)} // or another record
	open, err := rd.scheduler.Read(ctx, func(st *projection.State) {
		if job := st.Job(then.ID); job != nil {
			then.Counts = job.Counts
		}
	})
	if err != nil {
		return nil, nil, err
	}
	events, seqs, err := historyOfJob(ctx, rd.log, &then, open)
	for n := range events {
		if events[n].ID == d.event.ID {
			return events[:n+1], seqs[:n+1], nil
		}
	}
	return events, seqs, err
}

// historyOfJob reads the events of an item or a run. The first event of a trigger's run is the
// trigger.fired that created it. Of the events that only count messages, most are left out.
func historyOfJob(ctx context.Context, log eventlog.Log, job *projection.Job, open scheduler.OpenCommits) (events []eventlog.Event, seqs []uint64, err error) {
	if job.Revision > 0 {
		beforeCounts := cmp.Or(job.Counts, new(projection.Counts)).Before
		if events, seqs, err = eventlog.HistoryOfItem(ctx, log, job.ID, job.Seq, beforeCounts); err != nil {
			return nil, nil, logReadError(err)
		}
	}
	if job.Kind != projection.KindTrigger {
		return events, seqs, nil
	}
	fired := job.Fired
	made, failure := eventlog.EventsOf(ctx, log, fired, job.Trigger)
	if failure != nil {
		return nil, nil, logReadError(failure)
	}
	for n := range made {
		if d, ok := made[n].Data.(*eventlog.TriggerFired); ok && d.Run == job.ID {
			return append(made[n:n+1:n+1], events...), append([]uint64{fired}, seqs...), nil
		}
	}
	return nil, nil, api.Errorf(api.Internal, "", "commit %d does not contain the creation of run %s: verify the log with audit.verify", fired, job.ID)
}

// readEnded reads the whole record of an ended item, or run, from the log.
func readEnded(ctx context.Context, log eventlog.Log, job projection.Job, open scheduler.OpenCommits) (projection.Job, error) {
	events, seqs, err := historyOfJob(ctx, log, &job, open)
	if err != nil {
		return projection.Job{}, err
	}
	return projection.JobFromLog(events, seqs), nil
}

// lastOf returns the sequence of the last commit of a record, or 0 if it is unknown. Then the whole
// log must be searched.
func lastOf(st *projection.State, id string) uint64 {
	if job := st.Job(id); job != nil && job.Revision > 0 {
		return job.Seq
	}
	for _, kind := range eventlog.Kinds() {
		if found := st.Find(kind.Entity, id); found != nil {
			return found.Header().Seq
		}
	}
	for _, kind := range eventlog.Kinds() {
		if last := st.Deletion(kind.Entity, id).Seq; last != 0 {
			return last
		}
	}
	return 0
}
