package project

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// stopped says that a person has paused the record, or a part of a limit.
func (r *record) stopped() bool { return r.pausedByHand() || r.Paused != nil || r.PausedGroups != nil }

// pruned says that an earlier apply has pruned the record, and that it had to stay.
func (r *record) pruned() bool { return r.Applied != nil && r.Applied.Pruned }

// renamePending reports whether was still asks for a rename. It does not once the rename has happened, since a later release
// may reuse the old name. Nor does it for a retained record, which comes back as it is.
func (x *pair) renamePending() bool {
	if x.record == nil || x.record.Applied == nil {
		return true
	}
	return !x.record.pruned() && !slices.Contains(x.record.Applied.Was, x.was)
}

func (x *pair) howToKeepPause(predecessor *record) string {
	if x.record != nil {
		return "pause it too"
	}
	return fmt.Sprintf("add was = %q", predecessor.Name)
}

// deletion is the change for a record that is gone from the files.
func deletion(r *record) *Change {
	c := &Change{Action: Delete, Kind: r.entity, Name: r.Name, ID: r.ID, File: r.Applied.File, before: r}
	if r.stopped() {
		c.warn("it was paused manually; if you create it again after its deletion, it is active")
	}
	return c
}

// lostByDeletion refuses a deletion that would lose a change by hand, or a pause that a successor should keep.
func lostByDeletion(r *record, m *pairing, releasePaused bool) Faults {
	if edited := slices.DeleteFunc(slices.Clone(r.ChangedByHand), func(field string) bool { return field == "active" }); len(edited) > 0 {
		return Faults{faultf(r.Applied.File, 0, api.Conflict, "%v is gone from the files, and its %s was changed manually: look at it with belfry %s get %s, then add --overwrite",
			r, strings.Join(edited, ", "), r.entity, r.ID)}
	}

	if r.pruned() || m.isSpareLimit(r) {
		return nil
	}

	if x := m.byName[named{r.entity, r.Name}]; x != nil && x.was == r.Name && x.renamePending() {
		return Faults{x.fault("was", api.AlreadyExists, "both %q and %q exist: delete the one that you no longer need, or remove the key was; --overwrite prunes %[2]q", x.name, x.was)}
	}

	if !r.stopped() || releasePaused {
		return nil
	}
	for _, x := range m.pairs {
		alike := func(field string) bool {
			return x.wanted[field] != nil && string(x.wanted[field]) == string(r.fields[field])
		}
		if (x.record == nil || x.record.pruned() && !x.record.stopped()) && x.entity == r.entity && !isPaused(x.wanted) && slices.ContainsFunc([]string{"function", "automation", "cron_schedule", "subject", "functions", "code"}, alike) {
			return Faults{x.fault("", api.Conflict, "%v would be active, and looks like %v, which was paused manually and is no longer in the files: %s, or add --release-paused", x.entry, r, x.howToKeepPause(r))}
		}
	}
	return nil
}
