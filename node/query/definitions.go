package query

import (
	"context"
	"math"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// triggerSteps is how many triggers one read of the state visits. That takes about a millisecond, so readers do not delay
// decisions.
const triggerSteps = 10_000

// ListDefinitions lists the records of one kind, the newest first.
func (rd *Reader) ListDefinitions(ctx context.Context, by Caller, entity eventlog.Entity, in api.NamedList) (Page, error) {
	p, err := newPage(in.List)
	if err != nil {
		return Page{}, err
	}
	named := nameFilter(in.Name)
	var records []record.Record
	if err := rd.Read(ctx, by, func(st *projection.State) {
		records = nil // a view may be called again
		now := rd.present(st)
		for _, r := range st.Records(entity) {
			if len(records) <= p.limit && named(r.Header().Name) && by.Scope.InProject(st, r) && (p.last.ID == "" || placeOf(r.Header()).Compare(p.last.Cursor) < 0) {
				records = append(records, now.complete(recordOf(r, st)))
			}
		}
	}); err != nil {
		return Page{}, err
	}
	return rd.pageOf(p, records)
}

// CountDefinitions counts the records of one kind.
func (rd *Reader) CountDefinitions(ctx context.Context, by Caller, entity eventlog.Entity, in api.NamedList) (api.Counted, error) {
	var all []projection.Record
	err := rd.Read(ctx, by, func(st *projection.State) {
		all = st.Records(entity)
		if by.Scope.Project != "" {
			all = slices.DeleteFunc(slices.Clone(all), func(r projection.Record) bool { return !by.Scope.InProject(st, r) })
		}
	})
	n, named := 0, nameFilter(in.Name)
	for _, r := range all {
		if named(r.Header().Name) {
			n++
		}
	}
	return api.Counted{Count: n}, err
}

// ListTriggers answers trigger.list.
func (rd *Reader) ListTriggers(ctx context.Context, by Caller, in api.TriggerList) (Page, error) {
	match, err := rd.triggerFilter(ctx, by, in)
	if err != nil {
		return Page{}, err
	}
	p, err := newPage(in.List)
	if err != nil {
		return Page{}, err
	}
	records, err := scanTriggers(ctx, rd, by, p.last.Cursor, p.limit+1, match, func(t *projection.Trigger, st *projection.State) record.Record { return recordOf(t, st) })
	if err != nil {
		return Page{}, err
	}
	return rd.pageOf(p, records)
}

// CountTriggers answers trigger.count.
func (rd *Reader) CountTriggers(ctx context.Context, by Caller, in api.TriggerList) (api.Counted, error) {
	match, err := rd.triggerFilter(ctx, by, in)
	if err != nil {
		return api.Counted{}, err
	}
	found, err := scanTriggers(ctx, rd, by, projection.Cursor{}, math.MaxInt, match, func(*projection.Trigger, *projection.State) struct{} { return struct{}{} })
	return api.Counted{Count: len(found)}, err
}

func (rd *Reader) triggerFilter(ctx context.Context, by Caller, in api.TriggerList) (func(*projection.Trigger) bool, error) {
	function, err := rd.refFilter(ctx, by, eventlog.EntityFunction, "function", in.Function)
	named := nameFilter(in.Name)
	zone := command.ReadZone(in.TimeZone)
	if err == nil {
		_, err = command.Zones(rd.scheduler.Zone).Find("time_zone", zone)
	}
	match := func(t *projection.Trigger) bool {
		return (in.Active == nil || bool(t.Active) == *in.Active) && (function == "" || t.Target() == function) &&
			(in.TimeZone == "" || t.TimeZone == zone) && named(t.Name)
	}
	if err != nil {
		return nil, err
	}
	return rd.withKeyAndData(ctx, by, in, match)
}

// scanTriggers takes something of each trigger in the caller's scope that matches, the newest first, up to a limit.
// take runs with the state's lock.
func scanTriggers[T any](ctx context.Context, rd *Reader, by Caller, after projection.Cursor, limit int,
	match func(*projection.Trigger) bool, take func(*projection.Trigger, *projection.State) T,
) (all []T, err error) {
	for done := false; !done && len(all) < limit && err == nil; {
		from, before := after, len(all)
		err = rd.Read(ctx, by, func(st *projection.State) {
			all = all[:before] // a view may be called again
			_, after, done = st.ScanTriggers(from, triggerSteps, 1, func(t *projection.Trigger) (enough bool) {
				if match(t) && by.Scope.AllowsSchedule(st, t) {
					all = append(all, take(t, st))
				}
				return len(all) == limit
			})
		})
	}
	return all, err
}

func (rd *Reader) pageOf(p *page, records []record.Record) (Page, error) {
	for _, rec := range records {
		rec = rd.InWords(rec)
		if f, ok := rec.(*api.Function); ok {
			f.Files, f.Lock = nil, "" // a hundred functions may include the same folder, and would need a page each
		}
		if err := p.add(rec, placeOf(rec.Header())); err != nil {
			return Page{}, err
		}
	}
	return p.answer(), nil
}

func placeOf(m *api.Meta) projection.Cursor { return projection.Cursor{Time: m.CreatedDate, ID: m.ID} }
