package query

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/go-json-experiment/json"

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

// History is eventlog.History with an error for callers.
func (rd *Reader) History(ctx context.Context, id string, last uint64) ([]eventlog.Event, []uint64, error) {
	events, seqs, err := eventlog.History(ctx, rd.log, id, last)
	if err != nil {
		return nil, nil, LogError(err)
	}
	return events, seqs, nil
}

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

// HistoryOfJob reads the events of an item or a run. The first event of a trigger's run is the
// trigger.fired that created it. Of the events that only count messages, most are left out.
func (rd *Reader) HistoryOfJob(ctx context.Context, job *projection.Job) (events []eventlog.Event, seqs []uint64, err error) {
	if job.Revision > 0 {
		if events, seqs, err = eventlog.HistoryOfItem(ctx, rd.log, job.ID, job.Seq, cmp.Or(job.Counts, new(projection.Counts)).Before); err != nil {
			return nil, nil, LogError(err)
		}
	}
	if job.Kind != projection.KindTrigger {
		return events, seqs, nil
	}
	made, failure := eventlog.EventsOf(ctx, rd.log, job.Fired, job.Trigger)
	if failure != nil {
		return nil, nil, LogError(failure)
	}
	for n := range made {
		if d, ok := made[n].Data.(*eventlog.TriggerFired); ok && d.Run == job.ID {
			return append(made[n:n+1:n+1], events...), append([]uint64{job.Fired}, seqs...), nil
		}
	}
	return nil, nil, api.Errorf(api.Internal, "", "commit %d does not contain the creation of run %s: verify the log with audit.verify", job.Fired, job.ID)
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

// Versions reads a page of the versions of a function's code from the log.
func (rd *Reader) Versions(ctx context.Context, by Caller, in api.VersionsInput) (any, error) {
	after := 0
	if in.Cursor != "" {
		var err error
		if after, err = strconv.Atoi(in.Cursor); err != nil {
			return nil, api.Errorf(api.Invalid, "cursor", "the cursor is not valid: pass the next of the page before, or begin without one")
		}
	}
	f, err := rd.Find(ctx, by, eventlog.EntityFunction, api.Get{ID: in.ID, Name: in.Name})
	if err != nil {
		return nil, err
	}
	events, _, err := rd.History(ctx, f.Header().ID, f.Header().Seq)
	if err != nil {
		return nil, err
	}
	answer, size := api.FunctionVersions{Versions: []api.FunctionVersion{}}, 0
	for n := range events {
		v := api.FunctionVersion{ModifiedDate: events[n].Time, ModifiedBy: events[n].Actor}
		switch d := events[n].Data.(type) {
		case *eventlog.FunctionCreated:
			v.Version, v.Code = d.Version, d.Code
		case *eventlog.Updated:
			var changed eventlog.FunctionSpec
			if err := d.Apply(&changed); err != nil {
				return nil, LogError(err)
			}
			v.Version, v.Code = changed.Version, changed.Code
		}
		if v.Version <= after { // or the update did not change the code
			continue
		}
		raw, err := json.Marshal(v)
		if err != nil {
			return nil, api.Errorf(api.Internal, "", "the answer cannot be written: %v", err)
		}
		if size += len(raw); size > api.PageBytesMax && len(answer.Versions) > 0 {
			answer.Next = strconv.Itoa(answer.Versions[len(answer.Versions)-1].Version)
			break
		}
		answer.Versions = append(answer.Versions, v)
	}
	return answer, nil
}
