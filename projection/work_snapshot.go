package projection

import (
	"cmp"
	"iter"

	"github.com/cespare/xxhash/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

// WorkRun returns what the row of its work keeps of a job. OtherUser and Data need Live.
func (e *Entry) WorkRun() work.Run {
	run := work.Run{ID: e.RunID(), RetryOf: e.RetryOf, Backfill: e.Backfill, Try: e.Try, Created: cmp.Or(e.RunSince(), e.Created)}
	if e.Live != nil {
		run.OtherUser = e.Live.OtherUser
		run.Data = xxhash.Sum64(e.Live.Data)
	}
	if !e.Status.Final() {
		return run
	}

	run.Status = [...]work.Status{Completed: work.Completed, Failed: work.Failed, Canceled: work.Canceled}[e.Status]
	run.HandsOn = e.HandsOn
	run.Began = e.FirstClaimed
	run.Ended = e.Modified
	run.Seq = e.Seq
	return run
}

// Work returns the work of a job.
func (v *Snapshot) Work(e *Entry) work.Row {
	row := work.Row{ID: e.RunID()}
	switch {
	case e.DueTime != 0:
		row = v.storedWork(work.DueID(e.Trigger, e.DueTime))
	case e.Repeated || e.RetryOf != "" || e.Caller != "" || e.Scheduled:
		v.readDerived(prefixWorkID+e.ID, &row.ID)
		row = v.storedWork(row.ID)
	}

	if row.Run(e.RunID()).ID == "" {
		return row.With(e.WorkRun())
	}
	return row
}

// DueWork returns the work of a due time, which may have no run.
func (v *Snapshot) DueWork(trigger string, at eventlog.Time) work.Row {
	row := v.storedWork(work.DueID(trigger, at))
	if len(row.Runs) == 0 {
		for _, e := range v.OccurrenceRuns(trigger, at, at) {
			row = row.With(e.WorkRun())
		}
	}
	return row
}

// Settlements visits those of a trigger's due times from one time up to and including another.
func (v *Snapshot) Settlements(trigger string, from, to eventlog.Time) iter.Seq2[eventlog.Time, *work.Settlement] {
	return func(yield func(eventlog.Time, *work.Settlement) bool) {
		for key, stored := range scan(v.rows, prefixSettlement+work.DueID(trigger, from), after(prefixSettlement+work.DueID(trigger, to))) {
			_, at := work.DueTime(string(key[len(prefixSettlement):]))
			if !yield(at, decodeSettlement(stored)) {
				return
			}
		}
	}
}

// Restored is when the state was last restored from a backup. It may be 0 if that was before history begins.
func (v *Snapshot) Restored() eventlog.Time { return readHead(v.rows).Local.Restored }

func (v *Snapshot) storedWork(id string) work.Row {
	row := work.Row{ID: id}
	v.readDerived(prefixWork+id, &row.Runs)

	if trigger, _ := work.DueTime(id); trigger != "" {
		stored, err := v.rows.Get([]byte(prefixSettlement + id))
		check(err)
		row.Settlement = decodeSettlement(stored)
	}
	return row
}

// readDerived reads a row that the log does not state. It leaves the value unchanged if there is none.
func (v *Snapshot) readDerived(key string, value any) {
	encoded, err := v.rows.Get([]byte(key))
	check(err)

	if encoded != nil {
		check(decoding.Unmarshal(encoded, value))
	}
}

func decodeSettlement(stored []byte) (settlement *work.Settlement) {
	if stored != nil {
		_, encoded := splitStated(stored)
		check(decoding.Unmarshal(encoded, &settlement))
	}
	return settlement
}
