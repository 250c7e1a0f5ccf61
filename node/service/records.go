package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// records carries out the verbs that work in the same way for several kinds of records. Definitions share all of them,
// triggers and items some.
type records struct {
	kind      eventlog.Kind
	scheduler *scheduler.Scheduler
	reader    *reader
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
	c, err := command.NewCreateOf(h.changer.by(r), h.kind.Entity, r.body, h.scheduler.NewID(h.kind.Prefix))
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, c)
}

func (h *records) update(ctx context.Context, r *request) (any, error) {
	c, err := command.NewUpdate(h.changer.by(r), h.kind.Entity, r.body, "")
	if err != nil {
		return nil, err
	}
	return h.changer.change(ctx, r, c)
}

func (h *records) newDelete(by command.By, in api.Delete) (command.Delete, error) {
	return command.Delete{By: by, Entity: h.kind.Entity, ID: in.ID, IfRevision: in.IfRevision}, nil
}

func (h *records) get(ctx context.Context, r *request, in api.Get) (any, error) {
	return h.reader.find(ctx, r, h.kind.Entity, in)
}

// list lists definitions, the newest first.
func (h *records) list(ctx context.Context, r *request, in api.NamedList) (any, error) {
	p, err := newPage(in.List)
	if err != nil {
		return nil, err
	}
	named := nameFilter(in.Name)
	match := func(found projection.Record) bool { return named(found.Header().Name) }
	next := func(after projection.Cursor, limit int) (places []projection.Cursor, more bool, err error) {
		err = h.scheduler.Look(func(st *projection.State) {
			for _, found := range st.Records(h.kind.Entity) {
				at := projection.Cursor{Time: found.Header().CreatedDate, ID: found.Header().ID}
				if match(found) && (after.ID == "" || comparePlaces(at, after) < 0) {
					places = append(places, at)
				}
			}
		})
		return places[:min(len(places), limit)], len(places) > limit, err
	}
	return h.reader.list(ctx, r, p, lister{next: next, show: h.reader.namedRecords(r, h.kind.Entity, match)})
}

// count counts definitions.
func (h *records) count(ctx context.Context, r *request, in api.NamedList) (any, error) {
	n, named := 0, nameFilter(in.Name)
	_, err := h.reader.read(ctx, r, func(st *projection.State) {
		n = 0 // a view may be called again
		for _, found := range st.Records(h.kind.Entity) {
			if named(found.Header().Name) {
				n++
			}
		}
	})
	return api.Counted{Count: n}, err
}

// run starts a run of a function or an automation now.
func (h *records) run(ctx context.Context, r *request, in api.Call) (any, error) {
	c, err := command.NewCall(h.changer.by(r), in, h.kind.Entity, h.scheduler.NewID(eventlog.PrefixRun))
	if err != nil {
		return nil, err
	}
	return h.changer.startRun(ctx, r, c, c.Run)
}
