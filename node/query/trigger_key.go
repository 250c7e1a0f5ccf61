package query

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"math"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// triggerByKey returns the id of the trigger with a key. Only the ledger finds a deleted one.
func (rd *Reader) triggerByKey(ctx context.Context, by Caller, key string) (string, error) {
	id := api.TriggerID(key)

	var exists, isDeleted bool
	err := rd.Read(ctx, by, func(st *projection.State) {
		t := st.Trigger(id)
		exists = t != nil && t.Key == key
		isDeleted = t == nil && st.Deletion(eventlog.EntityTrigger, id).Seq != 0
	})

	switch {
	case err != nil:
		return "", err
	case !rd.RoleOf(by.User).SeesContents():
		return "", errKeyHidden()
	case exists, isDeleted && by.Verb == "trigger.ledger":
		return id, nil
	case strings.HasSuffix(key, "*"):
		return "", api.Errorf(api.Invalid, "key", "%q stands for many keys: give a whole one, or use trigger.list, pause_many, resume_many or delete_many", key)
	}
	return "", api.Errorf(api.NotFound, "key", "there is no schedule with the key %q: see trigger.list", key)
}

// triggersNamed returns the ids of at most two triggers with a name. Those with a key count only if there is no other: they
// have their function's name by default, so a customer's save would otherwise make the name of a team's schedule ambiguous.
func (rd *Reader) triggersNamed(ctx context.Context, by Caller, name string) ([]string, error) {
	scan := func(hasKey bool) ([]string, error) {
		named := func(t *projection.Trigger) bool { return t.Name == name && (t.Key != "") == hasKey }
		return scanTriggers(ctx, rd, by, projection.Cursor{}, 2, named, func(t *projection.Trigger, _ *projection.State) string { return t.ID })
	}

	if ids, err := scan(false); len(ids) > 0 || err != nil {
		return ids, err
	}
	return scan(true)
}

// withKeyAndData narrows a filter of triggers by key and where. Both need a role that sees contents.
func (rd *Reader) withKeyAndData(ctx context.Context, by Caller, in api.TriggerList, others func(*projection.Trigger) bool) (func(*projection.Trigger) bool, error) {
	if in.Key != "" {
		seesKeys, err := rd.seesContents(ctx, by)
		if err != nil {
			return nil, err
		}
		if !seesKeys {
			return nil, errKeyHidden()
		}
	}

	keyed := keyFilter(in.Key)
	match := func(t *projection.Trigger) bool { return keyed(t.Key) && others(t) }

	s, err := rd.newSearch(ctx, by, in.Where)
	if err != nil || len(s.where) == 0 {
		return match, err
	}

	found, err := rd.triggersWithData(ctx, by, s.where, match)
	return func(t *projection.Trigger) bool {
		data, isFound := found[t.ID]
		return isFound && match(t) && (bytes.Equal(data, t.Data) || matches(s.where, t.Data))
	}, err
}

// triggersWithData returns the data that fits where, by the id of its trigger. It searches without the state's lock, since
// the data of each trigger may be large.
func (rd *Reader) triggersWithData(ctx context.Context, by Caller, where api.Where, among func(*projection.Trigger) bool) (map[string]jsontext.Value, error) {
	type candidate struct {
		id   string
		data jsontext.Value // events replace it, and never write into it
	}
	all, err := scanTriggers(ctx, rd, by, projection.Cursor{}, math.MaxInt, among, func(t *projection.Trigger, _ *projection.State) candidate {
		return candidate{t.ID, t.Data}
	})
	if err != nil {
		return nil, err
	}

	found := map[string]jsontext.Value{}
	for _, c := range all {
		if ctx.Err() != nil {
			return nil, api.Errorf(api.Unavailable, "where", "the search has not ended in time: narrow it by key or function")
		}
		if matches(where, c.data) {
			found[c.id] = c.data
		}
	}
	return found, nil
}

// SelectTriggers lists the triggers for a bulk change, the newest first. applies runs with the state's lock.
func (rd *Reader) SelectTriggers(ctx context.Context, by Caller, in api.TriggerList, applies func(*projection.Trigger) bool) (Found, error) {
	match, err := rd.triggerFilter(ctx, by, in)
	if err != nil {
		return Found{}, err
	}

	selects := func(t *projection.Trigger) bool { return match(t) && applies(t) }
	all, err := scanTriggers(ctx, rd, by, projection.Cursor{}, math.MaxInt, selects, func(t *projection.Trigger, _ *projection.State) Selected {
		return Selected{ID: t.ID, Created: t.CreatedDate, Revision: t.Revision}
	})
	return Found{Count: len(all), First: all[:min(len(all), foundMax)]}, err
}
