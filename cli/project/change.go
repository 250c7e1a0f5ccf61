package project

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Action is what apply does with a record.
type Action string

// The actions. Keep writes nothing: the record differs from its file only by changes that were made by hand.
const (
	Create Action = "create"
	Update Action = "update"
	Adopt  Action = "adopt"
	Delete Action = "delete"
	Keep   Action = "keep"
	Retain Action = "retain" // in place of Delete, for a record that cannot be pruned yet
)

// Change is what apply does with one record.
type Change struct {
	Action  Action          `json:"action"`
	Kind    eventlog.Entity `json:"kind"`
	Name    string          `json:"name"`
	ID      string          `json:"id"`
	File    string          `json:"file"`
	Fields  []Difference    `json:"fields,omitzero"`
	Kept    []string        `json:"kept,omitzero"`    // fields that stay as a person has set them
	Paused  bool            `json:"paused,omitzero"`  // a person has paused it, and it stays so
	Note    string          `json:"note,omitzero"`    // a line for each matter
	Stays   string          `json:"stays,omitzero"`   // why it cannot be pruned yet
	Impacts []string        `json:"impacts,omitzero"` // on live work

	PauseReason string `json:"pause_reason,omitzero"` // with Paused, if the pause has one

	pair      *pair   // nil for Delete
	before    *record // nil for Create
	after     *record // the answer of the dry run; nil for Delete and Keep
	request   api.Fields
	committed bool     // by project.deploy
	contested []string // fields of the request that must leave the record as it is
	// endsTimedPause says that the file now pauses a trigger which Belfry would resume by itself.
	endsTimedPause bool
}

// Difference is a field that changes. From and To are absent where it is empty.
type Difference struct {
	Name string         `json:"name"`
	From jsontext.Value `json:"from,omitzero"`
	To   jsontext.Value `json:"to,omitzero"`
}

func isPaused(fields api.Fields) bool { return fields["active"].Kind() == jsontext.KindFalse }

// pausedByHand says that the record is paused, and that no apply has paused it.
func (r *record) pausedByHand() bool {
	return isPaused(r.fields) && (r.Applied == nil || r.Applied.Stored["active"] != hashOf(false) || r.PauseReason != "" || r.PausedUntil != 0)
}

// hashBeforeEdits returns the hash of a field as the last apply, or else the first send, has stored it.
func (r *record) hashBeforeEdits(field string) string {
	if r.Applied == nil {
		return r.asFirstSent[field]
	}
	return r.Applied.Stored[field]
}

// compare says what to do for a pair, by the table in the manual. It returns nil if file and record agree.
func (x *pair) compare(project string, overwrite bool) *Change {
	c := &Change{Action: Create, Kind: x.entity, Name: x.name, ID: x.id, File: x.file(), pair: x, before: x.record, request: maps.Clone(x.wanted)}
	c.request["id"] = api.JSON(x.id)
	r := x.record
	if r == nil {
		return c
	}
	if x.builtin {
		return nil
	}

	c.request["if_revision"] = api.JSON(r.Revision)
	last, adopts := cmp.Or(r.Applied, new(api.Applied)), r.Applied == nil
	sent := essentials(x.wanted)
	writes := last.Project != project || last.File != c.File || last.Pruned || x.successor != nil
	for _, field := range x.settable() {
		inFile, byHand := sent[field] != last.Sent[field], r.changedByHand(field)
		if byHand && field == "code" && essentials(r.fields)[field] == sent[field] { // a person has edited only the block, which has no effect there
			if byHand = false; !inFile {
				c.warn("its block was edited manually, which has no effect: the file's block replaces it")
			}
		}
		writes = writes || inFile
		switch {
		case field == "lock" && x.wanted[field] == nil && (last.Sent[field] == "" || x.function != nil && x.function.hasPackages()): // Belfry makes or keeps one
			if inFile {
				c.warn(x.function.LockFile + " is gone: this Belfry keeps its versions, and a new one takes the newest; run belfry lock")
			}
		case field == "running_user" && cmp.Or(textOf(x.wanted[field]), r.CreatedBy) == idOf(r.fields[field]) && !byHand:
			delete(c.request, field) // Belfry would refuse a user who is deleted
		case field == "active" && r.pausedByHand() && !isPaused(x.wanted):
			c.Paused = true
			c.PauseReason = r.PauseReason
			delete(c.request, field)
		case byHand && (!inFile || adopts) && !overwrite: // only a first send is adopted with manual changes
			c.Kept = append(c.Kept, field)
			delete(c.request, field)
		default:
			if (byHand || adopts && !x.isFromCode(field)) && !overwrite {
				c.contested = append(c.contested, field)
			}
			c.endsTimedPause = c.endsTimedPause || field == "active" && inFile && isPaused(x.wanted) && r.PausedUntil != 0
			writes = writes || byHand || field == "code" && textOf(x.wanted[field]) != textOf(r.fields[field])
			if c.request[field] == nil {
				c.request[field] = reset(field)
			}
		}
	}
	switch {
	case adopts:
		c.Action = Adopt
	case writes:
		c.Action = Update
	case c.Paused || len(c.Kept) > 0:
		c.Action = Keep
	default:
		return nil
	}
	return c
}

// isFromCode says that a first send has stored a field, from this or another release of the application.
func (x *pair) isFromCode(field string) bool {
	r := x.record
	return x.ofApp && r.isFirstSent() && (r.ModifiedBy == eventlog.System || r.asFirstSent != nil || field == "task")
}

// settable is api.Settable without confidential, unless the pair uses it. A leader of 0.7.0 refuses that name, even with null.
func (x *pair) settable() []string {
	return slices.DeleteFunc(api.Settable(x.entity), func(field string) bool {
		r := x.record
		isStored := r != nil && (r.fields[field] != nil || r.Applied != nil && r.Applied.Sent[field] != "")
		return field == confidentialKey && x.wanted[field] == nil && !isStored
	})
}

// reset is the value that gives a field its default.
func reset(field string) jsontext.Value {
	if field == "active" { // Belfry refuses null here
		return api.JSON(true)
	}
	return api.JSON(nil)
}

// conflict says that the dry run would undo a change that was made by hand.
func (c *Change) conflict() (fault Fault, found bool) {
	if len(c.contested) == 0 {
		return fault, false
	}
	before, after := essentials(c.before.fields), essentials(c.after.fields)
	differ := slices.DeleteFunc(slices.Clone(c.contested), func(field string) bool { return before[field] == after[field] })
	switch list := strings.Join(differ, ", "); {
	case len(differ) == 0:
		return fault, false
	case c.Action == Adopt:
		return c.pair.fault(differ[0], api.Conflict, "%v exists without a project, and differs in %s: make the file equal, or let it win with --overwrite", c.before, list), true
	case slices.Contains(differ, "files"):
		return c.pair.fault("files", api.Conflict, "the files of %v were changed both here and manually: restore the version of the last apply in the web UI, or let all files win with --overwrite", c.before), true
	default:
		return c.pair.fault(differ[0], api.Conflict, "%s of %v was changed both here and manually: see the difference with --overwrite --dry-run, then let the file win with --overwrite, or take the change with belfry export --overwrite", list, c.before), true
	}
}

// settle completes the request and the differences after the dry run.
func (c *Change) settle(m *pairing) {
	after := c.after.fields.Hashes()
	stored := maps.Clone(after)
	for _, field := range c.Kept { // it stays marked as changed by hand
		stored[field] = c.before.hashBeforeEdits(field)
		if stored[field] == "" {
			delete(stored, field)
		}
	}
	if c.Paused {
		stored["active"] = hashOf(true)
	}
	if !c.pair.builtin {
		c.request["applied"] = api.JSON(api.Applied{
			Project: m.project.Name, File: c.File, Was: c.formerNames(), Sent: essentials(c.pair.wanted), Stored: stored, Pruned: c.pair.successor != nil,
		})
	}
	c.noteSuccessor()
	if lock := c.after.fields["lock"]; lock != nil { // the index may have newer versions by now
		c.request["lock"] = lock
		c.warn(c.after.Note) // only the dry run says how the lock was chosen
	}
	c.noteZone(m.project)

	from, to := api.Fields{}, m.withNames(c.after.fields)
	before := map[string]string{}
	if c.before != nil {
		from, before = m.withNames(c.before.fields), c.before.fields.Hashes()
	}
	for _, field := range api.Settable(c.Kind) {
		isDefault := c.Action == Create && (field == "name" || c.request[field] == nil)
		if before[field] != after[field] && !isDefault {
			c.Fields = append(c.Fields, Difference{field, from[field], to[field]})
		}
	}
	if c.before != nil && c.before.Name != c.after.Name && !c.after.isTask() && (c.Kind == eventlog.EntityFunction || c.Kind == eventlog.EntityAutomation) {
		c.warn(fmt.Sprintf("requests to the API that still name %q fail; valstorm.call and valstorm.schedule follow the rename", c.before.Name))
	}
}

// formerNames adds the name that the change takes away to the earlier ones. A new record keeps its was for a rollback.
func (c *Change) formerNames() (names []string) {
	before := cmp.Or(c.before, new(record))
	if before.Applied != nil {
		names = slices.Clone(before.Applied.Was)
	}

	name := cmp.Or(textOf(c.request["name"]), before.Name)
	for _, former := range slices.Concat(c.pair.inherited, []string{c.pair.was, before.Name}) {
		if former != "" && former != name {
			names = slices.DeleteFunc(names, func(other string) bool { return other == former })
			names = append(names, former)
		}
	}
	return names[max(0, len(names)-api.FormerNamesMax):]
}

// oldFields are those of the record before the change; nil for a new one.
func (c *Change) oldFields() api.Fields {
	if c.before == nil {
		return nil
	}
	return c.before.fields
}

// losesName reports whether the change renames or prunes its record.
func (c *Change) losesName() bool {
	return c.Action == Delete || c.before != nil && c.request["name"] != nil && c.before.Name != c.Name
}

// takeNote passes on the note of a record that was just stored.
func (c *Change) takeNote(stored jsontext.Value) {
	var r struct {
		Note string `json:"note"`
	}
	_ = json.Unmarshal(stored, &r) // it is stored, with or without a note
	c.warn(r.Note)
}

// warn adds those lines to the note that it does not have yet.
func (c *Change) warn(lines string) {
	for line := range strings.SplitSeq(lines, "\n") {
		if !strings.Contains(c.Note, line) {
			c.Note = strings.TrimSpace(c.Note + "\n" + line)
		}
	}
}
