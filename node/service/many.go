package service

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"errors"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// admitBatch completes the listener's check of a narrowed token, before anything else in the body counts.
func admitBatch(do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		stopsAtError := r.body.Kind("stop_at_error") == jsontext.KindTrue
		if err := access.CheckBatch(r.token, stopsAtError); err != nil {
			return nil, err
		}
		return do(ctx, r)
	}
}

// createMany creates the items of a list: independently, or up to the first refused one.
func (h *items) createMany(ctx context.Context, r *request, in api.ItemsInput) (any, error) {
	return h.storeMany(ctx, r, many{items: in.Items, stopAtError: in.StopAtError})
}

func (h *items) replaceMany(ctx context.Context, r *request, in api.ItemsReplace) (any, error) {
	if len(in.Replaces) != len(in.Items) {
		return nil, api.Errorf(api.Invalid, "replaces", `replaces has %d ids for %d items: give one for each, or ""`, len(in.Replaces), len(in.Items))
	}
	return h.storeMany(ctx, r, many{items: in.Items, replaces: in.Replaces})
}

func (h *items) storeMany(ctx context.Context, r *request, m many) (any, error) {
	if len(m.items) == 0 {
		return nil, api.Errorf(api.Invalid, "items", "items is missing: give a list of 1 to %d items", api.ManyMax)
	}

	m.changer = h.changer
	m.r = r
	m.results = make([]any, len(m.items))

	if err := m.create(ctx); err != nil {
		return nil, err
	}
	m.dropAfterError()
	if m.repeats {
		if err := h.reader.CatchUp(ctx, r.caller()); err != nil {
			return nil, r.callerError(err)
		}
	}

	for place, result := range m.results {
		visible, err := h.changer.visibleToRun(r, result)
		if err != nil {
			return nil, err
		}
		m.results[place] = visible
	}
	return m.answer()
}

// many is the state of a create_many or a replace_many.
type many struct {
	changer  *changer
	r        *request
	items    []jsontext.Value
	replaces []string // by place; nil in a create_many
	results  []any    // by place: a record, or an error; nil until it is settled
	existing []int    // places of items that existed already
	repeats  bool     // some of the results are of items that an earlier request has created

	stopAtError bool
}

func (m *many) refuse(place int, err error) {
	m.results[place] = api.ErrorBody{Error: api.AsError(err)}
}

// endsWith reports whether a result leaves the later items undecided.
func (m *many) endsWith(result any) bool {
	_, isRefused := result.(api.ErrorBody)
	return isRefused && m.stopAtError
}

// dropAfterError removes the places of the items that stay undecided.
func (m *many) dropAfterError() {
	last := slices.IndexFunc(m.results, m.endsWith)
	if last < 0 {
		return
	}

	m.results = m.results[:last+1]
	m.existing = slices.DeleteFunc(m.existing, func(place int) bool { return place > last })
}

// stopsAt ends a decision at a refusal. An item whose key stands for an open one is not refused.
func (m *many) stopsAt(_ *projection.State, result scheduler.Result) bool {
	_, exists := errors.AsType[*command.ExistingError](result.Err)
	return m.stopAtError && result.Err != nil && !exists
}

// commands returns the commands for undecided items, with their places.
func (m *many) commands() (commands []command.Command, places []int) {
	for place, raw := range m.items {
		if place > 0 && m.endsWith(m.results[place-1]) {
			break
		}
		if m.results[place] != nil {
			continue
		}
		by := m.changer.by(m.r)
		by.CauseIndex = place
		id := m.changer.scheduler.NewID(eventlog.PrefixItem)
		c, err := command.NewCreate(by, eventlog.EntityItem, raw, id)
		if err = cmp.Or(m.r.refusals[place], err); err != nil {
			m.refuse(place, err)
			continue
		}
		if m.replaces != nil {
			c.Replaces = m.replaces[place]
		}
		commands, places = append(commands, storingMerge(c, id)), append(places, place)
	}
	return commands, places
}

// create settles all items.
func (m *many) create(ctx context.Context) error {
	commands, places := m.commands()
	if len(commands) == 0 { // all are invalid, unless the id belongs to another request
		_, err := m.changer.past(ctx, m.r)
		return err
	}
	var known []uint64 // the commits that hold what the request did before
	for len(commands) > 0 {
		views := make([]view, len(commands))
		see := func(st *projection.State) {
			for n, c := range commands {
				views[n].entity, views[n].id = c.Target()
				views[n].see(st)
			}
		}
		answer, err := m.changer.decide(ctx, m.r, scheduler.Request{Commands: commands, View: see, Once: m.r.once(), Known: known, StopsAt: m.stopsAt})
		if err != nil && !m.r.once() { // another leader would store the earlier rounds again
			err = m.r.callerError(err)
		}
		if err != nil {
			return err
		}
		if len(answer.Repeated) == 0 {
			decided := len(answer.Results)
			err := m.settleAll(ctx, places, commands, views, answer)
			if err != nil || m.endsWith(m.results[places[decided-1]]) {
				return m.r.callerError(err)
			}

			// The decision refuses an id that exists, and only the log tells that the item is a duplicate.
			commands = commands[decided:]
			places = places[decided:]
			known = answer.Known
			continue
		}
		m.repeats = true
		if err := m.addPast(ctx, answer); err != nil {
			return m.r.callerError(err)
		}
		known = answer.Repeated
		// The other items were refused the first time, or never reached the log: decide them now.
		commands, places = m.commands()
	}
	return nil
}

// settleAll stores the results of a decision. It reads the open items that stand for new ones, by their keys, all at once.
func (m *many) settleAll(ctx context.Context, places []int, commands []command.Command, views []view, answer scheduler.Answer) error {
	kept := map[int]bool{}
	for n, outcome := range answer.Results {
		if existing, ok := errors.AsType[*command.ExistingError](outcome.Err); ok {
			views[n].id, kept[n] = existing.ID, true
		}
	}
	if len(kept) > 0 {
		if err := m.changer.scheduler.Read(ctx, func(st *projection.State) {
			for n := range kept {
				views[n].see(st)
			}
		}); err != nil {
			return err
		}
	}
	for n, outcome := range answer.Results {
		m.settle(ctx, places[n], commands[n], outcome, views[n])
	}
	return nil
}

// settle stores the result of one item.
func (m *many) settle(ctx context.Context, place int, c command.Command, outcome scheduler.Result, v view) {
	rec, err := m.changer.outcome(ctx, c, v, outcome.Err)
	if rec != nil && (outcome.Err != nil || isMerge(outcome.First)) {
		m.existing, m.repeats = append(m.existing, place), true
	}
	if err != nil {
		m.refuse(place, m.r.callerError(err))
		return
	}
	m.results[place] = withWarning(rec, outcome.Warning)
}

// addPast notes what a repeated request created, by the places that the events
// name.
func (m *many) addPast(ctx context.Context, answer scheduler.Answer) error {
	past, err := m.changer.readPast(ctx, m.r, answer.Repeated...)
	if err != nil {
		return err
	}

	warnings := map[int]string{} // by place; the cancel of a replaced item has it, and precedes the new item
	for _, d := range past {
		place := d.event.CauseIndex
		if place < 0 || place >= len(m.results) {
			return api.Errorf(api.Conflict, api.HeaderRequestID, "this request id was used for another request: use a new one")
		}
		rec, err := m.changer.repeated(ctx, d)
		if err != nil {
			return err
		}

		if isMerge(&d.event) && m.results[place] == nil {
			m.existing = append(m.existing, place)
		}

		warnings[place] = cmp.Or(warnings[place], keyWarningIn([]pastEvent{d}))
		m.results[place] = withWarning(rec, warnings[place])
	}
	return nil
}
