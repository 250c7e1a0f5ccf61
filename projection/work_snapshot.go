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
	run := e.RunID()
	row := work.Row{ID: run}
	switch {
	case e.DueTime != 0:
		row = v.storedWork(work.DueID(e.Trigger, e.DueTime))
	case e.RetryOf != "" || e.Caller != "" || e.Scheduled: // it may have an Original
		row = v.inheritedWork(e, run)
	case e.Repeated:
		row = v.storedWork(run)
	}

	if row.Run(run).ID == "" {
		return row.With(e.WorkRun())
	}
	return row
}

// inheritedWork returns the row of a job that may have an Original. A run is in only one row. Most reruns are in that of
// their original, so a mass rerun needs no ids of work.
func (v *Snapshot) inheritedWork(e *Entry, run string) work.Row {
	if e.RetryOf != "" {
		if row := v.storedWork(e.RetryOf); row.Run(run).ID != "" {
			return row
		}
	}

	id := run
	if stored := v.workIDs.get(v.rows, e.ID); stored != nil {
		id = string((&cborReader{rest: stored}).bytes())
	}
	return v.storedWork(id)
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
	if encoded := v.works.get(v.rows, id); encoded != nil {
		row.Runs = readWorkRuns(&cborReader{rest: encoded})
	}

	if trigger, _ := work.DueTime(id); trigger != "" {
		row.Settlement = decodeSettlement(v.settlements.get(v.rows, id))
	}
	return row
}

// readWorkRuns takes a fifth of the time of reflection. The keys here repeat the tags of work.Run.
func readWorkRuns(r *cborReader) []work.Run {
	all := string(r.rest) // one copy for all texts
	text := func() string {
		size := len(r.bytes())
		end := len(all) - len(r.rest)
		return all[end-size : end]
	}

	runs := make([]work.Run, r.length())
	for n := range runs {
		run := &runs[n]
		for range r.length() {
			switch r.number() {
			case 1:
				run.ID = text()
			case 2:
				run.Status = work.Status(r.number())
			case 3:
				run.RetryOf = text()
			case 4:
				run.Backfill = r.flag()
			case 5:
				run.Try = r.flag()
			case 6:
				run.OtherUser = r.flag()
			case 7:
				run.Created = eventlog.Time(r.number())
			case 8:
				run.Began = eventlog.Time(r.number())
			case 9:
				run.Ended = eventlog.Time(r.number())
			case 10:
				run.Seq = uint64(r.number())
			case 11:
				run.Data = uint64(r.number())
			case 12:
				run.HandsOn = r.flag()
			default:
				r.skip()
			}
		}
	}
	return runs
}

func decodeSettlement(stored []byte) (settlement *work.Settlement) {
	if stored != nil {
		_, encoded := splitStated(stored)
		check(decoding.Unmarshal(encoded, &settlement))
	}
	return settlement
}
