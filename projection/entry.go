package projection

import (
	"cmp"
	"encoding/binary"

	"github.com/belfryhq/belfry/eventlog"
)

// Entry is what an index row says of a job: all that filters and overviews read. Live and Counts of its Job are nil.
type Entry struct {
	Job
	Due      eventlog.Time // as in LiveJob
	Modified eventlog.Time // likewise, but only if the job has ended
	Waits    bool          // in a step
	Pinned   int           // see Job.Pinned
	Expired  bool          // see Job.Expired
	// DueTime is the time of the schedule for a scheduled or backfilled run, before a calendar moved it. Other jobs have 0.
	DueTime eventlog.Time
	// FailureGroup is the same for failed runs with the same Failure and the same place in the code. MessageHash is the same
	// for those with exactly the same message. Other jobs have 0.
	FailureGroup uint32
	MessageHash  uint32
	// FailedFor is the trigger whose work a failed successor was to do; else "".
	FailedFor string
	// Pool is that of the last claim. A job that is queued or was never claimed has the pool that it has chosen, or "" for that
	// of its function.
	Pool string
	// Executor has the last attempt, or has had it. It is "" before the first one.
	Executor string
	// Attempts counts the claims that were not handed back, and Claimed is the time of the last one. Both are 0 before the first.
	Attempts int
	Claimed  eventlog.Time
	// MayRerunCall is false unless the job is the rerun of a call, or one of a release whose reruns do not tell.
	MayRerunCall bool

	retries, irregular bool // see QueueClass
}

// pool is Entry.Pool.
func (job *Job) pool() string {
	if job.Status == Queued || job.Live.Run == nil {
		return job.Live.Pool
	}
	return cmp.Or(job.Live.Run.Pool, job.Live.Pool)
}

func (job *Job) executor() string {
	if job.Live.Run == nil {
		return ""
	}
	return job.Live.Run.Executor
}

func (job *Job) mayRerunCall() bool {
	return job.RetryOf != "" && (job.Caller != "" || job.Live.FirstCaller != "" || job.Live.Work == "")
}

// lastAttempt is Entry.Attempts and Entry.Claimed.
func (job *Job) lastAttempt() (attempts int, claimed eventlog.Time) {
	if job.FirstClaimed == 0 || job.Live.Run == nil {
		return 0, job.FirstClaimed
	}
	return job.Live.Run.Attempts(), job.Live.Run.Claimed
}

// Entry returns the job as an index has it, together with its Live.
func (job *Job) Entry() *Entry {
	group, message := job.failureHashes()
	attempts, claimed := job.lastAttempt()
	return &Entry{
		Job: *job, Due: job.Live.Due, Modified: job.End().Time, Waits: job.Waiting() != nil, Pinned: job.Pinned(), Expired: job.Expired(),
		DueTime: job.dueTime(), FailureGroup: group, MessageHash: message, FailedFor: job.failedFor(),
		Pool: job.pool(), Executor: job.executor(), retries: job.WaitsForRetry(), irregular: job.isIrregular(),
		Attempts: attempts, Claimed: claimed, MayRerunCall: job.mayRerunCall(),
	}
}

// encodeEntry writes the fields one after the other. Decoding them as CBOR would make a scan ten times slower.
func encodeEntry(job *Job) string {
	attempts, claimed := job.lastAttempt()

	var room [256]byte
	b := append(room[:0], byte(job.Status), byte(job.Kind), bits(job.Scheduled, job.Try, job.Repeated, job.NamedByKey, job.Waiting() != nil, job.Backfill, job.CatchUpAll, job.Expired()))
	for _, n := range [...]int64{
		int64(job.Created), int64(job.RunDateTime), int64(job.FirstClaimed), int64(job.Live.Due - job.RunDateTime), int64(job.Seq), int64(job.Fired),
		int64(job.Batch), int64(job.Revision), int64(job.Failure), int64(job.Took), int64(job.Pinned()), int64(job.dueTime()),
		int64(bits(job.WaitsForRetry(), job.isIrregular(), job.mayRerunCall(), job.Follows)), int64(attempts), int64(claimed - job.FirstClaimed),
	} {
		b = binary.AppendVarint(b, n)
	}
	if job.Status.Final() {
		b = binary.AppendVarint(b, int64(job.Live.Modified-job.RunSince()))
	}
	if job.Status == Completed {
		b = binary.AppendVarint(b, int64(bits(job.HandsOn)))
	}
	if job.Status == Failed {
		group, message := job.failureHashes()
		b = binary.AppendVarint(b, int64(group))
		b = binary.AppendVarint(b, int64(message))
	}
	for _, text := range job.texts() {
		b = append(binary.AppendVarint(b, int64(len(*text))), *text...)
	}
	for _, text := range [...]string{job.pool(), job.executor()} {
		b = append(binary.AppendVarint(b, int64(len(text))), text...)
	}
	b = append(b, job.failedFor()...)
	return string(b)
}

func (job *Job) texts() [9]*string {
	return [...]*string{&job.ID, &job.Target, &job.Name, &job.Runner, &job.Key, &job.Rule, &job.Caller, &job.Trigger, &job.RetryOf}
}

// decode is the inverse of encodeEntry.
func (e *Entry) decode(b []byte) {
	flags, all := b[2], string(b) // one copy for all texts
	e.Status, e.Kind = Status(b[0]), Kind(b[1])
	e.Scheduled, e.Try, e.Repeated, e.NamedByKey, e.Waits = bit(flags, 0), bit(flags, 1), bit(flags, 2), bit(flags, 3), bit(flags, 4)
	e.Backfill = bit(flags, 5)
	e.CatchUpAll = bit(flags, 6)
	e.Expired = bit(flags, 7)
	at := 3
	number := func() int64 {
		n, size := binary.Varint(b[at:])
		at += size
		return n
	}
	e.Created, e.RunDateTime, e.FirstClaimed = eventlog.Time(number()), eventlog.Time(number()), eventlog.Time(number())
	e.Due, e.Seq, e.Fired, e.Batch = e.RunDateTime+eventlog.Time(number()), uint64(number()), uint64(number()), uint64(number())
	e.Revision, e.Failure, e.Took, e.Pinned = uint32(number()), uint32(number()), uint32(number()), int(number())
	e.DueTime = eventlog.Time(number())
	flags = byte(number())
	e.retries = bit(flags, 0)
	e.irregular = bit(flags, 1)
	e.MayRerunCall = bit(flags, 2)
	e.Follows = bit(flags, 3)
	e.Attempts = int(number())
	e.Claimed = e.FirstClaimed + eventlog.Time(number())
	e.Modified = 0
	if e.Status.Final() {
		e.Modified = e.RunSince() + eventlog.Time(number())
	}
	e.HandsOn = false
	if e.Status == Completed {
		e.HandsOn = number() != 0
	}
	e.FailureGroup = 0
	e.MessageHash = 0
	if e.Status == Failed {
		e.FailureGroup = uint32(number())
		e.MessageHash = uint32(number())
	}
	nextText := func() string {
		size := int(number())
		at += size
		return all[at-size : at]
	}
	for _, text := range e.texts() {
		*text = nextText()
	}
	e.Pool = nextText()
	e.Executor = nextText()
	e.FailedFor = all[at:]
}

// bits packs at most eight flags into a byte, the first one lowest.
func bits(flags ...bool) (b byte) {
	for n, set := range flags {
		if set {
			b |= 1 << n
		}
	}
	return b
}

func bit(flags byte, n int) bool { return flags>>n&1 != 0 }
