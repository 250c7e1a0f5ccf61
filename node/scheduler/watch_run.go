package scheduler

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// runWatchers are channels by run. They are closed when the next event of the run is stored. The
// decider's lock guards them.
type runWatchers map[string][]chan struct{}

// notify wakes the watchers of the runs whose events were stored.
func (w runWatchers) notify(events []eventlog.Event) {
	if len(w) == 0 {
		return
	}
	for n := range events {
		w.end(runOf(&events[n]))
	}
}

// wait says whether a caller watches a run with one of these events.
func (w runWatchers) wait(events []eventlog.Event) bool {
	return len(w) > 0 && slices.ContainsFunc(events, func(e eventlog.Event) bool { return w[runOf(&e)] != nil })
}

// runOf is the id of the run that an event is about; "" for events of other records.
func runOf(e *eventlog.Event) string {
	switch e.Entity {
	case eventlog.EntityItem:
		return eventlog.RunOfItem(e.Subject)
	case eventlog.EntityRun:
		return e.Subject
	default:
		return ""
	}
}

func (w runWatchers) end(run string) {
	for _, changed := range w[run] {
		close(changed)
	}
	delete(w, run)
}

// notifyAll wakes all watchers.
func (w runWatchers) notifyAll() {
	for run := range w {
		w.end(run)
	}
}

// WatchRun returns a channel that is closed when the next event of a run is stored, its progress changes, or the log
// was read again. Watch first and then look at the run, so that no event is missed. After each event,
// watch again. Stop ends the watch.
func (s *Scheduler) WatchRun(run string) (changed <-chan struct{}, stop func()) {
	d, c := s.decider, make(chan struct{})
	d.mu.Lock()
	defer d.mu.Unlock()
	d.watchers[run] = append(d.watchers[run], c)
	return c, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		rest := slices.DeleteFunc(d.watchers[run], func(other chan struct{}) bool { return other == c })
		if d.watchers[run] = rest; len(rest) == 0 {
			delete(d.watchers, run)
		}
	}
}

// WaitRun returns when a run has ended and that is stored, when there is no such run, or when ctx ends.
func (s *Scheduler) WaitRun(ctx context.Context, run string) {
	for {
		changed, stop := s.WatchRun(run)
		over := false
		open, err := s.decider.look(func(state *projection.State) {
			job := state.Run(run)
			if job == nil { // an item's run that has not begun
				job = state.Job(eventlog.ItemOfRun(run))
			}
			over = job == nil || job.Status.Final()
		})
		if over || err != nil {
			stop()
			if err == nil && neverStored(open.wait(ctx, s.loop)) {
				continue
			}
			return
		}
		ended := s.loop.wait(ctx, changed)
		stop()
		if ended != nil {
			return
		}
	}
}
