package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// items carries out the verbs of items.
type items struct {
	records   *records
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	reader    *reader
	changer   *changer
}

func (h *items) verbs() map[string]verb {
	return map[string]verb{
		"create": h.records.create, "create_many": decoded(h.reader, h.createMany),
		"get": decoded(h.reader, h.records.get), "list": decoded(h.reader, h.list), "count": decoded(h.reader, h.count),
		"update": h.update, "update_many": decoded(h.reader, h.updateMany),
		"cancel": changes(h.changer, command.NewCancelJob), "cancel_many": decoded(h.reader, h.cancelMany),
	}
}

func (h *items) update(ctx context.Context, r *request) (any, error) {
	c, err := command.NewUpdateItem(h.changer.by(r), r.body)
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, c)
}

func (h *items) count(ctx context.Context, r *request, in api.ItemList) (any, error) {
	match, err := itemFilter(ctx, h.reader, r, in.ItemFilter)
	if err != nil {
		return nil, err
	}
	return count(ctx, h.reader, r, scanItems(in.Key), match)
}

func (h *items) list(ctx context.Context, r *request, in api.ItemList) (any, error) {
	match, err := itemFilter(ctx, h.reader, r, in.ItemFilter)
	if err != nil {
		return nil, err
	}
	p, err := newPage(in.List)
	if err != nil {
		return nil, err
	}
	of := lister{show: h.reader.jobRecords(r, match, func(job *projection.Job, st *projection.State) record.Record { return record.Item(job, st) }).show}
	switch in.Order {
	case "":
		of.next = newestFirst(h.reader, scanItems(in.Key), match, func(job *projection.Job) projection.Cursor {
			return projection.Cursor{Time: job.Created, ID: job.ID}
		})
		return h.reader.list(ctx, r, p, of)
	case api.OrderDue:
		return h.reader.listByDue(ctx, r, p, of, scanItems(in.Key), match)
	}
	return nil, api.Errorf(api.Invalid, "order", "%q is not an order: use %q, or leave it out for the newest first", in.Order, api.OrderDue)
}
