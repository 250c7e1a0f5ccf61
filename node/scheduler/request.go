package scheduler

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Request is what one caller asks for. Its commands are decided in order, and each may
// fail by itself.
type Request struct {
	Commands []command.Command
	// View, if not nil, sees the state after the commands.
	View View
	// Once says that a request whose id is known is a repetition: nothing is decided, and
	// Answer.Repeated has the commits of the first time.
	Once bool
	// Known are commits that do not count as a repetition. They hold what an earlier part of this
	// request did, or another caller's request with the same id.
	Known []uint64
	// Election, if not 0, is the election of the leader that is asked. After a later one the request is refused, since the
	// leader between them may have rejected it.
	Election uint64
	// Until, if not zero, is the time after which no further part of the request begins: see Do. Then Answer.Results lacks the
	// last commands, and View has seen the state without them.
	Until time.Time
	// StopsAt, if not nil, sees each result with the state after it, as a View does. Once it returns true, no further command
	// is decided, and Answer.Results ends with that result.
	StopsAt func(*projection.State, Result) bool
}

// View looks at the state of one moment. It must copy what it keeps, and return soon.
type View func(*projection.State)

// Answer is the outcome of a request.
type Answer struct {
	Results []Result // one for each command
	// Repeated are the commits of an earlier request with the same id. If there are any, nothing
	// was done now.
	Repeated []uint64
	Open     OpenCommits
	// Known are the commits with the request's id so far. A request that continues this one takes them as Request.Known.
	Known   []uint64
	leader  projection.Leader // this process, when it made the answer
	stopped bool              // by Request.StopsAt
}

// Result is the outcome of one command.
type Result struct {
	Err error // why it was refused
	// Events follow from the command. A command that changes nothing has none.
	Events int
	First  *eventlog.Event // of them, without its Prev; read-only
	// Warning is that of command.KeyWarning.
	Warning string
}

// Stores says whether the request has stored something.
func (a *Answer) Stores() bool {
	return slices.ContainsFunc(a.Results, func(r Result) bool { return r.Events > 0 })
}

// requests decides what callers ask for, and makes the errors that they get.
type requests struct {
	cfg     *Config
	loop    *loop
	decider *decider
	barrier *barrier
}

// decide decides a part of a request in the loop.
func (q *requests) decide(r Request) (answer Answer, failed error) {
	d := q.decider
	if leader := d.state.Cluster().Leader; r.Election != 0 && r.Election != leader.Seq {
		return answer, api.Errorf(api.Unavailable, "", "node %s was elected since: try again; nothing was stored", leader.Node).DecidedBy(leader.Node)
	}
	if failed = q.checkLeader(); failed != nil {
		return answer, failed
	}
	answer.leader = d.state.Cluster().Leader
	if r.Once && len(r.Commands) > 0 {
		if answer.Repeated = unlessKnown(d.state.Request(r.Commands[0].RequestID()), r.Known); answer.Repeated != nil {
			answer.Open = OpenCommits{open: d.commits.open}
			return answer, nil
		}
	}
	own, noRoom := d.commits.nextPlace(), 0
	answer.Results = make([]Result, len(r.Commands))
	began := d.steps()
	for n, c := range r.Commands {
		if answer.stopped || d.steps()-began > turnStepsMax {
			answer.Results = answer.Results[:n]
			break
		}

		result := Result{Err: q.checkDisk(c)}
		if result.Err != nil {
			noRoom++
		} else {
			d.skipOverdueOf(c)
			d.fireBeforeManualRun(c)
			result = d.result(c)
		}
		if d.stale { // by a defect: nothing of this request will be stored
			return answer, result.Err
		}

		answer.Results[n] = result
		answer.stopped = q.stopsAt(r, result)
	}
	if r.Once && len(r.Commands) > 0 {
		answer.Known = d.state.Request(r.Commands[0].RequestID())
	}
	if r.View != nil {
		if failed = d.show(r.View); failed != nil && answer.Stores() && !d.isStale() {
			failed = api.Errorf(api.Timeout, "", "the request was carried out, but the result cannot be shown because of a defect of belfry: node %s has logged the details", q.cfg.Node)
		}
	}
	if noRoom > 0 && noRoom == len(answer.Results) {
		return answer, failed // the disk may be too full for the open commits
	}
	if c := d.commits.last(); c != nil {
		c.requests++
	}
	answer.Open = OpenCommits{d.commits.open, own}
	return answer, failed
}

// stopsAt asks Request.StopsAt. A defect in that function stops the request too.
func (q *requests) stopsAt(r Request, result Result) (stops bool) {
	if r.StopsAt == nil {
		return false
	}

	defect := q.decider.show(func(st *projection.State) { stops = r.StopsAt(st, result) })
	return stops || defect != nil
}

// unlessKnown returns the commits if some of them are not known, else nil.
func unlessKnown(commits, known []uint64) []uint64 {
	if slices.ContainsFunc(commits, func(seq uint64) bool { return !slices.Contains(known, seq) }) {
		return commits
	}
	return nil
}

// SetDiskFull tells the scheduler that the disk has no room. Why is the error that callers get; ""
// means that there is room again. While the disk is full, the scheduler accepts only commands that
// cancel, pause or delete, and starts nothing that is due. Runs that have started go on, and their
// results are stored. It is safe for concurrent use.
func (s *Scheduler) SetDiskFull(why string) { s.turns.between(func() { s.decider.diskFull = why }) }

// checkDisk refuses a command that this node would store while the disk is full.
func (q *requests) checkDisk(c command.Command) error {
	if q.decider.diskFull == "" {
		return nil
	}
	switch c := c.(type) {
	case command.CancelJob, command.PauseTrigger, command.PauseRule, command.Delete:
		return nil // they need little, and less is stored afterwards
	case command.LimitHistory, command.EraseHistory:
		return nil // they make room
	case command.DeleteToken, command.SetRole, command.DeleteSecret, command.UnlinkIdentity:
		return nil // operators must be able to lock others out
	case command.Login:
		if c.OfSuperuser(q.decider.state) {
			return nil // and to get in
		}
	}
	if events, err := q.decider.runCommand(c); err != nil || len(events) == 0 {
		return nil // it stores nothing, so decide may answer it as always
	}
	return api.Errorf(api.Unavailable, "", "%v; nothing was stored", q.errDiskFull())
}

// errDiskFull is an error because api.Errorf shortens strings, which would cut off the remedy.
func (q *requests) errDiskFull() error { return errors.New(q.decider.diskFull) }

// checkLeader returns errNotLeader if this node does not decide. The caller holds the lock.
func (q *requests) checkLeader() error {
	if q.decider.decides() {
		return nil
	}
	return q.errNotLeader()
}

// errNotLeader names the leader, which takes the request. While there is none, it names this node: ask again.
func (q *requests) errNotLeader() error {
	return api.Errorf(api.Unavailable, "", "node %s does not lead the cluster now: try again; nothing was stored", q.cfg.Node).
		DecidedBy(cmp.Or(q.decider.state.Cluster().Leader.Node, q.cfg.Node))
}

// confirm makes sure that no other node was elected before this one made an answer that stores nothing. An answer that
// stores something needs no confirmation, since the log refuses the commits of a former leader.
func (q *requests) confirm(ctx context.Context, leader projection.Leader) error {
	if err := q.barrier.catchUp(ctx); err != nil {
		return api.Errorf(api.Unavailable, "", "the log does not answer: try again; nothing was stored")
	}
	q.decider.mu.RLock()
	defer q.decider.mu.RUnlock()
	if q.decider.state.Cluster().Leader != leader {
		return q.errNotLeader()
	}
	return nil
}

// waitStored waits for the commits on which an answer depends.
func (q *requests) waitStored(ctx context.Context, open OpenCommits) error {
	if err := open.wait(ctx, q.loop); err != nil {
		return q.apiError(err)
	}
	return nil
}

// apiError is the answer to a request that the loop did not finish, or whose commits are not stored. A node that forwarded
// the request tries again if the error names another node.
func (q *requests) apiError(err error) error {
	next := func(node string) string {
		if q.cfg.Alone {
			return ""
		}
		return node
	}
	switch {
	case errors.Is(err, errOverloaded):
		return api.Errorf(api.Unavailable, "", "the node is overloaded or its log does not answer: try again; nothing was stored")
	case errors.Is(err, errStopping):
		return api.Errorf(api.Unavailable, "", "the node is stopping: try again; nothing was stored").DecidedBy(next(q.cfg.Node))
	case errors.Is(err, errNotStored):
		return api.Errorf(api.Unavailable, "", "the node reads its log again, as another one decides now or after a defect: try again; nothing was stored").DecidedBy(next(q.decider.leader().Node))
	default:
		return errUnknown()
	}
}

// errUnknown is the answer to a request that may have been stored.
func errUnknown() *api.Error {
	return api.Errorf(api.Timeout, "", "the log did not acknowledge in time, the outcome is unknown: repeat the request with the same id")
}
