package service

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// rules carries out the verbs that rules have besides those of all definitions.
type rules struct {
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	reader    *reader
	changer   *changer
}

func (h *rules) verbs() map[string]verb {
	return map[string]verb{
		"pause": changes(h.changer, command.NewPauseRule), "resume": changes(h.changer, command.NewResumeRule),
		"test": decoded(h.reader, h.test), "messages": decoded(h.reader, h.messages),
	}
}

// test says what a rule would do. It stores nothing.
func (h *rules) test(ctx context.Context, r *request, in api.RuleTest) (any, error) {
	trial, err := command.NewTrial(h.changer.by(r), in)
	if err == nil && in.Place != "" {
		trial.Past, err = h.eventAt(ctx, r, in.Place)
	}
	if trial.Past != nil && (trial.Past.Entity == eventlog.EntityItem || trial.Past.Entity == eventlog.EntityRun) {
		in.Run = trial.Past.Subject
	}
	if err == nil && in.Run != "" {
		var life []eventlog.Event
		if life, err = h.lifeOf(ctx, r, in.Run); err == nil {
			trial.Past = cmp.Or(trial.Past, &life[len(life)-1])
			trial.LedBy = projection.JobFromLog(life, make([]uint64, len(life))).Live.LedBy
		}
	}
	if err != nil {
		return nil, err
	}
	var answer api.RuleTested
	var refusal error
	_, err = h.reader.read(ctx, r, func(st *projection.State) { answer, refusal = trial.Answer(st, h.scheduler.Rulebook().Site) })
	return answer, cmp.Or(err, refusal)
}

// eventAt reads the event at a place.
func (h *rules) eventAt(ctx context.Context, r *request, text string) (*eventlog.Event, error) {
	place, err := eventlog.ParsePlace(text)
	if err != nil || place.Index == eventlog.WholeCommit {
		return nil, api.Errorf(api.Invalid, "place", "%q is not the place of an event: take one from audit.events, such as 4711.00002", text)
	}
	var last uint64
	if _, err := h.reader.read(ctx, r, func(st *projection.State) { last = st.Seq() }); err != nil {
		return nil, err
	}
	var events []eventlog.Event
	if place.Seq > 0 && place.Seq <= last {
		m, err := h.log.Get(ctx, place.Seq)
		if err == nil {
			events, err = eventlog.Decode(m.Body)
		}
		if err != nil {
			return nil, logReadError(err)
		}
	}
	if place.Index >= len(events) {
		return nil, api.Errorf(api.NotFound, "place", "there is no event at %s: see audit.events", text)
	}
	return &events[place.Index], nil
}

// lifeOf reads the events of an item or a run.
func (h *rules) lifeOf(ctx context.Context, r *request, id string) ([]eventlog.Event, error) {
	var job projection.Job
	open, err := h.reader.read(ctx, r, func(st *projection.State) { job = *cmp.Or(st.Run(id), st.Job(id), new(projection.Job)) })
	if err != nil {
		return nil, err
	}
	if job.ID == "" {
		return nil, api.Errorf(api.NotFound, "run", "there is no run or item with the id %q: see run.list", id)
	}
	life, _, err := historyOfJob(ctx, h.log, &job, open)
	return life, err
}
