package check

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// The statuses of items and runs.
const (
	queued     = "Queued"
	processing = "Processing"
	completed  = "Completed"
	failed     = "Failed"
	canceled   = "Canceled"
)

// Job is an item or a run, with its attempts.
type Job struct {
	Kind    string // item, run
	ID      string
	Due     time.Time
	Status  string
	Claims  []Claim
	Ends    int       // terminal events
	Started time.Time // when the first attempt began that has ended, by its executor

	partition   int
	born, ends  uint64    // the sequences of its creation and its end; ends is 0 while it is open
	changed     uint64    // the sequence of its last event
	stated      uint64    // the sequence of its creation or its last restatement
	target, run string    // the function or automation, and the id of its run after the first claim
	runner      string    // the user it runs as
	keptUser    string    // the departed user that its code sees, or ""
	scheduledBy string    // the run whose code has scheduled it
	firstRun    string    // the run whose work it continues as a successor
	keptItems   []string  // that the run before it had scheduled or kept
	files       []string  // the ids of those that it has attached
	open        bool      // it has an open claim
	draft       bool      // it runs code of its own
	stopping    bool      // a rule has ruled out another attempt
	handsOn     bool      // it has completed with a successor
	unstarted   int       // claims that were undone
	interrupted int       // attempts in a row that ended without a result
	lostAmong   int       // how many runs its last lost worker had
	retry       time.Time // the earliest time of the next attempt
	first       time.Time // when its work was first due; zero if that is its own time
	priority    int
	origin      *origin   // nil without a key, and if no rule led to it
	progress    *progress // nil without steps, signals and a caller
	handover    *handover // nil unless it is a successor with a PartOf, or has one
}

// Claim is an attempt.
type Claim struct {
	Run, Executor, Incarnation string
	Attempt                    int
	At                         time.Time
	Seq                        uint64

	automation bool // the leader carries it out, so it writes no line
	unstarted  bool // it was handed back before its code began
	worked     bool // its code has stored a step or an item
	number     int  // of the attempt, as its code sees it
	node       string
	due        time.Time
	target     string
	version    int       // the version of the function at the claim
	gone       uint64    // the sequence of the function's deletion, if it was deleted at the claim
	written    int       // the number of lines in the functions' journal
	ended      bool      // the journal says that the function has ended
	end        time.Time // when the function ended, by the journal
	closed     time.Time // when the attempt ended, by the log
	closer     string    // the node of that event
}

func (l *Job) ended() bool {
	return l.Status == completed || l.Status == failed || l.Status == canceled
}

// runner returns the user as whom a new item or run will run.
func runner(e *Event) string {
	if u := e.Data.RunningUser; u != nil && *u != "" {
		return *u
	}
	return e.Actor
}

func (l *Job) place(seq uint64) place { return place{seq, l.ID, l.partition} }

// lastSeq is the sequence of the last claim, or of the creation.
func (l *Job) lastSeq() uint64 {
	if n := len(l.Claims); n > 0 {
		return l.Claims[n-1].Seq
	}
	return l.born
}

// jobs holds all items and runs, and judges their attempts.
type jobs struct {
	findings  *Findings
	functions *functions
	steps     *steps
	limits    *limits
	items     map[string]*Item
	runs      map[string]*Run // of triggers and calls

	successors map[string]string // of the users whose hand-over has begun
}

// get returns an item or a run by its id, or an item by the id of its run; nil if there is none.
func (j *jobs) get(id string) *Job {
	if i := j.items[id]; i != nil {
		return &i.Job
	}
	if r := j.runs[id]; r != nil {
		return &r.Job
	}
	if i := j.items["sci_"+strings.TrimPrefix(id, "run_")]; i != nil && strings.HasPrefix(id, "run_") {
		return &i.Job
	}
	return nil
}

// giver returns the job that may pass a signal on to another: the item that it replaces, or else the run that has scheduled it.
func (j *jobs) giver(to *Job, e *Event) *Job {
	if passed := e.Data.PassedOn; passed != nil && to.replaces(j.get(passed.Run), e) {
		return j.get(passed.Run)
	}
	return j.get(to.scheduledBy)
}

// replaces reports whether the commit of an event creates an item, and cancels the other one before its start.
func (l *Job) replaces(old *Job, e *Event) bool {
	return old != nil && l.Kind == "item" && l.born == e.Seq && old.Status == canceled && old.ends == e.Seq && len(old.Claims) == 0
}

// judgeAttempt judges the events that items and runs have in common.
func (j *jobs) judgeAttempt(l *Job, e *Event) {
	if l.ended() {
		j.findings.fail("R4", e.place(), "%s of %s %s at %d, after it was %s", e.Type, l.Kind, l.ID, e.Seq, l.Status)
		if e.verb == "claimed" { // its line in the journal needs the claim
			l.Claims = append(l.Claims, j.newClaim(l, e))
		}
		return
	}
	switch e.verb {
	case "claimed":
		j.judgeClaim(l, e)
		j.steps.judgeClaim(l, e)
		j.judgeCopyEnded(l, e)
		l.Status = processing
	case "step_ended":
		l.noteWork()
		j.steps.ended(l, e)
	case "schedule_answered":
		j.judgeAnswered(l, e)
	case "calls_staged":
		j.judgeAnswered(l, e)
		j.steps.stage(l, e)
	case "work_copied":
		j.judgeCopied(l, e)
	case "file_attached":
		j.judgeAnswered(l, e)
		j.judgeFile(l, e)
	case "signaled":
		j.steps.signaled(l, j.giver(l, e), e)
	case "handed_over":
		j.handedOver(l, e)
	case "cancel_requested":
		l.stopping = j.judgeStatus(l, e, processing)
	case "suspended":
		j.judgeEnd(l, e)
		j.judgeBackoff(l, e)
		j.steps.suspended(l, e)
		l.Status, l.retry = queued, time.Time{}
	case "interrupted", "retry_scheduled":
		j.undoClaim(l, e)
		j.judgeDecline(l, e)
		j.judgeEnd(l, e)
		j.judgeBackoff(l, e)
		j.judgeSeparation(l, e)
		l.Status, l.retry = queued, e.Data.RetryAt
		if e.verb == "retry_scheduled" {
			j.steps.retried = l
		}
	case "snoozed":
		j.judgeEnd(l, e)
		j.judgeBackoff(l, e)
		l.Status, l.retry = queued, e.Data.Until
	case "retry_advanced":
		j.judgeAdvance(l, e)
	case "completed", "failed":
		j.judgeEnd(l, e)
		j.judgeSuccessor(l, e)
		l.Status = completed
		if e.verb == "failed" {
			l.Status = failed
		}
		l.Ends, l.ends = l.Ends+1, e.Seq
	case "canceled":
		j.steps.judgeCancel(l, e)
		if l.Status == processing {
			j.judgeEnd(l, e)
		}
		l.Status = canceled
		l.Ends, l.ends = l.Ends+1, e.Seq
	default:
		j.findings.fail("R1", e.place(), "%s is no event of %ss (at %d)", e.Type, l.Kind, e.Seq)
	}
}

// judgeAdvance judges R1: only a run that waits for its next attempt can get an earlier one.
func (j *jobs) judgeAdvance(l *Job, e *Event) {
	if l.Status != queued || !l.begun() || l.made().wait != nil {
		j.findings.fail("R1", e.place(), "%s of %s %s at %d, while it waited for no retry", e.Type, l.Kind, l.ID, e.Seq)
	}
	l.retry = e.Data.RetryAt
}

// interruptedMax is how often a run may be interrupted within a minute. Each owner allows
// fewer, but a new owner counts from zero.
const interruptedMax = 100

// judgeBackoff judges R5: a run that executors hand back is not repeated without a pause.
func (j *jobs) judgeBackoff(l *Job, e *Event) {
	if l.interrupted++; e.verb != "interrupted" || e.Data.Recalled {
		l.interrupted = 0
	}
	first := len(l.Claims) - 1 - interruptedMax
	if l.interrupted > interruptedMax && first >= 0 && e.Time.Sub(l.Claims[first].At) < time.Minute {
		j.findings.fail("R5", e.place(), "%s %s was interrupted %d times within a minute, the last time at %d", l.Kind, l.ID, interruptedMax+1, e.Seq)
		l.interrupted = 0 // report it once for each hundred
	}
}

// judgeSeparation judges R5: the losses of shared workers count for no run, so they must come to an end.
func (j *jobs) judgeSeparation(l *Job, e *Event) {
	among := e.Data.SharedBy
	if among == 0 {
		return
	}

	if among < 2 || l.lostAmong != 0 && among > (l.lostAmong+9)/10 {
		j.findings.fail("R5", e.place(), "%s %s has lost a worker with %d runs at %d, after one with %d", l.Kind, l.ID, among, e.Seq, l.lostAmong)
	}
	l.lostAmong = among
}

// judgeStatus judges R1: an event is allowed in the current status.
func (j *jobs) judgeStatus(l *Job, e *Event, status string) bool {
	if l.Status == status {
		return true
	}
	j.findings.fail("R1", e.place(), "%s of %s %s at %d, while it was %s", e.Type, l.Kind, l.ID, e.Seq, l.Status)
	return false
}

func (j *jobs) newClaim(l *Job, e *Event) Claim {
	c := Claim{
		Run: e.Data.Run, Executor: e.Data.Executor, Incarnation: e.Data.Incarnation,
		Attempt: e.Data.Attempt, At: e.Time, Seq: e.Seq, node: e.node, target: l.target, due: l.Due,
		number: e.Data.Attempt - l.unstarted,
	}
	if l.lasts() {
		c.due = time.Time{} // its waits say when it goes on, also if the clock was set back before its first time
	}
	if f := j.functions.byID[c.target]; f != nil {
		c.version, c.gone, c.automation = f.version, f.gone, f.automation
	}
	if l.draft {
		c.version = draftVersion
	}
	return c
}

// judgeClaim judges a claim: one is open at a time (C1), not before the due time (C3), by the
// current revision (C6), and with the next number (R3).
func (j *jobs) judgeClaim(l *Job, e *Event) {
	c := j.newClaim(l, e)
	switch {
	case l.open:
		j.findings.fail("C1", e.place(), "%s %s is claimed at %d while the claim of %d is open", l.Kind, l.ID, e.Seq, l.lastSeq())
	case c.Attempt > 0 && c.Attempt <= len(l.Claims):
		j.findings.fail("C1", e.place(), "attempt %d of %s %s is claimed at %d a second time", c.Attempt, l.Kind, l.ID, e.Seq)
	case c.Attempt != len(l.Claims)+1:
		j.findings.fail("R3", e.place(), "%s %s has attempt %d after %d", l.Kind, l.ID, c.Attempt, len(l.Claims))
	case e.Data.UnstartedClaims != l.unstarted:
		j.findings.fail("R3", e.place(), "the claim of %s %s at %d counts %d unstarted claims, the log has %d", l.Kind, l.ID, e.Seq, e.Data.UnstartedClaims, l.unstarted)
	}
	switch at := e.Data.ScheduledFor; {
	case l.Kind == "item" && !at.IsZero() && !at.Equal(l.Due):
		j.findings.fail("C6", e.place(), "%s %s is claimed at %d as due at %s, by its current revision it is due at %s", l.Kind, l.ID, e.Seq, timeText(at), timeText(l.Due))
	case c.At.Before(c.due):
		j.findings.fail("C3", e.place(), "%s %s, due at %s, is claimed at %s", l.Kind, l.ID, timeText(l.Due), timeText(c.At))
	case c.At.Before(l.retry):
		j.findings.fail("C3", e.place(), "%s %s, to be tried again at %s, is claimed at %s", l.Kind, l.ID, timeText(l.retry), timeText(c.At))
	}
	if l.stopping {
		j.findings.fail("M2", e.place(), "%s %s is claimed at %d, after a rule has ruled out another attempt", l.Kind, l.ID, e.Seq)
	}
	if c.Executor == "" {
		j.findings.fail("R2", e.place(), "the claim of %s %s at %d names no executor", l.Kind, l.ID, e.Seq)
	}
	if n := len(l.Claims); n > 0 && l.Claims[n-1].Run != c.Run {
		j.findings.fail("R3", e.place(), "attempt %d of %s %s at %d is of run %s, the one before was of %s", c.Attempt, l.Kind, l.ID, e.Seq, c.Run, l.run)
	}
	l.Claims, l.open, l.run = append(l.Claims, c), true, c.Run
}

// judgeEnd judges R2: the end of an attempt names the open attempt, its executor and, if the
// event has it, the incarnation.
func (j *jobs) judgeEnd(l *Job, e *Event) {
	if !j.judgeStatus(l, e, processing) || !l.open {
		return
	}
	c := &l.Claims[len(l.Claims)-1]
	switch d := &e.Data; {
	case d.Attempt != c.Attempt || d.Executor != c.Executor || d.Run != c.Run:
		j.findings.fail("R2", e.place(), "%s of %s %s at %d is of attempt %d of %s on %s, open is %d of %s on %s",
			e.Type, l.Kind, l.ID, e.Seq, d.Attempt, d.Run, d.Executor, c.Attempt, c.Run, c.Executor)
	case d.Incarnation != "" && d.Incarnation != c.Incarnation:
		j.findings.fail("R2", e.place(), "%s of %s %s at %d is of incarnation %s of %s, open is an attempt of incarnation %s",
			e.Type, l.Kind, l.ID, e.Seq, d.Incarnation, c.Executor, c.Incarnation)
	case l.lasts() && d.FunctionVersion != 0 && e.verb != "suspended":
		j.steps.judgePinned(l, e, d.FunctionVersion)
		fallthrough
	default:
		j.functions.judgeVersion(l, c, e)
	}
	if l.Started.IsZero() {
		l.Started = e.Data.Started
	}
	c.closed, c.closer = e.Time, e.node
	l.open = false
}

// jobs iterates over all items and runs, in the order of their ids.
func (j *jobs) all(yield func(id string, l *Job) bool) {
	for _, id := range slices.Sorted(maps.Keys(j.items)) {
		if !yield(id, &j.items[id].Job) {
			return
		}
	}
	for _, id := range slices.Sorted(maps.Keys(j.runs)) {
		if !yield(id, &j.runs[id].Job) {
			return
		}
	}
}

// AllEnded judges R8: every item and run has ended.
func (v *Verdict) AllEnded() {
	for id, l := range v.jobs.all {
		if l.Ends != 1 {
			v.fail("R8", l.place(v.stream.end()), "%s %s is %s with %d ends", l.Kind, id, l.Status, l.Ends)
		}
	}
}
