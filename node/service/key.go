package service

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// takesKey says whether a verb takes the id of an item or a run, and so a key in its place.
func takesKey(verb string) bool {
	entity, action := split(verb)
	return entity == string(eventlog.EntityItem) && takesID(verb) ||
		entity == string(eventlog.EntityRun) && (takesID(verb) || action == "signal" || action == "skip" || action == "resolve" || action == "reopen")
}

// byKey lets callers give a key where a verb takes an id. Like byName, it changes a copy of the request.
func (ch *changer) byKey(entity eventlog.Entity, do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		key, _ := r.body.Text("key")
		if key == "" {
			return do(ctx, r) // it has no key, or the verb says what is wrong
		}
		switch update := r.verb == "item.update"; {
		case update && r.body.Has("id"):
			return do(ctx, r) // the record as it was read: the update refuses another key
		case r.body.Has("id") || r.body.Has("name") && !update && r.verb != "run.signal":
			return nil, api.Errorf(api.Invalid, "key", "key stands in place of id and name: keep one")
		}
		id, err := ch.idOfRepeated(ctx, r, entity) // another item may have the key by now
		if err == nil && id == "" {
			id, err = ch.reader.idByKey(ctx, r, entity, key)
		}
		if err != nil {
			return nil, err
		}
		return do(ctx, r.withID(id, "key"))
	}
}

// idByKey returns the id of the open item or run with a key, or else of the newest one that had it.
func (rd *reader) idByKey(ctx context.Context, r *request, entity eventlog.Entity, key string) (string, error) {
	var job projection.Job
	prefer := projection.Queued
	if entity == eventlog.EntityRun {
		prefer = projection.Processing
	}
	_, err := rd.read(ctx, r, func(st *projection.State) {
		job = projection.Job{} // a view may be called again
		if found := st.ByKey(key, prefer); found != nil {
			job = *found
		}
	})
	switch {
	case err != nil:
		return "", err
	case r.verb != "run.signal" && !rd.roleOf(r).SeesContents(): // a sender knows runs by their keys
		return "", errKeyHidden()
	case job.ID == "" && strings.HasSuffix(key, "*"):
		return "", api.Errorf(api.Invalid, "key", "%q stands for many keys: give a whole one, or use %s.list or %[2]s.cancel_many", key, entity)
	case job.ID == "":
		return "", api.Errorf(api.NotFound, "key", "there is no %s with the key %q: see %s.list", entity, key, entity)
	case entity == eventlog.EntityRun:
		return job.RunID(), nil
	case job.Kind != projection.KindItem:
		return "", api.Errorf(api.NotFound, "key", "the key %q is that of %s, which has no item: use the verbs of runs", key, job.ID)
	}
	return job.ID, nil
}

// keyFilter selects a key with its numbered ones, or with a * at its end all keys that begin so. "" selects everything.
func keyFilter(pattern string) func(key string) bool {
	if prefix, many := strings.CutSuffix(pattern, "*"); many {
		return func(key string) bool { return key != "" && strings.HasPrefix(key, prefix) }
	}
	return func(key string) bool {
		return pattern == "" || strings.HasPrefix(key, pattern) && (key == pattern || projection.FamilyOf(key) == pattern)
	}
}

// scanItems returns a scan over the items that keyFilter may select, or a few more.
func scanItems(pattern string) scanOf[projection.Job] {
	prefix := strings.TrimSuffix(pattern, "*")
	if prefix == "" {
		return (*projection.State).ScanItems
	}
	return func(st *projection.State, from projection.Cursor, steps, limit int, match func(*projection.Job) bool) ([]projection.Job, projection.Cursor, bool) {
		return st.ScanItemsWithKey(prefix, from, steps, limit, match)
	}
}
