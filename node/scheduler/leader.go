package scheduler

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// Lead has this node decide, until ctx ends. Call it while the members agree that this node leads them.
//
// Two nodes may lead for a moment. That does no harm: each append expects the last message that its node has folded, so
// the log refuses what the former leader decides after the election of the next one. A leader whose ctx has ended goes
// on until then, and pauses between its commits. Else a busy one would always append before the next leader does.
func (s *Scheduler) Lead(ctx context.Context) {
	s.turns.between(func() { s.decider.commits.yields = false })
	defer s.turns.between(func() { s.decider.commits.yields = true })
	for begun := time.Now(); ctx.Err() == nil; {
		if err := s.takeOver(ctx); err != nil {
			if time.Since(begun) > storeWarnAfter && ctx.Err() == nil {
				s.cfg.Logger.WarnContext(logging.Alarm(topicLead), "this node leads the cluster and cannot decide yet: trying again", "error", err)
			}
			clock.Sleep(ctx, followAgainAfter)
			continue
		}
		if _, kept := s.Election(); s.LeaderProcess() == s.cfg.Process { // else the next one is elected already
			select {
			case <-kept.Done():
			case <-ctx.Done():
			}
		}
		clock.Sleep(ctx, s.cfg.Housekeeping) // if this node leads no more, it learns so meanwhile
		begun = time.Now()
	}
}

// topicLead is what the log calls the start of a leader.
const topicLead = "lead"

// takeOver returns when this node decides: it has folded the log to its end, and its election is the next message.
func (s *Scheduler) takeOver(ctx context.Context) error {
	for last := s.decider.leader(); ; {
		if err := s.barrier.catchUp(ctx); err != nil {
			return err
		}
		switch now := s.decider.leader(); {
		case now.Process == s.cfg.Process:
			s.turns.between(func() { s.decider.leadership.handsOver = false }) // it was elected again
			return nil
		case now != last:
			return fmt.Errorf("node %s was elected at the same moment", now.Node)
		}
		switch err := s.committer.elect(ctx); {
		case !errors.Is(err, errTaken):
			return err
		case s.cfg.Alone:
			if err := s.follower.takeNext(ctx); err != nil {
				return err
			}
		}
	}
}

// elect stores the election of this node behind everything that it has folded.
func (w *committer) elect(ctx context.Context) error {
	m, events, err := w.election()
	if err != nil {
		return err
	}
	if err := w.store(ctx, m.Seq-1, m.ID, m.Body); err != nil {
		return err
	}
	w.feed(m.Seq, events, m.Body)
	return w.follower.take(ctx, m)
}

// election makes the message with which this node begins to decide.
func (w *committer) election() (m eventlog.Message, events []eventlog.Event, err error) {
	d := w.decider
	d.mu.RLock()
	defer d.mu.RUnlock()
	c := newCommit(d.ids.ULID(w.cfg.Clock()))
	events = command.Elected(d.system(), w.cfg.Node, d.state, eventlog.NodeElected{
		Process: w.cfg.Process, Stream: w.cfg.Stream, Version: w.cfg.Version,
	})
	for n := range events {
		e := &events[n]
		e.Source, e.ID = "/belfry/"+w.cfg.Node, eventID(c.id, n)
		encoded, err := eventlog.Encode(e)
		if err != nil {
			return m, nil, err
		}
		c.add(e, encoded, d.state.SeqOf(e))
	}
	return eventlog.Message{Seq: d.commits.folded + 1, Node: w.cfg.Node, ID: c.id, Body: c.body()}, events, nil
}

// HandOver ends deciding, and returns when everything that was decided is stored. So the next leader can begin at once.
// Without one, this node goes on after resume.
func (s *Scheduler) HandOver(ctx context.Context) (resume func(), err error) {
	var open OpenCommits
	s.turns.between(func() { s.decider.leadership.handsOver, open = true, OpenCommits{open: s.decider.commits.open} })
	return func() { s.turns.between(func() { s.decider.leadership.handsOver = false }) }, open.wait(ctx, s.loop)
}

// CheckLeader returns the error that Do would return because another node decides. Callers use it to save the work
// before Do.
func (s *Scheduler) CheckLeader() error {
	s.decider.mu.RLock()
	defer s.decider.mu.RUnlock()
	return s.requests.checkLeader()
}

// Leader is the name of the node that decides, as far as this one knows; "" if there never was one.
func (s *Scheduler) Leader() string { return s.decider.leader().Node }

// LeaderProcess is the process that decides, as far as this one knows; "" if there never was one.
func (s *Scheduler) LeaderProcess() string { return s.decider.leader().Process }

// Election returns the sequence of the last election that this node knows. The context ends when another process is elected,
// or this node has read the log again. A request that waits for the answer of the leader should then be sent again.
// Two elections never have the same sequence, also if they elect the same process.
func (s *Scheduler) Election() (seq uint64, kept context.Context) {
	s.decider.mu.RLock()
	defer s.decider.mu.RUnlock()
	return s.decider.state.Cluster().Leader.Seq, s.decider.leadership.kept
}

// leadership is what elections mean for this process. The decider's lock guards it.
type leadership struct {
	cfg       *Config
	kept      context.Context //nolint:containedctx // it is what ends: see Scheduler.Election
	end       context.CancelFunc
	elected   bool // whether this process ever was: then a later one of this node replaces it
	handsOver bool // see HandOver

	// leads says outside of the loop whether this process was elected.
	leads atomic.Bool
}

func newLeadership(cfg *Config) *leadership {
	l := &leadership{cfg: cfg}
	l.kept, l.end = context.WithCancel(context.Background())
	return l
}

// follow notes who was elected. The error is ErrFenced if that is a later process of this node.
func (l *leadership) follow(leader projection.Leader) error {
	l.end()
	l.kept, l.end = context.WithCancel(context.Background())
	l.handsOver = false
	leads := leader.Process == l.cfg.Process
	l.leads.Store(leads)
	switch {
	case !leads && l.elected && leader.Node == l.cfg.Node:
		return fmt.Errorf("%w (message %d)", ErrFenced, leader.Seq)
	case leads && !l.cfg.Alone:
		l.cfg.Logger.InfoContext(logging.State(topicLead), "this node leads the cluster from here on", "seq", leader.Seq)
	case !l.cfg.Alone && leader.Node != "":
		l.cfg.Logger.InfoContext(logging.State(topicLead), "another node leads the cluster from here on", "node", leader.Node, "seq", leader.Seq)
	}
	l.elected = l.elected || leads
	return nil
}
