package scheduler

import (
	"errors"
	"runtime/debug"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// onPanic, deferred, calls f with an error for the caller if the function panics. The
// log has the stack.
func (d *decider) onPanic(f func(error)) {
	switch cause := recover().(type) {
	case nil:
	case *projection.StoreError:
		f(storeFailed(d.store, cause))
	default:
		f(d.logDefect(cause))
	}
}

// onDefect is onPanic within a turn. A failed read of the store goes on, and ends the turn: else the caller would take the
// command for refused, and for example acknowledge a result that is lost.
func (d *decider) onDefect(f func(error)) {
	switch cause := recover().(type) {
	case nil:
	case *projection.StoreError:
		panic(cause)
	default:
		f(d.logDefect(cause))
	}
}

func (d *decider) logDefect(cause any) error {
	d.cfg.Logger.Error("a defect of belfry: please report it with this stack", "panic", cause, "stack", string(debug.Stack()))
	return api.Errorf(api.Internal, "", "a defect of belfry, nothing was stored: node %s has logged the details", d.cfg.Node)
}

// errNoStore is the answer to a request that needs a row while the node reads its log again.
func errNoStore() error {
	return api.Errorf(api.Unavailable, "", "the node reads its log again, as its store has failed or another node decides: try again; nothing was stored")
}

// storeFailed has the loop build another store after a failed read, and returns the error for the caller.
func storeFailed(s *store.Store, failure *projection.StoreError) error {
	if !errors.Is(failure, projection.ErrDetached) && !errors.Is(failure, store.ErrClosed) {
		s.Fail(failure.Err)
	}
	return errNoStore()
}

// runCommand calls command.Decide, and adds the abort reports. Both are pure, so a panic makes only this command fail.
func (d *decider) runCommand(c command.Command) (events []eventlog.Event, failed error) {
	defer d.onDefect(func(err error) { events, failed = nil, err })
	if entity, id := c.Target(); entity == eventlog.EntityTrigger {
		if t := d.state.Trigger(id); t != nil {
			d.cfg.Zones(t.TimeZone) // now it is loaded, so Decide reads no file
		}
	}
	if update, ok := c.(command.Update); ok && update.Entity == eventlog.EntityItem {
		if job := d.state.Job(update.ID); job != nil && job.Live != nil {
			d.cfg.Zones(job.Live.TimeZone) // likewise
		}
	}
	if events, failed = command.Decide(d.state, c); failed != nil {
		return nil, failed
	}

	events = append(events, command.AbortReports(d.state, events)...)
	return d.withinLevel(events)
}

// apply calls gather. A panic may leave half of an event in the state, so the log is read again.
func (d *decider) apply(events []eventlog.Event) (failed error) {
	defer d.onDefect(func(err error) { failed, d.stale = err, true })
	return d.gather(events)
}

// show calls a view. A view changes nothing, so a panic makes only this request fail.
func (d *decider) show(view func(*projection.State)) (failed error) {
	defer d.onPanic(func(err error) { failed = err })
	view(d.state)
	return nil
}
