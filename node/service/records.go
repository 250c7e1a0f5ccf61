package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
)

// records carries out the verbs that work in the same way for several kinds of records. Definitions share all of them,
// triggers and items some.
type records struct {
	kind      eventlog.Kind
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
}

// verbs returns the verbs that all definitions share.
func (h *records) verbs() map[string]verb {
	return map[string]verb{
		"create": h.create, "get": decoded(h.reader, h.get), "list": decoded(h.reader, h.list), "count": decoded(h.reader, h.count),
		"update": h.update, "delete": changes(h.changer, h.newDelete),
	}
}

func (h *records) create(ctx context.Context, r *request) (any, error) {
	if err := h.checkUserOptions(r); err != nil {
		return nil, err
	}

	c, err := command.NewCreateOf(h.changer.by(r), h.kind.Entity, r.body, h.scheduler.NewID(h.kind.Prefix))
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, c)
}

func (h *records) update(ctx context.Context, r *request) (any, error) {
	if err := h.checkUserOptions(r); err != nil {
		return nil, err
	}

	c, err := command.NewUpdate(h.changer.by(r), h.kind.Entity, r.body, "")
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, c)
}

// checkUserOptions keeps a request from a leader of 0.7.0, which would make an editor with a free field access_role.
func (h *records) checkUserOptions(r *request) error {
	if h.kind.Entity != eventlog.EntityUser || !command.HasUserOptions(r.body) {
		return nil
	}
	return h.scheduler.CheckLevel(eventlog.LevelSafeDefaults)
}

func (h *records) newDelete(by command.By, in api.Delete) (command.Delete, error) {
	return command.Delete{By: by, Entity: h.kind.Entity, ID: in.ID, IfRevision: in.IfRevision}, nil
}

func (h *records) get(ctx context.Context, r *request, in api.Get) (any, error) {
	return h.reader.Find(ctx, r.caller(), h.kind.Entity, in)
}

func (h *records) list(ctx context.Context, r *request, in api.NamedList) (any, error) {
	return h.reader.ListDefinitions(ctx, r.caller(), h.kind.Entity, in)
}

func (h *records) count(ctx context.Context, r *request, in api.NamedList) (any, error) {
	return h.reader.CountDefinitions(ctx, r.caller(), h.kind.Entity, in)
}

// run starts a run of a function or an automation now.
func (h *records) run(ctx context.Context, r *request, in api.Call) (any, error) {
	c, err := command.NewCall(h.changer.by(r), in, h.kind.Entity, h.scheduler.NewID(eventlog.PrefixRun))
	if err != nil {
		return nil, err
	}
	return h.changer.startRun(ctx, r, c, c.Run)
}
