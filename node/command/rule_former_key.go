package command

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// formerKeysMax bounds the former keys of a rule, as each cancel evaluates all of them.
const formerKeysMax = 10

// keepingFormerKey adds the present key of a rule to the update that replaces it, if open items have that key. It also
// forgets the earlier keys whose items have ended.
func keepingFormerKey(state *projection.State, r *projection.Rule, update *eventlog.Updated, now eventlog.Time) (*eventlog.Updated, error) {
	if r.Key == "" || !update.Has("key") {
		return update, nil
	}

	until := max(now, state.NewestItemOf(r.ID, math.MaxInt64)) // a later request may have been decided first
	all := append(slices.Clone(r.FormerKeys), eventlog.FormerKey{Key: r.Key, CancelOn: r.CancelOn, Until: until})

	kept := []eventlog.FormerKey{}
	since := eventlog.Time(1)
	for _, former := range all {
		if state.NewestItemOf(r.ID, former.Until) >= since {
			kept = append(kept, former)
		}
		since = former.Until
	}

	if len(kept) > formerKeysMax {
		return nil, api.Errorf(api.InUse, "key", "the rule has unfinished items under %d former keys: let the oldest end, or cancel them, before you change the key", formerKeysMax)
	}
	if len(kept)+len(r.FormerKeys) == 0 {
		return update, nil
	}

	members := bytes.TrimSuffix(update.Changes, []byte("}"))
	return &eventlog.Updated{Changes: fmt.Appendf(nil, `%s,%q:%s}`, members, eventlog.FieldFormerKeys, api.JSON(kept))}, nil
}

// formerTemplates returns the keys that an entry of cancel_on had at the time of a former key. Entries have no identity, so
// it finds them by the subject of the message, and tells several apart by their conditions.
func formerTemplates(former eventlog.FormerKey, c eventlog.CancelOn, subject string) (templates []string) {
	entries := slices.DeleteFunc(slices.Clone(former.CancelOn), func(old eventlog.CancelOn) bool { return !old.Subject.Match(subject) })
	if len(entries) > 1 {
		entries = slices.DeleteFunc(entries, func(old eventlog.CancelOn) bool { return old.When != c.When })
	}
	if len(entries) == 0 && c.Key == "" {
		return []string{former.Key}
	}

	for _, old := range entries {
		templates = append(templates, cmp.Or(old.Key, former.Key))
	}
	return templates
}

// cancelFormer carries out an entry of cancel_on for the items from before a change of the rule's key. It says whether it has
// found any. It spares later items, because a former key may name another record under the present one.
func (m *ruleMatch) cancelFormer(r *projection.Rule, c eventlog.CancelOn, reason string) (found bool) {
	before := len(m.effects)
	for _, former := range r.FormerKeys {
		for _, template := range formerTemplates(former, c, m.subject) {
			key, err := m.key(c.Subject, template) // newer messages need not have its fields
			if err == nil && m.state.KeyOpenSince(key, former.Until) {
				m.cancel(r, key, eventlog.DidCancel, reason)
			}
		}
	}
	return len(m.effects) > before
}
