package scheduler

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// Scheduler follows the event log, and decides while its node leads the cluster.
type Scheduler struct {
	cfg        *Config
	stats      *Stats
	ids        *idSource
	loop       *loop
	barrier    *barrier
	decider    *decider
	requests   *requests
	executors  *executors
	attempts   *attempts
	dispatcher *dispatcher
	saver      *saver
	follower   *follower
	committer  *committer
	turns      *turns
	inbound    *inbound
	stopped    sync.Once
}

// New makes a scheduler that does nothing yet.
func New(config Config) *Scheduler {
	config = config.WithDefaults()
	cfg, stats, ids, loop := &config, new(Stats), newIDSource(), newLoop()
	s := &Scheduler{cfg: cfg, stats: stats, ids: ids, loop: loop, barrier: &barrier{cfg: cfg, loop: loop}}
	s.decider = newDecider(cfg, stats, ids)
	s.requests = &requests{cfg: cfg, loop: loop, decider: s.decider, barrier: s.barrier}
	s.executors = &executors{cfg: cfg, decider: s.decider, byName: s.decider.executors, avoided: map[string]avoidance{}, absent: map[string]*executor{}}
	s.attempts = &attempts{
		cfg: cfg, stats: stats, loop: loop, decider: s.decider, executors: s.executors, do: s.Do,
		open: map[string]*attempt{}, cancels: map[string]*cancelRequest{}, publisher: runPublisher{bus: cfg.Bus},
	}
	s.dispatcher = &dispatcher{
		cfg: cfg, stats: stats, loop: loop, decider: s.decider, executors: s.executors, attempts: s.attempts,
		silences: &silences{cfg: cfg, loop: loop, byName: map[string]*silence{}},
		roster:   &roster{cfg: cfg, executors: s.executors, unsaved: make(chan savedRoster, 1)},
	}
	hashes := &hashes{cfg: cfg, loop: loop, decider: s.decider, comparisons: map[uint64]*comparison{}}
	s.saver = &saver{cfg: cfg, loop: loop, decider: s.decider, hashes: hashes}
	s.follower = &follower{
		cfg: cfg, stats: stats, loop: loop, decider: s.decider, attempts: s.attempts, dispatcher: s.dispatcher,
		barrier: s.barrier, saver: s.saver,
	}
	s.committer = &committer{cfg: cfg, stats: stats, loop: loop, decider: s.decider, follower: s.follower, sealed: make(chan sealed, 1)}
	s.turns = &turns{
		cfg: cfg, loop: loop, decider: s.decider, dispatcher: s.dispatcher,
		committer: s.committer, follower: s.follower, saver: s.saver, hashes: hashes,
		historian: &historian{cfg: cfg, stats: stats, loop: loop, decider: s.decider},
	}
	questions := &questions{
		cfg: cfg, loop: loop, decider: s.decider, executors: s.executors, attempts: s.attempts,
		do: s.Do, answering: make(chan struct{}, questionsMax), chunks: make(chan struct{}, chunksMax),
	}
	s.inbound = &inbound{
		cfg: cfg, loop: loop, leadership: s.decider.leadership,
		dispatcher: s.dispatcher, attempts: s.attempts, questions: questions, hashes: hashes,
	}
	return s
}

// Start reads the log, and begins to follow it. A single node also begins to decide; others do so by Lead. It returns
// when that is done. If the stream lacks what it once had, the error is eventlog.ErrDamaged.
func (s *Scheduler) Start(ctx context.Context) error {
	if err := s.follower.readLog(ctx); err != nil {
		return err
	}
	now := time.Now()
	s.stats.logAnswered.Store(now.UnixMilli()) // it was just read
	s.dispatcher.listen(now)
	s.dispatcher.roster.load(now)
	s.loop.storing.Go(s.dispatcher.roster.run)
	s.loop.storing.Go(s.committer.run)
	s.loop.life.Go(func(ctx context.Context) {
		s.turns.run(ctx)
		s.loop.storing.Stop() // only now, as the last turn stores what is open
	})
	if s.loop.life.Context().Err() != nil {
		s.loop.storing.Stop() // it failed before, so the loop never runs
	}
	watch := &streamWatch{cfg: s.cfg, stats: s.stats, loop: s.loop, decider: s.decider}
	s.loop.life.Go(watch.run)
	if !s.cfg.Alone {
		s.loop.life.Go(s.follower.run)
	}
	if err := s.inbound.subscribe(); err != nil || !s.cfg.Alone {
		return err
	}
	err := s.takeOver(ctx)
	return cmp.Or(s.Err(), err) // the first one says why the scheduler has ended
}

// Stop ends deciding, waits for what is being stored, saves the state, and returns when all
// goroutines have ended. It may be called twice.
func (s *Scheduler) Stop() {
	s.inbound.unsubscribe()
	s.loop.life.Stop()
	s.loop.storing.Stop() // it has ended already, unless Start failed
	s.stopped.Do(func() { s.saver.end(s.Err() == nil) })
}

// Fail ends this scheduler for good: another process decides as this node, or the log is damaged.
func (s *Scheduler) Fail(err error) { s.loop.fail(err) }

// Zone finds a time zone as Config.Zones does.
func (s *Scheduler) Zone(name string) *time.Location { return s.cfg.Zones(name) }

// Done is closed when the scheduler has ended, by Stop or by itself.
func (s *Scheduler) Done() <-chan struct{} { return s.loop.storing.Done() }

// Err is why the scheduler ended by itself; nil otherwise.
func (s *Scheduler) Err() error { return s.loop.err() }

// silentMax is how many intervals of Config.Housekeeping the event stream may leave unanswered
// before a member of a cluster reports it. The election of a new leader takes less.
const silentMax = 3

// Ready is nil if commands are accepted and stored; else it says what is wrong.
func (s *Scheduler) Ready() error {
	if err := s.Healthy(); err != nil {
		return err
	}
	if heard := time.UnixMilli(s.stats.logAnswered.Load()); !s.cfg.Alone && time.Since(heard) > silentMax*s.cfg.Housekeeping {
		return fmt.Errorf("no leader of the event stream with a majority of its servers has answered since %s", heard.UTC().Format(eventlog.TimeLayout))
	}
	if since := s.stats.UnknownSince(); !since.IsZero() {
		return fmt.Errorf("the outcome of an append has been unknown since %s", since.UTC().Format(eventlog.TimeLayout))
	}
	return nil
}

// Healthy is Ready without problems that pass by themselves, such as a log that does not
// answer just now. A node that is not healthy should not lead.
func (s *Scheduler) Healthy() error {
	if err := s.Err(); err != nil {
		return err
	}
	select {
	case <-s.Done():
		return ErrStopped
	default:
	}
	if s.stats.rebuilding.Load() {
		return errors.New("the store has failed, so this node rebuilds it from the event log")
	}
	if err := s.decider.violation.Load(); err != nil {
		return fmt.Errorf("the event log breaks a rule, so this node starts no more runs: %w", *err)
	}
	return nil
}

// Reasons why a scheduler ends.
var (
	// ErrFenced: another process decides as this node.
	ErrFenced = errors.New("another process has taken the place of this one, which ends")
	// ErrForeign: another cluster made the stream.
	ErrForeign = errors.New("it is another Belfry's")
	// ErrStopped: the scheduler stops, or has stopped.
	ErrStopped = errors.New("the node is stopping")
)
