package service

import (
	"context"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/template"
	"github.com/belfryhq/belfry/projection"
)

// functions carries out the verbs of functions that other definitions do not have, and those that check the code.
type functions struct {
	records   *records
	checker   *codeChecker
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	reader    *reader
	changer   *changer
}

func (h *functions) verbs() map[string]verb {
	return map[string]verb{
		"create": h.create, "update": h.update, "versions": decoded(h.reader, h.versions), "run": decoded(h.reader, h.records.run),
		"templates": decoded(h.reader, h.templates),
	}
}

func (h *functions) templates(ctx context.Context, r *request, _ api.TemplatesInput) (any, error) {
	_, err := h.reader.read(ctx, r, func(*projection.State) {}) // checks the caller
	return api.FunctionTemplates{Templates: template.All()}, err
}

func (h *functions) create(ctx context.Context, r *request) (any, error) {
	c, err := command.NewCreateOf(h.changer.by(r), eventlog.EntityFunction, r.body, h.scheduler.NewID(eventlog.PrefixFunction))
	if err == nil {
		err = h.scheduler.CheckLeader() // it has the code checked
	}
	if err != nil {
		return nil, err
	}
	return h.withCode(ctx, r, c, c.Name(), c.Function().Pool, &c.Function().Code)
}

func (h *functions) update(ctx context.Context, r *request) (any, error) {
	c, err := command.NewUpdate(h.changer.by(r), eventlog.EntityFunction, r.body, "")
	if err == nil {
		err = h.scheduler.CheckLeader() // it has the code checked
	}
	if err != nil {
		return nil, err
	}
	// The check runs on the pool that the function will have.
	var name, pool string
	var code *string
	if _, err := h.scheduler.Read(ctx, func(st *projection.State) {
		f := st.FunctionByRef(c.ID, true)
		if f == nil {
			return // the decision returns the error
		}
		next := f.FunctionSpec
		_ = eventlog.Merge(&next, c.Fields.JSON, nil) // the decision returns the error
		if name, pool = f.Name, next.Pool; next.Code != f.Code {
			code = &next.Code
		}
	}); err != nil {
		return nil, err
	}
	answer, err := h.withCode(ctx, r, c, name, pool, code)
	if f, ok := answer.(*api.Function); ok && code != nil {
		f.Note = strings.TrimSpace(f.Note + "\n" + h.reader.oldCodeNote(f.ID, f.Version))
	}
	return answer, err
}

// withCode checks the code, if any, on its pool, then decides the command. It does not check the code of a
// repeated request again.
func (h *functions) withCode(ctx context.Context, r *request, c command.Command, name, pool string, code *string) (any, error) {
	past, err := h.changer.past(ctx, r)
	if err != nil {
		return nil, err
	}
	var note string
	if code != nil && len(past) == 0 {
		if note, err = h.checker.check(ctx, name, pool, *code); err != nil {
			return nil, err
		}
	}
	answer, err := h.changer.change(ctx, r, c)
	if f, ok := answer.(*api.Function); ok {
		f.Note = note
	}
	return answer, err
}

// versions reads a page of the versions of a function's code from the log.
func (h *functions) versions(ctx context.Context, r *request, in api.VersionsInput) (any, error) {
	after := 0
	if in.Cursor != "" {
		var err error
		if after, err = strconv.Atoi(in.Cursor); err != nil {
			return nil, api.Errorf(api.Invalid, "cursor", "the cursor is not valid: pass the next of the page before, or begin without one")
		}
	}
	f, err := h.reader.find(ctx, r, eventlog.EntityFunction, api.Get{ID: in.ID, Name: in.Name})
	if err != nil {
		return nil, err
	}
	events, _, err := history(ctx, h.log, f.Header().ID, f.Header().Seq)
	if err != nil {
		return nil, err
	}
	answer, size := api.FunctionVersions{Versions: []api.FunctionVersion{}}, 0
	for n := range events {
		v := api.FunctionVersion{ModifiedDate: events[n].Time, ModifiedBy: events[n].Actor}
		switch d := events[n].Data.(type) {
		case *eventlog.FunctionCreated:
			v.Version, v.Code = d.Version, d.Code
		case *eventlog.Updated:
			var changed eventlog.FunctionSpec
			if err := d.Apply(&changed); err != nil {
				return nil, logReadError(err)
			}
			v.Version, v.Code = changed.Version, changed.Code
		}
		if v.Version <= after { // or the update did not change the code
			continue
		}
		raw, err := json.Marshal(v)
		if err != nil {
			return nil, encodeError(err)
		}
		if size += len(raw); size > api.PageBytesMax && len(answer.Versions) > 0 {
			answer.Next = strconv.Itoa(answer.Versions[len(answer.Versions)-1].Version)
			break
		}
		answer.Versions = append(answer.Versions, v)
	}
	return answer, nil
}
