package fair_test

import (
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler/fair"
	"github.com/belfryhq/belfry/projection"
)

// world folds events into a state and its queue, as the scheduler does.
type world struct {
	state *projection.State
	queue *fair.Queue
	now   eventlog.Time
}

// newWorld has a function for each pool that is named: fun_0, fun_1 and so on.
func newWorld(pools ...string) *world {
	w := &world{state: projection.NewState(), now: 1_000_000}
	w.queue = fair.New(w.state)
	for n, pool := range pools {
		w.fold(eventlog.EntityFunction, function(n), &eventlog.FunctionCreated{Name: function(n), FunctionSpec: eventlog.FunctionSpec{Pool: pool}})
	}
	return w
}

func function(n int) string { return fmt.Sprint("fun_", n) }

func (w *world) fold(entity eventlog.Entity, id string, data eventlog.Payload) {
	e := &eventlog.Event{Entity: entity, Subject: id, Time: w.now, Data: data}
	w.state.Evolve(e, projection.At{Seq: 1})
	w.queue.Applied(e)
}

func (w *world) addItem(id, function, group string, priority int) {
	w.fold(eventlog.EntityItem, id, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{
		Function: eventlog.Ref{ID: function}, RunDateTime: w.now, Priority: priority, Data: []byte(`{"g":"` + group + `"}`),
	}})
}

// takeDue moves all that is due into its group.
func (w *world) takeDue() {
	w.queue.Advance(w.now, false)
	for d := w.state.TakeDue(w.now); d != nil; d = w.state.TakeDue(w.now) {
		w.queue.Add(d)
	}
	for left := true; left; {
		left = w.queue.Sort()
	}
}

func (w *world) start(c fair.Choice) {
	w.queue.Start(c, func() {
		var limited eventlog.Limited
		if l := w.state.LimitOf(c.Target); l != nil {
			limited = eventlog.Limited{
				Limit: l.ID, Group: c.Group,
				NextStart: w.state.Gate(l.ID, nil, w.now).NextStart(w.now), GroupNextStart: w.state.Gate(l.ID, &c.Group, w.now).NextStart(w.now),
			}
		}
		w.fold(eventlog.EntityItem, c.ID, &eventlog.Claimed{Limited: limited})
	})
}
