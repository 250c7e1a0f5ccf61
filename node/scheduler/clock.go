package scheduler

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// clockWatch notices that this node's clock is behind the event log. Then either the clock is wrong
// now, and everything starts late, or it was ahead before, and triggers that were decided then wait.
type clockWatch struct {
	cfg    *Config
	stats  *Stats
	latest eventlog.Time // the latest time in the log that counts
	// trusted says that a trigger was resumed from the present time. So the clock is right, and was
	// ahead before.
	trusted bool
	retries stalledRetries
}

// clockBehind is what a clockWatch has found.
type clockBehind struct {
	by      time.Duration
	stalled int // triggers that wait: see command.Stalled
	// retries is how many runs wait: see command.RetryStalled. The last one waits until
	// retryAt. They are counted only while by is 0.
	retries int
	retryAt eventlog.Time
}

// start looks at the log that another process has written. Only the time of its last event counts, as
// the clock may have been ahead for a while and right again at the end. Triggers that wait count in any case.
func (w *clockWatch) start(ctx context.Context, state *projection.State) {
	if m, err := w.cfg.Log.Get(ctx, state.Seq()); err == nil {
		if events, err := eventlog.Decode(m.Body); err == nil {
			w.note(events)
		}
	}
	w.stalled(state, eventlog.TimeOf(w.cfg.Clock()), func(t *projection.Trigger) { w.latest = max(w.latest, t.DecidedUpTo) })
}

// note takes events that were just applied.
func (w *clockWatch) note(events []eventlog.Event) {
	for n := range events {
		e := &events[n]
		w.latest = max(w.latest, e.Time)
		if d, updated := e.Data.(*eventlog.Updated); updated && e.Entity == eventlog.EntityTrigger && d.Has("decided_up_to") {
			w.trusted = true
		}
	}
}

// stalled calls found for each trigger that waits because the clock was ahead.
func (w *clockWatch) stalled(state *projection.State, now eventlog.Time, found func(*projection.Trigger)) {
	state.Triggers(func(t *projection.Trigger) bool {
		if command.Stalled(t, now, w.cfg.Zones) {
			found(t)
		}
		return true
	})
}

// checkClock compares the clock with the log, once a second. In a cluster only the leader does, and reports only triggers
// that wait: the members compare their clocks with each other.
func (d *decider) checkClock() {
	if d.decides() {
		d.clock.check(d.state, d.now(), d.clockWrong)
	} else {
		d.stats.clock.Store(nil)
	}
}

// check compares the clock with the log. If the cluster takes the clock for wrong, see HoldClaims, nothing more is reported.
func (w *clockWatch) check(state *projection.State, now eventlog.Time, wrong bool) {
	var c clockBehind
	growing := w.latest > now+command.ClockAheadMax && w.latest != w.retries.latest // by a clock that is still ahead
	if growing {
		w.retries = stalledRetries{latest: w.latest}
	}
	switch {
	case w.latest <= now+command.ClockAheadMax:
		w.trusted = false
	case !wrong:
		w.stalled(state, now, func(*projection.Trigger) { c.stalled++ })
		switch {
		case c.stalled > 0 || w.cfg.Alone && !w.trusted:
			c.by = w.latest.Std().Sub(now.Std())
		case w.trusted:
			w.latest = now
		}
	}
	if c.by == 0 && !wrong && !growing {
		c.retries, c.retryAt = w.retries.count(state, now)
	}
	before := w.stats.clock.Swap(&c)
	switch {
	case c.by != 0:
		w.cfg.Logger.WarnContext(logging.Alarm("event log's clock"), "the clock is behind the event log: set it if it is wrong; if it is right, continue the schedules that wait with belfry trigger resume --all",
			"by", c.by.Round(time.Second), "schedules_waiting", c.stalled)
	case before != nil && before.by != 0:
		w.cfg.Logger.InfoContext(logging.State("event log's clock"), "the clock is no longer behind the event log")
	}
}

// CheckClock is an error when this node's clock is behind the event log, or when runs still wait because it
// was ahead.
func (s *Scheduler) CheckClock() error {
	c := s.stats.clock.Load()
	if c != nil && *c != (clockBehind{}) { // triggers may have been resumed since the last check
		s.decider.mu.Lock()
		_ = s.decider.show(func(*projection.State) { s.decider.checkClock() }) // after a failure the last check counts
		s.decider.mu.Unlock()
		c = s.stats.clock.Load()
	}
	switch {
	case c == nil || *c == clockBehind{}:
		return nil
	case c.by == 0:
		runs := "1 run that failed while the clock was ahead waits"
		if c.retries > 1 {
			runs = fmt.Sprintf("%d runs that failed while the clock was ahead wait", c.retries)
		}
		return fmt.Errorf("%s for another attempt until %s: to rerun one now, use \"belfry run cancel\" and \"belfry run retry\"; \"belfry run list --status Queued\" shows them", runs, c.retryAt.Std().Format(time.RFC3339))
	case c.stalled == 0:
		return fmt.Errorf("the clock is %s behind the event log: set it if it is wrong; if it was ahead before and is right now, start this node again", c.by.Round(time.Second))
	}
	schedules := "1 schedule waits"
	if c.stalled > 1 {
		schedules = fmt.Sprintf("%d schedules wait", c.stalled)
	}
	return fmt.Errorf("the clock is %s behind the event log, so %s: set the clock if it is wrong; if it was ahead before and is right now, run \"belfry trigger resume --all\"", c.by.Round(time.Second), schedules)
}
