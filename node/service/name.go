package service

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// nameSearch finds the record with a name. Names are often reused, so an open record wins over those that
// have ended.
type nameSearch struct {
	open, ended []string // ids, at most two of each: a second one makes it ambiguous
}

// add adds a record with the name. It returns true when the result is certain.
func (n *nameSearch) add(id string, open bool) (enough bool) {
	if open {
		n.open = append(n.open, id)
	} else if len(n.ended) < 2 {
		n.ended = append(n.ended, id)
	}
	return len(n.open) == 2
}

// idByName returns the id of the record with a name. A run has the name of its item, trigger, function or
// automation.
func (rd *reader) idByName(ctx context.Context, r *request, entity eventlog.Entity, name string) (string, error) {
	var search nameSearch
	var err error
	switch entity {
	case eventlog.EntityItem:
		err = searchJobs(ctx, rd, r, (*projection.State).ScanItems, name, func(job *projection.Job) string { return job.ID }, &search)
	case eventlog.EntityRun:
		err = searchJobs(ctx, rd, r, (*projection.State).ScanRuns, name, (*projection.Job).RunID, &search)
	case eventlog.EntityTrigger:
		err = visit(ctx, rd, r, (*projection.State).ScanTriggers, func(t *projection.Trigger) (more bool) {
			return t.Name != name || !search.add(t.ID, true)
		})
	default:
		_, err = rd.read(ctx, r, func(st *projection.State) {
			search = nameSearch{} // a view may be called again
			if found := st.Named(entity, name); found != nil {
				search.add(found.Header().ID, true)
			}
		})
	}
	found := search.open
	if len(found) == 0 {
		found = search.ended
	}
	switch {
	case err != nil:
		return "", err
	case len(found) == 0:
		return "", api.Errorf(api.NotFound, "name", "there is no %s named %q: see %s.list", entity, name, entity)
	case len(found) == 1:
		return found[0], nil
	}
	return "", api.Errorf(api.Ambiguous, "name", "several %ss are named %q, such as %s and %s: give an id", entity, name, found[0], found[1])
}

// searchJobs finds items or runs with a name.
func searchJobs(ctx context.Context, rd *reader, r *request, over scanOf[projection.Job], name string, idOf func(*projection.Job) string, search *nameSearch) error {
	seesKeys, err := rd.seesContents(ctx, r)
	if err != nil {
		return err
	}
	return visit(ctx, rd, r, over, func(job *projection.Job) (more bool) {
		return job.Name != name || job.NamedByKey && !seesKeys || !search.add(idOf(job), job.Live != nil)
	})
}

// takesID says whether a verb takes the id of a record. function.run and automation.run look names up
// themselves.
func takesID(verb string) bool {
	switch _, action := split(verb); action {
	case "get", "update", "delete", "pause", "resume", "preview", "cancel", "retry", "versions", "logs", "test", "messages", "renew", "deliveries":
		return true
	default:
		return verb == "trigger.run"
	}
}

// byName lets callers name a record where a verb takes its id. It changes a copy of the request.
// The original stays as the caller sent it: its digest must not change, and a node to which it is
// forwarded looks the name up itself.
func (ch *changer) byName(entity eventlog.Entity, do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		name, _ := r.body.Text("id")
		if name == "" || api.GetOf(string(entity), name).ID != "" || r.body.Has("name") && !strings.HasSuffix(r.verb, ".update") {
			return do(ctx, r) // it has an id, or the verb says what is wrong
		}
		id, err := ch.idOfRepeated(ctx, r, entity)
		if err == nil && id == "" {
			id, err = ch.reader.idByNameIn(ctx, r, "id", entity, name)
		}
		if err != nil {
			return nil, err
		}
		return do(ctx, r.withID(id))
	}
}

// withID returns a copy of the request whose body has an id, and lacks some fields.
func (r *request) withID(id string, without ...string) *request {
	named := *r
	named.body = r.body.With(map[string]string{"id": id}, without...)
	return &named
}

// idOfRepeated returns the id of the record that a repeated request was about, or "" for a new request. The
// first one may have renamed or deleted the record.
func (ch *changer) idOfRepeated(ctx context.Context, r *request, entity eventlog.Entity) (string, error) {
	past, err := ch.past(ctx, r)
	if err != nil || len(past) == 0 {
		return "", err
	}
	about := lastAbout(past, entity).event
	if d, ok := about.Data.(*eventlog.RunCreated); ok {
		return d.RetryOf, nil
	}
	return api.Prefix(string(entity)) + eventlog.Suffix(about.Subject), nil
}

// filterID returns the id of the item or the trigger in a filter, or "" for an empty filter. It finds a deleted
// trigger by id only.
func (rd *reader) filterID(ctx context.Context, r *request, entity eventlog.Entity, idOrName string) (string, error) {
	get := api.GetOf(string(entity), idOrName)
	switch {
	case idOrName == "":
		return "", nil
	case get.Name != "":
		return rd.idByNameIn(ctx, r, string(entity), entity, get.Name)
	}
	known := false
	if _, err := rd.read(ctx, r, func(st *projection.State) { known = lastOf(st, get.ID) != 0 }); err != nil || known {
		return get.ID, err
	}
	return "", api.Errorf(api.NotFound, string(entity), "there is no %s %q: see %s.list", entity, get.ID, entity)
}

// idByNameIn is idByName for a name in another field than "name". Errors name that field.
func (rd *reader) idByNameIn(ctx context.Context, r *request, field string, entity eventlog.Entity, name string) (string, error) {
	id, err := rd.idByName(ctx, r, entity, name)
	if api.FieldOf(err) == "name" {
		err = api.InField(err, field)
	}
	return id, err
}
