package scheduler

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/intake"
	"github.com/belfryhq/belfry/node/scheduler/fair"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// decider decides commands, applies their events to the state, and gathers the events
// into commits. The state is ahead of the log by the open commits.
type decider struct {
	cfg      *Config
	stats    *Stats
	ids      *idSource
	rulebook *command.Rulebook
	keeper   *intake.Keeper
	// executors is executors.byName, which the dispatcher writes. The first send of a task needs their definitions.
	executors map[string]*executor
	// collisions has the time at which the loop last logged each warning about a key.
	collisions map[string]time.Time

	// mu guards all fields below, and what they have. The loop writes, readers share.
	mu           sync.RWMutex
	state        *projection.State
	store        *store.Store // has the rows of the state that memory lacks
	commits      commits
	checkpoints  checkpoints
	ready        *fair.Queue   // jobs that are due: the state has handed them over
	lastDue      eventlog.Time // of the last one of them
	deferred     deferredTriggers
	zoneCheck    zoneCheck
	watchers     runWatchers
	clock        clockWatch
	leadership   *leadership
	restarted    time.Time // see dispatcher.restart
	clockWrong   bool      // see HoldClaims
	shuttingDown bool      // see SetShuttingDown
	diskFull     string    // see SetDiskFull
	holds        int       // how often a rule has kept a due job from starting: see steps
	shareBegan   int       // see share
	holdLogged   bool      // see logHold
	recallDue    bool      // see attempts.recall

	// stale: another node was elected, a defect damaged the state, or the store has failed.
	// The open commits can never be stored. Nothing is decided until the log is read again.
	stale bool
	// violation is the first event that broke a rule. Nothing is claimed after it.
	violation atomic.Pointer[error]
}

func newDecider(cfg *Config, stats *Stats, ids *idSource) *decider {
	state := projection.NewState()
	d := &decider{
		cfg: cfg, stats: stats, ids: ids, rulebook: &command.Rulebook{Site: cfg.Site, EventLevel: cfg.EventLevel}, executors: map[string]*executor{},
		state: state, checkpoints: checkpoints{changed: make(chan struct{})}, ready: fair.New(state), watchers: runWatchers{},
		clock: clockWatch{cfg: cfg, stats: stats}, leadership: newLeadership(cfg), deferred: deferredTriggers{},
	}

	d.keeper = &intake.Keeper{Ring: cfg.SecretsKey, Alone: cfg.Alone, Logger: cfg.Logger, NewTask: d.newTask}
	d.rulebook.NewCipher = d.keeper.NewCipher
	return d
}

func (d *decider) now() eventlog.Time { return eventlog.TimeOf(d.cfg.Clock()) }

// decides says whether this node decides now.
func (d *decider) decides() bool {
	return d.state.Cluster().Leader.Process == d.cfg.Process && !d.leadership.handsOver
}

// isStale also looks whether the store has failed: then a command may have been decided without a row that it needed.
func (d *decider) isStale() bool {
	d.stale = d.stale || d.store.Err() != nil
	return d.stale
}

// waitsForStore says that the loop takes no new work and no messages until a checkpoint is written.
func (d *decider) waitsForStore() bool { return unsaved(d.cfg, d.state) >= unsavedMax }

// overloaded says that the loop takes no new work until commits or checkpoints are stored, or until its next turn.
func (d *decider) overloaded() bool {
	return d.stale || d.commits.draining || d.waitsForStore() || d.commits.openBytes() > openBytesMax || d.steps()-d.shareBegan > turnStepsMax
}

// steps counts the work that the loop has done so far. It counts no time, so a turn ends at the same place on each machine.
func (d *decider) steps() int {
	return d.rulebook.Steps() + (int(d.stats.Events.Load())+d.holds)*eventSteps
}

// share runs one kind of work with a share of the turn of its own, so that no kind starves the others. It says whether the
// share was used up: then work may be left.
func (d *decider) share(work func()) (usedUp bool) {
	defer func() { d.shareBegan = d.steps() }()
	work()
	return d.steps()-d.shareBegan > turnStepsMax
}

// held says that due work must wait, as the clock is wrong, the disk is full, or the log was restored.
func (d *decider) held() bool { return d.clockWrong || d.diskFull != "" || d.state.Cluster().Held() }

// decide runs a command and adds its events to the open commit.
func (d *decider) decide(c command.Command) (events int, err error) {
	result := d.result(c)
	return result.Events, result.Err
}

// result is decide for a caller.
func (d *decider) result(c command.Command) Result {
	if err := d.registerTask(c); err != nil {
		return Result{Err: err}
	}

	events, err := d.runCommand(c)
	warning := command.KeyWarning(events, err)
	if err != nil {
		d.stats.Refusals.Add(1)
		d.logCollision(warning)
		return Result{Err: d.retryableRefusal(c, err), Warning: warning}
	}
	if err := d.apply(events); err != nil || len(events) == 0 {
		return Result{Err: err}
	}
	return Result{Events: len(events), First: &events[0], Warning: warning}
}

// gather adds the events of one command to the open commit, all or none, and applies
// them to the state. Then the rules act on them.
func (d *decider) gather(events []eventlog.Event) error {
	if len(events) == 0 {
		return nil
	}
	if err := d.restate(append(d.state.Restatements(events), d.state.JournalRestatements(events)...)); err != nil {
		return err
	}
	c := d.commits.filling
	if c == nil {
		d.cutForAudit()
		c = d.commits.begin(d.ids.ULID(d.cfg.Clock()))
	}
	encoded, size, err := d.encode(c, events)
	if err != nil {
		return api.Errorf(api.Internal, "", "%v", err)
	}
	if limit := bytesMaxOf(events); size > limit {
		return api.Errorf(api.TooLarge, "", "the record has %d bytes as an event, more than %d: make it smaller", size, limit)
	}
	if c.size+size > eventlog.CommitBytesMax && len(c.events) > 0 {
		d.commits.filling = nil
		return d.gather(events) // again, as their ids contain the commit's id
	}
	if len(c.events) == 0 {
		d.commits.add(c)
	}
	reactions := command.Reactions(d.state, d.rulebook, events, nil)
	d.add(c, events, encoded)
	if len(reactions) > 0 {
		own := len(c.events)
		d.react(&events[0], reactions)

		// The steps of a run that a rule cancels may not fit the commit of the reactions, so they follow it.
		_ = d.restate(d.state.JournalRestatements(c.events[own:])) // a step always fits an event
	}
	return nil
}

// bytesMaxOf bounds the events of one command. An abort report and the item of a failure handler copy the data of their job,
// so they may use the room of rules. Otherwise a job with large data and a large error could never end.
func bytesMaxOf(events []eventlog.Event) int {
	if last, ok := events[len(events)-1].Data.(*eventlog.ItemCreated); ok && last.AbortOf != "" {
		return eventlog.CommitWithRulesBytesMax - command.NoRoomBytesMax
	}
	return eventlog.EventBytesMax
}

// restate adds restatements to the open commits. Unlike the events of a command, they need not share one.
func (d *decider) restate(all []*eventlog.HistoryRestated) error {
	if len(all) == 0 {
		return nil
	}
	events := command.Restating(d.now(), all)
	for n := range events {
		if err := d.gather(events[n : n+1]); err != nil {
			return err
		}
	}
	return nil
}

// digest writes the bodies of the commits that take no more events, and adds them to the seal.
func (d *decider) digest() {
	for _, c := range d.commits.open {
		if c.closed == nil && c != d.commits.filling {
			c.closed = c.body()
			d.state.Digest(c.seq, c.closed, c.events)
		}
	}
}

// encode gives events the ids that they have at the end of a commit, and writes them.
func (d *decider) encode(c *commit, events []eventlog.Event) (encoded []eventlog.Encoded, size int, err error) {
	encoded = make([]eventlog.Encoded, len(events))
	for n := range events {
		e := &events[n]
		e.Source = "/belfry/" + d.cfg.Node
		e.ID = eventID(c.id, len(c.events)+n)
		if encoded[n], err = eventlog.Encode(e); err != nil {
			return nil, 0, err
		}
		size += encoded[n].Size()
	}
	return encoded, size, nil
}

// add puts events at the end of a commit, and applies them to the state.
func (d *decider) add(c *commit, events []eventlog.Event, encoded []eventlog.Encoded) {
	d.logCollision(command.KeyWarning(events, nil))

	for n := range events {
		e := &events[n]
		c.add(e, encoded[n], d.state.SeqOf(e))
		at := projection.At{Seq: c.seq, Node: d.cfg.Node}
		d.noteViolation(d.state.Audit(e, at))
		d.state.Evolve(e, at)
		d.state.NoteBytes(encoded[n].Size())
	}
	d.stats.Events.Add(uint64(len(events)))
	d.applied(events)
}

// fold folds a stored message into a state, and notes what the auditor finds.
func (d *decider) fold(state *projection.State, m eventlog.Message) ([]eventlog.Event, error) {
	events, violation, err := state.Fold(m)
	if err != nil {
		return nil, fmt.Errorf("message %d: %w", m.Seq, err)
	}
	d.noteViolation(violation)
	return events, nil
}

// noteViolation stops all claims after the auditor's first finding.
func (d *decider) noteViolation(found error) {
	if found != nil && d.violation.CompareAndSwap(nil, &found) {
		d.cfg.Logger.Error("the event log breaks a rule, so this node starts no more runs: run belfry audit verify, and report what it says", "objection", found)
	}
}

// applied reacts to events that were just applied. If a caller waits for one of them, the commit is sent soon.
func (d *decider) applied(events []eventlog.Event) {
	d.clock.note(events)
	if d.commits.filling != nil && d.watchers.wait(events) {
		d.commits.filling.urgent = true
	}
	for n := range events {
		e := &events[n]
		d.ready.Applied(e)
		d.recallDue = d.recallDue || mayStopClaims(e)
		switch change := e.Data.(type) {
		case *eventlog.ClusterResumed:
			d.commits.filling = nil // see projection.Cutoff
		case *eventlog.MessageSent:
			d.logFailures(change)
		}
	}
}

// advance notes that everything up to a message is folded.
func (d *decider) advance(seq uint64, commit string) {
	d.state.Advance(seq, commit)
	d.commits.folded = seq
	d.stats.LastSeq.Store(seq)
}

// replace puts a state that was read from the log in the place of the present one. The open commits are never stored.
func (d *decider) replace(next loadedState) {
	state := next.state
	d.commits.drop(state.Seq())
	d.checkpoints.queue, d.checkpoints.cut = nil, next.saved
	d.checkpoints.setSaved(next.saved)
	d.ready = fair.New(state) // the former one holds jobs of the old state
	d.state, d.store, d.stale = state, next.store, false
	d.stats.rebuilding.Store(false)
	d.stats.LastSeq.Store(state.Seq())
}

// lost notes that another message has the place of a commit: another node was elected.
func (d *decider) lost(c *commit) {
	if c == d.commits.sending {
		d.commits.sending, d.stale = nil, true
	}
}

// fire has command.FireTrigger decide which due occurrences of a trigger run, and which are skipped.
func (d *decider) fire(t *projection.Trigger, at eventlog.Time) {
	by := command.BySystem(at)
	by.Zones = d.cfg.Zones
	_, err := d.decide(command.FireTrigger{
		By: by, ID: t.ID, Run: newRunID(eventlog.PartitionOf(eventlog.EntityTrigger, t.ID)),
	})
	if err != nil {
		d.cfg.Logger.Error("a trigger could not fire: please report this", "trigger", t.ID, "error", err)
	}
}

// system is the author of what the cluster does by itself, under a request id that
// no caller can have used.
func (d *decider) system() command.By {
	by := command.BySystem(d.now())
	by.Cause = d.ids.cause()
	return by
}

// leader is the leader that this node knows. Call it outside of the loop.
func (d *decider) leader() projection.Leader {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.state.Cluster().Leader
}

// look lets view see the state of this moment. Call it outside of the loop.
func (d *decider) look(view View) (OpenCommits, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	failed := d.show(view)
	return OpenCommits{open: d.commits.open}, failed
}
