package projection

import (
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
)

// Order is the order of a list.
type Order byte

// The orders. Jobs with the same time stand by their ids.
const (
	ItemsByCreation Order = 'c'
	RunsByStart     Order = 'r' // see Job.RunSince
	ItemsByDue      Order = 'd' // by RunDateTime; it has no scopes
)

// Place returns where a job stands in the order.
func (o Order) Place(job *Job) Cursor {
	switch o {
	case RunsByStart:
		return Cursor{job.RunSince(), job.ID}
	case ItemsByDue:
		return Cursor{job.RunDateTime, job.ID}
	case ItemsByCreation:
	}
	return Cursor{job.Created, job.ID}
}

// Scope selects the jobs that have one value in common. The zero Scope selects all.
type Scope struct {
	kind  rune
	value string
}

// OfTarget selects the items or runs of a function or an automation.
func OfTarget(id string) Scope { return Scope{'f', id} }

// OfRule selects the items or runs that a rule has made.
func OfRule(id string) Scope { return Scope{'r', id} }

// OfTrigger selects the runs of a trigger, and their failed successors: see Entry.FailedFor.
func OfTrigger(id string) Scope { return Scope{'t', id} }

// OfCaller selects the runs that the steps of a run have called.
func OfCaller(run string) Scope { return Scope{'c', run} }

// OfRetry selects the runs whose Job.Original is a run.
func OfRetry(run string) Scope { return Scope{'a', run} }

// OfManualStart selects the runs of a function or an automation that requests have started directly.
func OfManualStart(target string) Scope { return Scope{'m', target} }

// OfBatch selects the runs that one request has repeated: see BatchOf.
func OfBatch(batch uint64) Scope { return Scope{'b', strconv.FormatUint(batch, 36)} }

// listHeadBytes is the length of a listPrefix without the value of its scope.
const listHeadBytes = 5

// listPrefix begins the index rows of the jobs with one status. The time and the id of the order follow.
func listPrefix(order Order, scope Scope, status Status) string {
	return prefixList + string([]byte{byte(order), byte(scope.kind), byte(status)}) + scope.value + "\x00"
}

// indexRow is a row that follows from a job. Its key ends with the job's id.
type indexRow struct{ key, value string }

// indexOf lists the index rows of a job. Each row costs some microseconds at each change of the job's status.
func indexOf(job *Job) []indexRow {
	rows, entry := make([]indexRow, 0, 8), encodeEntry(job)
	list := func(order Order, scope Scope, applies bool) {
		if applies {
			rows = append(rows, indexRow{timeKey(listPrefix(order, scope, job.Status), order.Place(job).Time, job.ID), entry})
		}
	}
	item, run := job.Kind == KindItem, job.RunSince() != 0
	list(ItemsByCreation, Scope{}, item)
	list(ItemsByCreation, OfTarget(job.Target), item)
	list(ItemsByCreation, OfRule(job.Rule), item && job.Rule != "")
	list(ItemsByDue, Scope{}, item)
	list(RunsByStart, Scope{}, run)
	list(RunsByStart, OfTarget(job.Target), run)
	list(RunsByStart, OfRule(job.Rule), run && job.Rule != "")
	list(RunsByStart, OfTrigger(job.Trigger), job.Trigger != "")
	list(RunsByStart, OfTrigger(job.failedFor()), job.failedFor() != "")
	list(RunsByStart, OfCaller(job.Caller), job.Caller != "")
	list(RunsByStart, OfRetry(job.Original()), job.Original() != "")
	list(RunsByStart, OfManualStart(job.Target), job.Kind == KindCall && job.Caller == "" && job.RetryOf == "")
	list(RunsByStart, OfBatch(job.Batch), job.Batch != 0)
	for class, duration := range longRuns() {
		list(RunsByStart, ofLongRuns(class), run && job.End().Time-job.RunSince() > duration)
	}
	if job.Trigger != "" {
		rows = append(rows, indexRow{timeKey(firedPrefix(job.Trigger, job.outsideSchedule()), job.occurrence(), job.ID), entry})
	}
	if job.Key != "" {
		rows = append(rows, indexRow{prefixKey + job.Key + "\x00" + job.ID, entry})
	}
	if job.Status == Queued {
		rows = append(rows, dueOf(job).row())
	}
	if at := retryTime(job); at != 0 {
		rows = append(rows, indexRow{key: timeKey(prefixRetry, at, job.ID)})
	}
	rows = appendOpenRow(rows, job)
	rows = appendFileUseRows(rows, job)
	rows = appendLineageRows(rows, job)
	return appendAttentionRow(rows, job, entry)
}

// retryTime is the earlier of the last event and the due time of a job that waits for a further attempt; else 0.
func retryTime(job *Job) eventlog.Time {
	if job.Status != Queued || job.FirstClaimed == 0 || job.WaitsWithoutEnd() {
		return 0
	}
	return min(job.Live.Modified, job.Live.Due)
}

// RetriesAfter lists the jobs that wait for a further attempt, and whose last event and due time are both after a time.
func (s *State) RetriesAfter(at eventlog.Time) []*Job {
	var stored []string
	for key := range scan(s.backing.rows, timeKey(prefixRetry, at+1, ""), after(prefixRetry)) {
		stored = append(stored, parseTimeKey(key[len(prefixRetry):]).ID)
	}
	return s.jobsAmong(stored, func(job *Job) bool { return retryTime(job) > at })
}
