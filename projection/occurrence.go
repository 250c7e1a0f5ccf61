package projection

import (
	"cmp"
	"iter"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// occurrence is the time of the schedule for which a trigger has fired the job, before a calendar moved it.
func (job *Job) occurrence() eventlog.Time { return cmp.Or(job.Live.FirstDue, job.RunDateTime) }

// outsideSchedule says that a user has started the run of a trigger for no occurrence.
func (job *Job) outsideSchedule() bool { return job.Live.Manual && !job.Backfill }

// firedPrefix begins the index rows of a trigger's runs. The occurrence and the id follow.
func firedPrefix(trigger string, outsideSchedule bool) string {
	return prefixFired + trigger + "\x00" + string(rune(bits(outsideSchedule)))
}

// OccurrenceRuns visits the runs that a trigger has fired for the occurrences from one time up to and including another.
// It yields each with its occurrence, as that was before a calendar moved it. It reuses the entry.
func (v *Snapshot) OccurrenceRuns(trigger string, from, to eventlog.Time) iter.Seq2[eventlog.Time, *Entry] {
	return scanFired(v.rows, firedPrefix(trigger, false), Cursor{Time: from}, to)
}

// ManualRuns is OccurrenceRuns for the runs outside the schedule.
func (v *Snapshot) ManualRuns(trigger string, from Cursor, to eventlog.Time) iter.Seq2[eventlog.Time, *Entry] {
	return scanFired(v.rows, firedPrefix(trigger, true), from, to)
}

func scanFired(rows Reader, prefix string, from Cursor, to eventlog.Time) iter.Seq2[eventlog.Time, *Entry] {
	return func(yield func(eventlog.Time, *Entry) bool) {
		if from.Time > to {
			return
		}

		entry := new(Entry)
		for key, value := range scan(rows, timeKey(prefix, from.Time, from.ID), timeKey(prefix, to+1, "")) {
			entry.decode(value)
			if !yield(parseTimeKey(key[len(prefix):]).Time, entry) {
				return
			}
		}
	}
}

// CoveringRun returns a run for one of some occurrences of a trigger that has completed or is open, or else "". Reruns
// count, and so do their reruns.
func (s *State) CoveringRun(trigger string, occurrences []eventlog.Time) string {
	var stored []string
	for _, at := range occurrences {
		for _, e := range scanFired(s.backing.rows, firedPrefix(trigger, false), Cursor{Time: at}, at) {
			stored = append(stored, e.ID)
		}
	}

	runs := s.jobsAmong(stored, func(job *Job) bool {
		return job.Trigger == trigger && !job.outsideSchedule() && slices.Contains(occurrences, job.occurrence())
	})
	for n := 0; n < len(runs); n++ {
		job := runs[n]
		if job.Status != Failed && job.Status != Canceled {
			return job.ID
		}
		if job.Repeated {
			runs = append(runs, s.directReruns(job.ID)...)
		}
	}
	return ""
}

// directReruns lists the runs whose RetryOf is a run.
func (s *State) directReruns(run string) []*Job {
	var stored []string
	for status := range Status(statuses) {
		prefix := listPrefix(RunsByStart, OfRetry(run), status)
		for key := range scan(s.backing.rows, prefix, after(prefix)) {
			stored = append(stored, parseTimeKey(key[len(prefix):]).ID)
		}
	}
	return s.jobsAmong(stored, func(job *Job) bool { return job.RetryOf == run })
}

// MayHavePruned says that runs for an occurrence of a trigger may have ended before history begins at the mark. t is nil
// for a deleted trigger.
func (m Mark) MayHavePruned(t *Trigger, occurrence eventlog.Time) bool {
	isYounger := t != nil && t.Born == 1 && t.CreatedDate > m.Time
	return m.Seq != 0 && occurrence <= m.Time && !isYounger
}
