package service

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// changer decides the commands of requests, recognises repeated requests, and answers with the record.
type changer struct {
	scheduler  *scheduler.Scheduler
	reader     *query.Reader
	logger     *slog.Logger
	signatures signatures
	bulks      *bulkMemories
}

// by returns the author, time and cause of the request's events.
func (ch *changer) by(r *request) command.By {
	return command.By{
		User: r.user, Now: eventlog.TimeOf(time.Now()), Cause: r.cause, CauseIndex: -1, Digest: cmp.Or(r.keyedDigest, r.digest), Zones: ch.scheduler.Zone,
		FromRun: r.fromRun, Trace: r.trace, Scope: r.scope(), SameData: ch.scheduler.SameData, Decrypt: ch.scheduler.Decrypt,
	}
}

// do decides the command of a request. If the request was carried out before, it returns the
// events of that time as past.
func (ch *changer) do(ctx context.Context, r *request, view scheduler.View, c command.Command) (answer scheduler.Answer, past []pastEvent, err error) {
	return ch.once(ctx, r, func(known []uint64) (scheduler.Answer, error) {
		return ch.scheduler.Do(ctx, scheduler.Request{Commands: []command.Command{c}, View: view, Once: r.once(), Known: known, Election: r.election})
	})
}

// store decides the command of a request, and returns its refusal. A repeated request succeeds.
func (ch *changer) store(ctx context.Context, r *request, c command.Command) error {
	answer, past, err := ch.do(ctx, r, nil, c)
	if err != nil || len(past) > 0 {
		return err
	}
	return answer.Results[0].Err
}

// decide decides commands of a request, and notes whether anything is stored.
func (ch *changer) decide(ctx context.Context, r *request, of scheduler.Request) (scheduler.Answer, error) {
	of.Election = r.election
	answer, err := ch.scheduler.Do(ctx, of)
	if err == nil {
		r.note(answer)
	}
	return answer, err
}

// view is a record in the state, as of one read.
type view struct {
	entity eventlog.Entity
	id     string
	rec    record.Record     // nil if the state lacks it
	target projection.Record // to which rec gives data, or nil
}

func (v *view) see(st *projection.State) {
	v.rec = query.RecordIn(st, v.entity, v.id)
	if v.rec == nil && v.entity == eventlog.EntityItem {
		if job := st.MergedInto(v.id); job != nil {
			v.rec = query.RecordIn(st, v.entity, job.ID)
		}
	}

	v.target = targetOf(st, v.rec)
}

// change decides a command for one record, and answers with the record.
func (ch *changer) change(ctx context.Context, r *request, c command.Command) (any, error) {
	if r.dryRun {
		return ch.try(ctx, r, c)
	}
	var v view
	v.entity, v.id = c.Target()
	answer, past, err := ch.do(ctx, r, v.see, c)
	if err != nil {
		return nil, err
	}
	if len(past) > 0 {
		rec, err := ch.repeated(ctx, lastAbout(past, v.entity))
		if err != nil {
			return nil, err
		}

		v.rec, _ = rec.(record.Record)
		err = ch.scheduler.Read(ctx, func(st *projection.State) { v.target = targetOf(st, v.rec) })
		if err != nil {
			return nil, err
		}

		ch.signatures.noteMissingData(v.rec, v.target)
		ch.noteDelivery(v.rec)
		return withWarning(rec, keyWarningIn(past)), nil
	}

	rec, err := ch.outcome(ctx, c, v, answer.Results[0].Err)
	return withWarning(rec, answer.Results[0].Warning), err
}

// outcome answers with the record of a command. A create of an existing id succeeds if the record has the same
// content, or was created with it: the caller may have lost the first answer. If that is an item which was canceled since,
// the answer has both the record and an error, because nothing will run.
func (ch *changer) outcome(ctx context.Context, c command.Command, v view, err error) (any, error) {
	if existing, ok := errors.AsType[*command.ExistingError](err); ok && v.id != existing.ID {
		v.id = existing.ID
		if err = ch.scheduler.Read(ctx, v.see); err != nil {
			return nil, err
		}
	} else if ok {
		err = nil // the caller has seen it
	}
	create, creates := c.(command.Create)
	if err != nil && (!creates || api.AsError(err).Entity == "" || v.rec == nil) {
		return nil, err
	}
	if v.rec == nil {
		return api.Deleted{ID: v.id, Deleted: true}, nil
	}
	rec := ch.reader.InWords(v.rec)
	ch.signatures.noteMissingData(rec, v.target)
	ch.noteDelivery(rec)
	if err == nil {
		return rec, nil
	}
	head := rec.Header()
	events, _, unread := ch.reader.HistoryUpTo(ctx, v.id, head.Revision, head.Seq)
	if api.Is(unread, api.NotFound) { // a cut is clearing the item
		return nil, err
	} else if unread != nil {
		return nil, unread
	}
	first := len(events) - 1
	for first > 0 && !events[first].Creates() {
		first--
	}
	same, differs := false, []string(nil)
	if unread := ch.scheduler.Look(func(st *projection.State) { same, differs = create.Repeats(events[first:], st) }); unread != nil {
		return nil, unread
	}
	switch item, isItem := rec.(*api.Item); {
	case !same:
		if ended := isItem && item.Status.Final(); len(differs) > 0 && !ended {
			err = api.Errorf(api.AlreadyExists, "id", "%s exists with another %s: choose another id, or update it", v.id, strings.Join(differs, ", "))
		}
		return nil, err
	case isItem && item.Status == api.Canceled:
		return rec, api.Errorf(api.AlreadyExists, "id", "%s was created before and then canceled, so it will not run: to schedule it again, choose another id", v.id)
	}
	return rec, nil
}

// repeated answers a repeated request with the record as it was after the first one. The names of other records in it may
// not be stored yet: read the state afterwards.
func (ch *changer) repeated(ctx context.Context, past pastEvent) (any, error) {
	rec, err := ch.reader.RecordAfter(ctx, past.event, past.seq)
	if err == nil && rec == nil {
		return api.Deleted{ID: past.event.Subject, Deleted: true}, nil
	}
	return rec, err
}

// newRunID returns an id for a run of a trigger. For a repetition of a run, trigger is the id of that run.
func (ch *changer) newRunID(trigger string) string {
	return ch.scheduler.NewRunID(eventlog.PartitionOf(eventlog.EntityTrigger, trigger))
}

// startRun decides a command that creates a run, and answers with the run. A repeated request
// gets the run that it created before.
func (ch *changer) startRun(ctx context.Context, r *request, c command.Command, run string) (any, error) {
	answer, past, err := ch.do(ctx, r, nil, c)
	warning := keyWarningIn(past)
	if err == nil && len(past) == 0 {
		err = answer.Results[0].Err
		warning = answer.Results[0].Warning
	}
	if existing, ok := errors.AsType[*command.ExistingError](err); ok {
		kept, err := ch.reader.Run(ctx, r.caller(), existing.ID)
		return withWarning(kept, warning), err
	}
	if err != nil {
		return nil, err
	}
	if again, is := c.(command.Call); is && len(past) == 0 && answer.Results[0].Events == 0 {
		return nil, errRepeated(ctx, ch.reader, r, again.New.RetryOf)
	}
	if len(past) > 0 {
		if run = runMadeBy(past); run == "" {
			return nil, idReused(past[0])
		}
	}

	started, err := ch.reader.Run(ctx, r.caller(), run)
	return withWarning(started, warning), err
}

func runMadeBy(past []pastEvent) string {
	for _, d := range past {
		switch d := d.event.Data.(type) {
		case *eventlog.RunCreated:
			return d.Run
		case *eventlog.TriggerFired:
			return d.Run
		}
	}
	return ""
}
