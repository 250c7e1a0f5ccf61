package scheduler

import (
	"context"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// cancelRequest asks for the end of a running attempt.
type cancelRequest struct {
	by     command.By
	reason string
	since  time.Time // of the first request for this run
}

// successorCancelsMax bounds the queued successors that one turn cancels. A chord may have thousands of members.
const successorCancelsMax = 100

// CancelRun stops a run and its successors, and returns when their ends are stored. It returns illegal_transition if
// the work ended by itself before.
//
// If the log has other commits with the request's id than those in known, the request is a
// repetition: CancelRun does nothing, and returns the commits in Answer.Repeated.
func (s *Scheduler) CancelRun(ctx context.Context, known []uint64, by command.By, run, reason string) (Answer, error) {
	return s.cancelRun(ctx, by, run, reason, func(commits []uint64) []uint64 { return unlessKnown(commits, known) })
}

// CancelRuns is CancelRun for the runs of one request, side by side. The log tells which of them it has canceled.
func (s *Scheduler) CancelRuns(ctx context.Context, by command.By, runs []string, reason string) {
	var all sync.WaitGroup
	for _, run := range runs {
		all.Go(func() { _, _ = s.cancelRun(ctx, by, run, reason, func([]uint64) []uint64 { return nil }) })
	}
	all.Wait()
}

// cancelRun does nothing if repeated returns some of the commits that have the request's id.
func (s *Scheduler) cancelRun(ctx context.Context, by command.By, run, reason string, repeated func([]uint64) []uint64) (Answer, error) {
	d := s.decider
	hadSuccessors := false
	for first := true; ; first = false { // later rounds would find the commits of this very request
		var answer Answer
		var result Result
		var failed error
		var over <-chan struct{}
		if err := s.loop.run(ctx, func() {
			if failed = s.requests.checkLeader(); failed != nil {
				return
			}
			answer.leader = d.state.Cluster().Leader
			own := d.commits.nextPlace()
			job := d.state.JobOf(run)
			hasSuccessors := job != nil && len(d.state.OpenSuccessors(job)) > 0
			if first && !hasSuccessors { // a failover may have cut the first request short
				answer.Repeated = repeated(d.state.Request(by.Cause))
			}

			request := cancelRequest{by: by, reason: reason, since: time.Now()}
			switch {
			case answer.Repeated != nil:
			case hasSuccessors && job.Status.Final():
				hadSuccessors = true
				over, result = s.attempts.cancelSuccessors(request, job)
			case hadSuccessors && job != nil && d.state.Work(job).SuccessFor(run).ID == "": // all are canceled
			default:
				over, result = s.attempts.cancel(request, run)
			}
			if hasSuccessors && over == nil && result.Err == nil {
				over = closed()
			}

			if answer.Repeated == nil {
				answer.Results = []Result{result}
			}
			answer.Open = OpenCommits{d.commits.open, own}
		}); err != nil {
			failed = s.requests.apiError(err)
		}
		if failed == nil {
			failed = s.requests.waitStored(ctx, answer.Open)
		}
		if failed == nil && over == nil && first && !answer.Stores() { // a later round follows a stored end
			failed = s.requests.confirm(ctx, answer.leader)
		}
		if failed != nil && !first && api.OutcomeOf(failed) == api.NotStored { // but the end of the attempt is
			failed = errUnknown().DecidedBy(api.AsError(failed).Owner)
		}
		if failed != nil {
			return Answer{}, failed
		}
		if !first && api.Is(result.Err, api.UnknownUser) { // a refusal would say that nothing is stored
			return Answer{}, api.Errorf(api.Timeout, "", "the run was told to stop, and your user was deleted meanwhile: see run.get as another user")
		}
		if over == nil {
			return answer, result.Err
		}
		if err := s.loop.wait(ctx, over); err != nil {
			return Answer{}, api.Errorf(api.Timeout, "", "the run was told to stop and has not ended yet: see run.get")
		}
		// The attempt has ended: look how. If a retry or a successor waits, cancel that.
	}
}

// cancel ends a run that waits, or has its executor stop it: over is closed when that attempt
// has ended.
func (t *attempts) cancel(request cancelRequest, run string) (over <-chan struct{}, result Result) {
	job := t.decider.state.JobOf(run) // its item may not have begun
	switch {
	case run == "":
		return nil, Result{Err: api.Errorf(api.Invalid, "id", "id is missing: see run.list")}
	case job == nil || job.RunID() != run:
		return nil, Result{Err: api.Errorf(api.NotFound, "", "there is no run %q%s: see run.list", run, command.OrEnded(t.decider.state.History().First))}
	}
	a := t.open[run]
	if job.Status != projection.Processing || a == nil {
		events, err := t.decider.decide(command.CancelJob{By: request.by, ID: job.ID, Reason: request.reason})
		return nil, Result{Err: err, Events: events}
	}
	if t.decider.state.UserByRef(request.by.User, true) == nil {
		return nil, Result{Err: api.Errorf(api.UnknownUser, "", "there is no user %q", request.by.User)}
	}
	if err := request.by.Scope.CheckJob(t.decider.state, job); err != nil {
		return nil, Result{Err: err}
	}

	request.by.Scope = access.Scope{} // the end of the attempt is decided in this user's name, and is no request of the token
	t.stop(a, request)
	return a.over, Result{}
}

// cancelSuccessors is cancel for the open successors of a job that has ended. It may leave queued ones for another call,
// and then over is nil.
func (t *attempts) cancelSuccessors(request cancelRequest, job *projection.Job) (over <-chan struct{}, result Result) {
	state := t.decider.state
	if err := request.by.Scope.CheckJob(state, job); err != nil {
		return nil, Result{Err: err}
	}

	queued := 0
	for _, id := range state.OpenSuccessors(job) {
		stopped, one := t.cancel(request, eventlog.RunOfItem(id))
		result.Events += one.Events
		result.Err = one.Err

		if stopped != nil {
			over = stopped
		} else {
			queued++
		}
		if one.Err != nil || queued == successorCancelsMax {
			return nil, result
		}
	}
	return over, result
}

func closed() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}

// stop has the executor stop an open attempt.
func (t *attempts) stop(a *attempt, request cancelRequest) {
	if before := t.cancels[a.run]; before != nil {
		request.since = before.since
	}
	t.cancels[a.run] = &request
	if !a.sent.IsZero() {
		t.executors.cancel(a)
	}
}

// cancelOrphans cancels the runs whose caller has ended, with their successors, and then their own calls.
func (t *attempts) cancelOrphans() {
	for more := true; more; {
		more = false
		for _, id := range t.decider.state.Orphans() {
			request := cancelRequest{by: command.BySystem(t.decider.now()), reason: "the run that called it has ended", since: time.Now()}
			switch a := t.open[eventlog.RunOfItem(id)]; {
			case t.decider.overloaded():
				return
			case a == nil:
				events, _ := t.decider.decide(command.CancelCall{By: request.by, ID: id, Reason: request.reason}) // a defect is logged
				more = more || events > 0
			case t.cancels[a.run] == nil:
				t.stop(a, request)
			}
		}
	}
}
