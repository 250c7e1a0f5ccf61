package scheduler

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Read lets view see the state, and returns when everything that it saw is stored. View sees all
// that was acknowledged before the call, unless a leader of the stream was just cut off and
// does not know it yet: see StrongRead. View may be called several times; the last call counts.
func (s *Scheduler) Read(ctx context.Context, view View) error {
	return s.read(ctx, view, func(OpenCommits) bool { return true })
}

// CommitsOf reads which commits have the id of a request. Unlike Read, it waits for the open commits only if it
// finds one of them, since the loss of others would not change the result.
func (s *Scheduler) CommitsOf(ctx context.Context, requestID string) (commits []uint64, err error) {
	see := func(state *projection.State) { commits = state.Request(requestID) }
	err = s.read(ctx, see, func(open OpenCommits) bool { return open.hasAny(commits) })
	return commits, err
}

// read is Read. After view, dependsOn says whether the loss of the open commits could change what it saw.
func (s *Scheduler) read(ctx context.Context, view View, dependsOn func(OpenCommits) bool) error {
	if err := s.barrier.catchUp(ctx); err != nil {
		return s.requests.errNoRead()
	}
	for {
		_, kept := s.Election()
		open, failed := s.decider.look(func(state *projection.State) {
			if err := s.decider.store.Err(); err != nil { // the state may have half of a commit
				panic(&projection.StoreError{Err: err})
			}
			view(state)
		})
		if api.Is(failed, api.Unavailable) && s.loop.wait(ctx, kept.Done()) == nil {
			continue // the store has failed, and the node has read its log again
		}
		if failed != nil || !dependsOn(open) {
			return failed
		}
		err := open.wait(ctx, s.loop)
		if err == nil {
			return nil
		}
		if !neverStored(err) {
			return s.requests.errNoRead()
		}
	}
}

// Look lets view see the state as this node has it, which may be out of date. It works even while
// the log does not answer.
func (s *Scheduler) Look(view View) error {
	_, failed := s.decider.look(view)
	return failed
}

// WaitSeq returns when the commit at seq is stored, and in the state of this node. It fails if ctx or the scheduler ends first.
func (s *Scheduler) WaitSeq(ctx context.Context, seq uint64) error {
	return s.loop.wait(ctx, s.barrier.reached(seq))
}

// errNoRead is the error of a read that may not be current. A read changes nothing, so the code is
// unavailable, never timeout.
func (q *requests) errNoRead() error {
	q.decider.mu.RLock()
	defer q.decider.mu.RUnlock()
	if q.decider.stats.rebuilding.Load() {
		return errNoStore()
	}
	if q.decider.diskFull != "" {
		return api.Errorf(api.Unavailable, "", "the log does not answer: %v", q.errDiskFull())
	}
	return api.Errorf(api.Unavailable, "", "the log does not answer: try again")
}

// StrongRead makes the Reads that follow linearizable without conditions: they see everything that
// was stored before the call. It waits for a commit of this node that was sent after the call. Only
// a leader that a majority follows can acknowledge it, and everything that was acknowledged before
// comes before it. It costs an append, which all strong reads of a moment share. On a single node
// it costs nothing.
//
// The error is always unavailable, as a read has no outcome. If another node decides, the error names it as the Owner.
func (s *Scheduler) StrongRead(ctx context.Context) error {
	if s.cfg.Alone {
		return nil
	}
	var open OpenCommits
	var failed error
	if err := s.loop.run(ctx, func() { open, failed = s.requests.unsentCommit() }); err != nil {
		return s.requests.errNoRead()
	}
	if failed == nil {
		failed = s.requests.waitStored(ctx, open)
	}
	if failed != nil && !api.Is(failed, api.Unavailable) {
		return s.requests.errNoRead()
	}
	return failed
}

// unsentCommit lets a request wait for a commit that is not sent yet.
func (q *requests) unsentCommit() (OpenCommits, error) {
	if err := q.checkLeader(); err != nil {
		return OpenCommits{}, err
	}
	c, err := q.decider.unsentCommit()
	if err != nil {
		return OpenCommits{}, err
	}
	c.requests++
	return OpenCommits{open: []*commit{c}}, nil
}

// unsentCommit finds a commit that is not sent yet, or begins one with a marker.
func (d *decider) unsentCommit() (*commit, error) {
	if last := d.commits.last(); last == nil || last == d.commits.sending {
		marker := command.Mark(d.system(), d.state)
		if err := d.gather([]eventlog.Event{marker}); err != nil {
			return nil, err
		}
	}
	return d.commits.last(), nil
}
