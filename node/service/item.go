package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
)

// items carries out the verbs of items.
type items struct {
	records   *records
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
}

func (h *items) verbs() map[string]verb {
	return map[string]verb{
		"create": h.create, "create_many": admitBatch(decoded(h.reader, h.createMany)),
		"get": decoded(h.reader, h.get), "list": queries(h.reader, h.reader.ListItems), "count": queries(h.reader, h.reader.CountItems),
		"replace_many": decoded(h.reader, h.replaceMany), "search": queries(h.reader, h.reader.SearchItems),
		"update": h.update, "update_many": decoded(h.reader, h.updateMany), "start": changes(h.changer, command.NewStartItem),
		"cancel": changes(h.changer, command.NewCancelJob), "cancel_many": decoded(h.reader, h.cancelMany),
	}
}

func (h *items) create(ctx context.Context, r *request) (any, error) {
	id := h.scheduler.NewID(eventlog.PrefixItem)

	c, err := command.NewSingleItem(h.changer.by(r), r.body, id)
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, storingMerge(c, id))
}

func (h *items) update(ctx context.Context, r *request) (any, error) {
	c, err := command.NewUpdateItem(h.changer.by(r), r.body)
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, c)
}
