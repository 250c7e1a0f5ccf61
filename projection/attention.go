package projection

import (
	"iter"

	"github.com/belfryhq/belfry/eventlog"
)

// Expired says that Belfry has canceled the job for missing its start_within, and that it has no rerun. Live must be set.
func (job *Job) Expired() bool {
	l := job.Live
	return job.Status == Canceled && l.CancelReason == eventlog.ReasonExpired && l.ModifiedBy == eventlog.System && !job.Repeated
}

// appendAttentionRow adds the index row of a job that has expired, or waits for an approver or the end of its own snooze.
func appendAttentionRow(rows []indexRow, job *Job, entry string) []indexRow {
	l := job.Live

	switch {
	case job.Expired():
		return append(rows, indexRow{timeKey(expiredPrefix(job.Target), l.Modified, job.ID), entry})
	case job.Waiting() != nil && len(job.Waiting().By) > 0:
		return append(rows, approvalRow(job))
	case job.Status == Queued && l.Run != nil && l.Run.Snoozes > 0 && l.Run.RetryAt != 0:
		// Each snooze moves the due time. The run has been late since its last progress.
		since := max(job.LateFrom(), job.Progress().Last)
		return append(rows, indexRow{timeKey(prefixSnoozed, since, job.ID), entry})
	}

	return rows
}

func expiredPrefix(target string) string { return prefixExpired + target + "\x00" }

// ExpiredSince visits the jobs of a function or an automation that missed their start_within and were not rerun, each with
// the time at which it expired. The earliest comes first. It reuses the entry.
func (v *Snapshot) ExpiredSince(target string, since eventlog.Time) iter.Seq2[eventlog.Time, *Entry] {
	return v.entriesBetween(expiredPrefix(target), since, Never)
}

// SnoozedBy visits the queued jobs whose last attempt has snoozed and that have made no progress after a time, each with the
// time of its last progress. The earliest comes first. It reuses the entry.
func (v *Snapshot) SnoozedBy(at eventlog.Time) iter.Seq2[eventlog.Time, *Entry] {
	return v.entriesBetween(prefixSnoozed, earliest, at)
}

// entriesBetween reads an index by time. Both bounds are inclusive.
func (v *Snapshot) entriesBetween(prefix string, from, to eventlog.Time) iter.Seq2[eventlog.Time, *Entry] {
	return func(yield func(eventlog.Time, *Entry) bool) {
		entry := new(Entry)
		for key, value := range scan(v.rows, timeKey(prefix, from, ""), timeKey(prefix, to+1, "")) {
			entry.decode(value)
			if !yield(parseTimeKey(key[len(prefix):]).Time, entry) {
				return
			}
		}
	}
}

// DueClass is what the index says about the possible reasons for which a due job waits.
type DueClass struct {
	Target  string
	Rule    string // whose pause would block the job
	Keyed   bool   // the queue of a key may block it
	Follows bool   // see Job.Follows
	Steps   bool   // it continues after a step
	Draft   bool   // it may need other packages than its function
	Pool    string // see Due.Pool
}

// DueBy visits the queued jobs that were due at a time, the earliest first. It yields their due times and ids.
func (v *Snapshot) DueBy(at eventlog.Time) iter.Seq2[Cursor, DueClass] {
	const (
		idAt      = len(prefixDue) + 2*numberBytes // see Due.key
		parsedMax = 1000                           // rows; those of a backlog are mostly equal, and parsing dominates a scan
	)

	return func(yield func(Cursor, DueClass) bool) {
		parsed := map[string]DueClass{}
		for key, value := range scan(v.rows, prefixDue, timeKey(prefixDue, at+1, "")) {
			class, known := parsed[string(value)]
			if !known {
				if len(parsed) == parsedMax {
					clear(parsed)
				}
				d := parseDue(key, value)
				class = DueClass{Target: d.Target, Rule: d.rule(), Pool: d.Pool(), Keyed: d.mayQueue, Follows: d.follows, Steps: d.NeedsSteps || d.StartsCalls, Draft: d.Draft}
				parsed[string(value)] = class
			}

			due := parseTimeKey(key[len(prefixDue):][:numberBytes]).Time
			if !yield(Cursor{due, string(key[idAt:])}, class) {
				return
			}
		}
	}
}
