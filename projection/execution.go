package projection

import (
	"encoding/json/jsontext"
	"math"

	"github.com/belfryhq/belfry/eventlog"
)

// Execution is a job's run, with its attempts.
type Execution struct {
	Attempt     int    `json:"attempt" cbor:"1,keyasint"`            // the number of the last claim: see Attempts
	Failures    int    `json:"failures" cbor:"2,keyasint,omitempty"` // attempts whose code failed
	Losses      int    `json:"losses" cbor:"3,keyasint,omitempty"`   // attempts whose executor was lost
	Snoozes     int    `json:"snoozes" cbor:"15,keyasint,omitempty"` // in a row
	Executor    string `json:"executor" cbor:"4,keyasint,omitempty"`
	Incarnation string `json:"incarnation" cbor:"5,keyasint,omitempty"` // the executor's
	Pool        string `json:"pool" cbor:"6,keyasint,omitempty"`
	ClaimSeq    uint64 `json:"claim_seq" cbor:"7,keyasint,omitempty"` // of the last claim
	// Version, Timeout and KillAfter are those of the function or the automation at the last claim.
	Version   int               `json:"version" cbor:"17,keyasint,omitempty"`
	Timeout   eventlog.Duration `json:"timeout" cbor:"18,keyasint,omitempty"`
	KillAfter eventlog.Duration `json:"kill_after,omitzero" cbor:"44,keyasint,omitempty"`
	// Open says that the last attempt has not ended.
	Open     bool          `json:"open" cbor:"8,keyasint,omitempty"`
	Claimed  eventlog.Time `json:"claimed" cbor:"9,keyasint,omitempty"`
	RetryAt  eventlog.Time `json:"retry_at" cbor:"10,keyasint,omitempty"`
	Expires  eventlog.Time `json:"expires" cbor:"16,keyasint,omitempty"`  // see Job.Expires
	Lateness *float64      `json:"lateness" cbor:"11,keyasint,omitempty"` // milliseconds, of the first attempt that began

	// PlannedLosses counts those of the Losses whose executor was told to stop.
	PlannedLosses int `json:"planned_losses" cbor:"42,keyasint,omitempty"`
	// WorkerLosses counts those in which only a shared worker died. LostAmong is how many runs the last such worker had.
	WorkerLosses int `json:"worker_losses,omitzero" cbor:"90,keyasint,omitempty"`
	LostAmong    int `json:"lost_among,omitzero" cbor:"91,keyasint,omitempty"`
	// RunsPerWorker is Job.RunsPerWorker at the last claim.
	RunsPerWorker int `json:"runs_per_worker,omitzero" cbor:"92,keyasint,omitempty"`
	// UnstartedClaims counts the claims that were handed back before their code began.
	UnstartedClaims int        `json:"unstarted_claims" cbor:"40,keyasint,omitempty"`
	Undo            *ClaimUndo `json:"undo" cbor:"41,keyasint,omitempty"` // of the open claim

	// Declined is the last decline since an attempt has ended or the item has changed. Its value never changes.
	Declined *eventlog.Declined `json:"declined,omitzero" cbor:"93,keyasint,omitempty"`

	// FormerUser is the current_user of a run that had begun before its hand-over. Its value never changes.
	FormerUser *eventlog.FormerUser `json:"former_user,omitzero" cbor:"43,keyasint,omitempty"`

	// DoubtfulError is the type of the last error after which the code may have had its effect: see work.DoubtOf. It stays
	// through further attempts, until the main thread has finished a step.
	DoubtfulError string `json:"doubtful_error,omitzero" cbor:"81,keyasint,omitempty"`
	// DoubtfulStepError is the DoubtfulError with which a step has failed for good. Later steps do not clear it.
	DoubtfulStepError string `json:"doubtful_step_error,omitzero" cbor:"82,keyasint,omitempty"`

	// Of the last attempt that ended.
	Ended  eventlog.Ended  `json:"ended" cbor:"12,keyasint,omitempty"`
	Error  *eventlog.Error `json:"error" cbor:"13,keyasint,omitempty"`
	Result jsontext.Value  `json:"result" cbor:"14,keyasint,omitempty"`
	Masks  eventlog.Masks  `json:"masks,omitzero" cbor:"70,keyasint,omitempty"` // of Result
}

func (job *Job) claimed(e *eventlog.Event, d *eventlog.Claimed, seq uint64) {
	expires := job.Expires()
	job.saveAttempt()

	if job.Status = Processing; !job.HasSteps() {
		job.Took = 0
	}
	if job.FirstClaimed == 0 {
		job.FirstClaimed = e.Time
	}
	r := job.run()
	r.Expires = expires
	r.Attempt, r.Open, r.Claimed, r.ClaimSeq = d.Attempt, true, e.Time, seq
	r.Executor, r.Incarnation, r.Pool = d.Executor, d.Incarnation, d.Pool
	r.RetryAt = 0
	job.Live.Successor = ""
}

func (job *Job) interrupted(e *eventlog.Event, d *eventlog.Interrupted) {
	if d.Declined != nil {
		job.run().Declined = d.Declined
	}

	if d.Unstarted {
		job.undoClaim()
		return
	}

	job.Status = Queued
	job.Live.Due = max(e.Time, job.Live.Due) // the clock may have gone back
	r := job.run()
	r.Open = false
	r.Undo = nil

	lost := d.Reason == eventlog.InterruptionLost
	if lost {
		r.Losses++
		r.DoubtfulError = errorExecutorLost
		r.Expires = 0
	}
	if d.Planned {
		r.PlannedLosses++
	}
	if d.SharedBy != 0 {
		r.WorkerLosses++
		r.LostAmong = d.SharedBy
	}
	if r.Lateness == nil && (lost || job.Progress().Last >= r.Claimed) { // an attempt that has stored a step had begun
		r.Lateness = new(job.ClaimLateness())
	}
}

func (job *Job) ended(ended eventlog.Ended, failure *eventlog.Error) {
	r := job.run()
	r.Open, r.Ended, r.Error, r.RetryAt, r.Expires = false, ended, failure, 0, 0
	r.Undo = nil
	r.Declined = nil
	r.noteError(failure)
	if ended.Started != 0 && ended.Finished != 0 {
		job.Took = uint32(min(eventlog.Time(job.Took)+max(ended.Finished-ended.Started, 1), math.MaxUint32))
	}
	if r.Lateness == nil && (ended.Started != 0 || ended.LatenessMS != 0) {
		r.Lateness = new(ended.LatenessMS) // a pointer into ended would keep its output in memory
	}
}

// ClaimLateness is how many milliseconds after its time the job was last claimed. It stands for the
// start of an attempt whose executor did not report one.
func (job *Job) ClaimLateness() float64 { return float64(job.Live.Run.Claimed - job.LateFrom()) }

// LateFrom is the time from which the job's lateness counts. The run of a backfill is not late for its past occurrence.
func (job *Job) LateFrom() eventlog.Time {
	if job.Backfill {
		return job.Created
	}
	return job.RunDateTime
}

// run is the job's execution. The first claim creates it; another event does so only in a
// damaged log, which Audit reports.
func (job *Job) run() *Execution {
	if job.Live.Run == nil {
		job.Live.Run = new(Execution)
	}
	return job.Live.Run
}
