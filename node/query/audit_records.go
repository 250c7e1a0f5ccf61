package query

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// auditedEntities are the entities whose records audit.records finds. Items and runs have searches of their own.
func auditedEntities() []eventlog.Entity {
	entities := []eventlog.Entity{eventlog.EntitySecret, eventlog.EntityVariable}
	for _, kind := range eventlog.Kinds() {
		if kind.Entity != eventlog.EntityItem && kind.Entity != eventlog.EntityRun {
			entities = append(entities, kind.Entity)
		}
	}
	return entities
}

// AuditRecords answers audit.records.
func (rd *Reader) AuditRecords(ctx context.Context, by Caller, in api.AuditRecords) (any, error) {
	limit, err := limitOf("limit", in.Limit, api.PageDefault, api.PageMax)
	if err != nil {
		return nil, err
	}

	entities := auditedEntities()
	if in.Entity != "" {
		if !slices.Contains(entities, eventlog.Entity(in.Entity)) {
			return nil, api.Errorf(api.Invalid, "entity", "audit.records finds no records of %q: use one of %v", in.Entity, entities)
		}
		entities = []eventlog.Entity{eventlog.Entity(in.Entity)}
	}

	sought := recordText(strings.ToLower(in.Text))
	found := []api.AuditedRecord{}
	for _, entity := range entities {
		records, err := rd.recordsWith(ctx, by, entity, sought)
		if err != nil {
			return nil, err
		}
		found = append(found, records...)
	}

	slices.SortFunc(found, func(a, b api.AuditedRecord) int {
		return cmp.Or(sought.rank(a)-sought.rank(b), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return api.AuditedRecords{Records: found[:min(len(found), limit)], Count: len(found)}, nil
}

// recordsWith returns the existing and the deleted records of an entity that match a text.
func (rd *Reader) recordsWith(ctx context.Context, by Caller, entity eventlog.Entity, sought recordText) ([]api.AuditedRecord, error) {
	describe := func(m *eventlog.Meta) api.AuditedRecord {
		return api.AuditedRecord{Entity: string(entity), ID: m.ID, Name: m.Name}
	}

	var found []api.AuditedRecord
	err := rd.Read(ctx, by, func(st *projection.State) {
		found = nil // a view may be called again
		for _, r := range st.Records(entity) {
			found = append(found, describe(r.Header()))
		}
		for id, deletion := range st.Deletions(entity) {
			found = append(found, api.AuditedRecord{Entity: string(entity), ID: id, Name: deletion.Name, Deleted: true})
		}
	})
	found = slices.DeleteFunc(found, func(r api.AuditedRecord) bool { return !sought.matches(r) })
	if err != nil || entity != eventlog.EntityTrigger {
		return found, err
	}

	matches := func(t *projection.Trigger) bool { return sought.matches(describe(t.Header())) }
	take := func(t *projection.Trigger, _ *projection.State) api.AuditedRecord { return describe(t.Header()) }
	triggers, err := scanTriggers(ctx, rd, by, projection.Cursor{}, math.MaxInt, matches, take)
	return append(found, triggers...), err
}

// recordText is a part of a record's name, or its id, in lower case.
type recordText string

func (t recordText) matches(r api.AuditedRecord) bool {
	isLogin := r.Entity == string(eventlog.EntityUser) && strings.Contains(r.ID, string(t)) // other ids are random
	return isLogin || t.isWhole(r) || strings.Contains(strings.ToLower(r.Name), string(t))
}

func (t recordText) isWhole(r api.AuditedRecord) bool {
	return strings.EqualFold(r.ID, string(t)) || strings.EqualFold(r.Name, string(t))
}

// rank puts whole matches before partial ones, and then existing records before deleted ones.
func (t recordText) rank(r api.AuditedRecord) int {
	rank := 0
	if !t.isWhole(r) {
		rank += 2
	}
	if r.Deleted {
		rank++
	}
	return rank
}
