package query

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// worksPerLook bounds the rows that are read under one lock of the state. A lock for each row would wait for a turn of a
// busy loop each time, and one for a whole commit would delay the loop.
const worksPerLook = 64

// Event is a stored event on its way to a reader.
type Event struct {
	Index  int // in its commit
	Entity string
	ID     string // of the record
	Verb   string // what happened, in the past tense
	// JSON is the CloudEvent with its place (see eventlog.Locate), in one line. Read-only.
	JSON jsontext.Value
}

func (e Event) isOutcome() bool { return isJobEntity(e.Entity) && isOutcomeVerb(e.Verb) }

func isJobEntity(entity string) bool {
	return entity == string(eventlog.EntityItem) || entity == string(eventlog.EntityRun)
}

func isOutcomeVerb(verb string) bool {
	return verb == "completed" || verb == "failed" || verb == "canceled"
}

// Delivery returns those events of the commit at seq that a reader gets, each outcome with its work. It waits until the
// state has the commit. It does not change events.
type Delivery func(ctx context.Context, seq uint64, events []Event) ([]Event, error)

// DeliverAll returns the Delivery for readers of all events.
func DeliverAll(of *scheduler.Scheduler) Delivery { return workFilter{scheduler: of}.deliver }

// NewDelivery returns the Delivery for the caller's scope, and for the function and the key of a request.
func (rd *Reader) NewDelivery(ctx context.Context, by Caller, in api.AuditEvents) (Delivery, error) {
	f, err := rd.newWorkFilter(ctx, by, in)
	return f.deliver, err
}

// workFilter selects outcomes by their work. If it is not set, it selects all events.
type workFilter struct {
	scheduler *scheduler.Scheduler
	target    string // the id of a function or an automation
	key       string // see keyFilter
	scope     access.Scope
}

func (rd *Reader) newWorkFilter(ctx context.Context, by Caller, in api.AuditEvents) (f workFilter, err error) {
	f = workFilter{scheduler: rd.scheduler, key: in.Key, scope: by.Scope}
	f.target, err = rd.refFilter(ctx, by, eventlog.EntityFunction, "function", in.Function)
	if err != nil || !f.isSet() {
		return f, err
	}

	const onlyOutcomes = "with a function, a key, a project or a scoped token, there are only outcomes"
	switch {
	case in.Entity != "" && !isJobEntity(in.Entity):
		return f, api.Errorf(api.Invalid, "entity", "%s: use item or run, or leave entity out", onlyOutcomes)
	case slices.ContainsFunc(in.Verbs, func(verb string) bool { return !isOutcomeVerb(verb) }):
		return f, api.Errorf(api.Invalid, "verbs", "%s: use completed, failed or canceled, or leave verbs out", onlyOutcomes)
	case f.target == "":
		return f, nil
	}

	var refusal error
	err = rd.scheduler.Look(func(st *projection.State) {
		refusal = f.scope.CheckJob(st, &projection.Job{Target: f.target, Runner: by.User})
	})
	return f, cmp.Or(err, refusal)
}

func (f workFilter) isSet() bool { return f.target != "" || f.key != "" || f.scope.IsLimited() }

// deliver is the Delivery of the filter.
func (f workFilter) deliver(ctx context.Context, seq uint64, events []Event) ([]Event, error) {
	works, err := worksOf(ctx, f.scheduler, seq, events)
	if err == nil {
		works, err = f.selected(works)
	}
	if err != nil {
		return nil, err
	}

	var delivered []Event
	for _, e := range events {
		if len(works) > 0 && works[0].index == e.Index {
			e.JSON = works[0].addTo(e.JSON)
			works = works[1:]
		} else if f.isSet() {
			continue
		}
		delivered = append(delivered, e)
	}
	return delivered, nil
}

// selected returns the works that the filter selects. It asks the state about the scope each time, since a function may
// have been created a moment ago.
func (f workFilter) selected(works []endedWork) (kept []endedWork, err error) {
	keyed := keyFilter(f.key)
	for _, w := range works {
		if (f.target == "" || w.target == f.target) && (keyed(w.Key) || keyed(w.TriggerKey)) {
			kept = append(kept, w)
		}
	}
	if len(kept) == 0 || !f.scope.IsLimited() {
		return kept, nil
	}

	err = f.scheduler.Look(func(st *projection.State) {
		kept = slices.DeleteFunc(kept, func(w endedWork) bool {
			return f.scope.CheckJob(st, &projection.Job{Target: w.target, Runner: w.runner}) != nil
		})
	})
	return kept, err
}

// endedWork is the work of an outcome.
type endedWork struct {
	api.EventWork
	index          int    // of the Event
	id             string // of the job
	target, runner string // as in projection.Job
}

// worksOf reads the works of the outcomes among some events of the commit at seq, in their order.
func worksOf(ctx context.Context, of *scheduler.Scheduler, seq uint64, events []Event) (works []endedWork, _ error) {
	for _, e := range events {
		if e.isOutcome() {
			works = append(works, endedWork{index: e.Index, id: e.ID})
		}
	}
	if len(works) == 0 {
		return nil, nil
	}

	if err := of.WaitSeq(ctx, seq); err != nil {
		return nil, api.Errorf(api.Unavailable, "", "this node is behind the event log: try again")
	}

	for portion := range slices.Chunk(works, worksPerLook) {
		var failed error
		err := of.Look(func(st *projection.State) { failed = readWorks(st, seq, portion) })
		if err := cmp.Or(err, failed); err != nil {
			return nil, err
		}
	}
	return works, nil
}

func readWorks(st *projection.State, seq uint64, works []endedWork) error {
	if seq < beginningOf(st).Seq { // the rows may be gone, and a filter would skip their outcomes silently
		return api.Errorf(api.Unavailable, "", "the events were pruned during the request: try again")
	}

	for n := range works {
		w := &works[n]
		if job := st.Job(w.id); job != nil {
			w.EventWork = record.EventWork(job, st)
			w.target = job.Target
			w.runner = job.Runner
		}
	}
	return nil
}

// addTo returns a copy of an event, a JSON object, with the attributes of the work.
func (w endedWork) addTo(event jsontext.Value) jsontext.Value {
	if w.EventWork == (api.EventWork{}) {
		return event
	}
	return slices.Concat(event[:len(event)-1], jsontext.Value(","), api.JSON(w.EventWork)[1:])
}
