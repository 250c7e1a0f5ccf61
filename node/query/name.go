package query

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// IDOf returns the id of the record that a get names. It fails unless the get has either an id or a name.
func (rd *Reader) IDOf(ctx context.Context, by Caller, entity eventlog.Entity, in api.Get) (string, error) {
	switch {
	case in.Key != "": // the service has replaced that of a schedule, an item or a run
		return "", api.Errorf(api.Invalid, "key", "only schedules, items and runs are found by a key: give an id or a name")
	case in.ID == "" && in.Name == "":
		return "", api.Errorf(api.Invalid, "id", "id is missing: give an id or a name")
	case in.ID != "" && in.Name != "":
		return "", api.Errorf(api.Invalid, "name", "id and name are both given: keep one")
	case in.ID != "":
		return in.ID, nil
	}
	return rd.IDByName(ctx, by, "name", entity, in.Name)
}

// IDByName returns the id of the record with the name in a field of a request. A run has the name of its item,
// trigger, function or automation.
func (rd *Reader) IDByName(ctx context.Context, by Caller, field string, entity eventlog.Entity, name string) (string, error) {
	var found []string // at most two: a second one makes the name ambiguous
	var err error
	switch entity {
	case eventlog.EntityItem, eventlog.EntityRun:
		if entity == eventlog.EntityRun && rd.isItem(ctx, by, name) { // lists of runs show this id until the item starts
			return eventlog.RunOfItem(name), nil
		}

		found, err = rd.jobsNamed(ctx, by, entity, name)
		if err == nil && found == nil && entity == eventlog.EntityRun {
			err = rd.explainUnstarted(ctx, by, field, name)
		}
	case eventlog.EntityTrigger:
		found, err = rd.triggersNamed(ctx, by, name)
	default:
		err = rd.Read(ctx, by, func(st *projection.State) {
			found = nil // a view may be called again
			if r := st.Named(entity, name); r != nil {
				found = []string{r.Header().ID}
			}
		})
	}
	switch {
	case err != nil:
		return "", err
	case len(found) == 0 && mayBeTitle(entity, name):
		const format = "there is no %s named %q%s: see %[4]s.list, and give the id in place of a title"
		return "", api.Errorf(api.NotFound, field, format, entity.Noun(), name, rd.beginning().orEnded(entity), entity)
	case len(found) == 0 && mayBeKey(entity, name):
		return "", api.Errorf(api.NotFound, field, "there is no schedule named %q: if that is its key, give it as key, or use the id from trigger.list", name)
	case len(found) == 0:
		return "", api.Errorf(api.NotFound, field, "there is no %s named %q%s: see %s.list", entity.Noun(), name, rd.beginning().orEnded(entity), entity)
	case len(found) == 1:
		return found[0], nil
	}
	return "", api.Errorf(api.Ambiguous, field, "several %ss are named %q, such as %s and %s: give an id", entity.Noun(), name, found[0], found[1])
}

// isItem says whether a text is the id of an item. A name may also begin as such an id does.
func (rd *Reader) isItem(ctx context.Context, by Caller, text string) (exists bool) {
	if !strings.HasPrefix(text, eventlog.PrefixItem) {
		return false
	}

	err := rd.Read(ctx, by, func(st *projection.State) { exists = st.Job(text) != nil })
	return err == nil && exists
}

// mayBeTitle says whether a name looks like the title of a task, such as shop.charge(id=1). It only chooses the advice in an error.
func mayBeTitle(entity eventlog.Entity, name string) bool {
	isJob := entity == eventlog.EntityItem || entity == eventlog.EntityRun
	return isJob && strings.ContainsAny(name, ".(")
}

// mayBeKey says whether the name of a schedule looks like a key, such as customer/4. It only chooses the advice in an error.
func mayBeKey(entity eventlog.Entity, name string) bool {
	return entity == eventlog.EntityTrigger && strings.Contains(name, "/")
}

// jobsNamed finds two items or runs with a name. Names are often reused, so open ones win over those that have ended.
func (rd *Reader) jobsNamed(ctx context.Context, by Caller, entity eventlog.Entity, name string) (ids []string, _ error) {
	id, err := rd.idByTaskID(ctx, by, entity, name)
	if err != nil || id != "" {
		return []string{id}, err
	}

	allowed, err := rd.allowedTargets(ctx, by)
	if err != nil {
		return nil, err
	}

	late := false
	err = rd.query(ctx, by, func(v *snapshot) {
		seesKeys := rd.RoleOf(by.User).SeesContents()
		named := selection{runs: entity == eventlog.EntityRun, allowed: allowed}.that(func(e *projection.Entry) bool { return e.Name == name && (seesKeys || !e.NamedByKey) })
		for _, of := range []selection{named.only(open()...), named.only(ended()...)} {
			for _, e := range v.newestFirst(of, projection.Cursor{}) {
				if ids = append(ids, of.idOf(e)); len(ids) == 2 {
					break
				}
			}
			if late = v.expired; ids != nil {
				break
			}
		}
	})
	if late {
		return nil, api.Errorf(api.Unavailable, "", "the search for the name has not ended in time: give an id or a key")
	}
	return ids, err
}

// IDByKey returns the id of the open item or run with a key, or else of the newest one that had it. With one_at_a_time,
// that is the head of the key's queue. It also finds the schedule with a key.
func (rd *Reader) IDByKey(ctx context.Context, by Caller, entity eventlog.Entity, key string) (string, error) {
	if entity == eventlog.EntityTrigger {
		return rd.triggerByKey(ctx, by, key)
	}

	var job projection.Job
	var refusal error
	prefer := projection.Queued
	if entity == eventlog.EntityRun {
		prefer = projection.Processing
	}
	err := rd.Read(ctx, by, func(st *projection.State) {
		job = projection.Job{} // a view may be called again
		found := st.ByKey(key, prefer)
		if api.OperationOf(by.Verb).Has(api.TraitSignals) {
			found = st.SignalReceiver(key)
		}

		if head := st.QueueHead(key); head != nil {
			job = *head
		} else if beginningOf(st).kept(found) != nil {
			job = *found
		}
		refusal = by.Scope.CheckJob(st, &job)
	})
	switch {
	case err != nil:
		return "", err
	case api.OperationOf(by.Verb).Role != string(eventlog.RoleSender) && !rd.RoleOf(by.User).SeesContents(): // a sender knows runs by their keys
		return "", errKeyHidden()
	case job.ID == "" && strings.HasSuffix(key, "*"):
		return "", api.Errorf(api.Invalid, "key", "%q stands for many keys: give a whole one, or use %s.list or %[2]s.cancel_many", key, entity)
	case job.ID == "":
		return "", api.Errorf(api.NotFound, "key", "there is no %s with the key %q%s: see %s.list", entity, key, rd.beginning().orEnded(entity), entity)
	case refusal != nil:
		return "", refusal
	case entity == eventlog.EntityRun:
		return job.RunID(), nil
	case job.Kind != projection.KindItem:
		return "", api.Errorf(api.NotFound, "key", "the key %q is that of %s, which has no item: use the operations of runs", key, job.ID)
	}
	return job.ID, nil
}

// filterID returns the id of the item or the trigger in a filter, or "" for an empty filter. It finds a deleted
// trigger by id only.
func (rd *Reader) filterID(ctx context.Context, by Caller, entity eventlog.Entity, idOrName string) (string, error) {
	get := api.GetOf(string(entity), idOrName)
	switch {
	case idOrName == "":
		return "", nil
	case get.Name != "":
		return rd.IDByName(ctx, by, string(entity), entity, get.Name)
	}
	known := false
	if err := rd.Read(ctx, by, func(st *projection.State) { known = lastOf(st, get.ID) != 0 }); err != nil || known {
		return get.ID, err
	}
	return "", api.Errorf(api.NotFound, string(entity), "there is no %s %q%s: see %s.list", entity.Noun(), get.ID, rd.beginning().orEnded(entity), entity)
}

// NameInPlaceOfKey implements access.Names. It gives the name of the function or the automation.
func (rd *Reader) NameInPlaceOfKey(id string) (name string, replaced bool) {
	err := rd.scheduler.Look(func(st *projection.State) {
		if job := st.JobOf(id); job != nil && job.NamedByKey {
			function, automation := record.Target(st, job.Target)
			name, replaced = function.Name+automation.Name, true
		}
	})
	return name, replaced || err != nil
}
