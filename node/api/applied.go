package api

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api/fileset"
)

// Applied says which file of a project owns a record.
type Applied = eventlog.Applied

// FormerNamesMax bounds Applied.Was. A rollback hardly goes over more renames.
const FormerNamesMax = 10

// Ownable lists the kinds of records that a project may own. Each refers only to those before it, and to its own kind.
func Ownable() []eventlog.Entity {
	return []eventlog.Entity{
		eventlog.EntityCalendar, eventlog.EntityFunction, eventlog.EntityAutomation, eventlog.EntityLimit, eventlog.EntityRule, eventlog.EntityTrigger,
	}
}

// Options are those parts of a create or an update of an Ownable kind that describe no behaviour of the record.
type Options struct {
	// DryRun checks the request and stores nothing. The response is the record as it would be.
	DryRun bool `json:"dry_run,omitzero"`
	// Assume lists ids of functions, automations and calendars that a dry run treats as existing.
	Assume  *[]string `json:"assume,omitzero"`
	Applied *Applied  `json:"applied,omitzero"`
}

// Edits is the part of a record that tells how it differs from the file that owns it.
type Edits struct {
	// ChangedByHand names the fields that differ from what the last apply has stored.
	ChangedByHand []string `json:"changed_by_hand,omitzero"`
}

func appliedFields() []Field {
	return []Field{
		{Name: "applied", Means: "the [project](../projects.md) and the file that own the record; `null` detaches it from the project"},
		{Name: "changed_by_hand", Means: "the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"},
	}
}

// Settable names the fields that a file of a project may set, in the order of the reference.
func Settable(entity eventlog.Entity) []string { return slices.Clone(settable[entity]) }

var settable = func() map[eventlog.Entity][]string {
	names := map[eventlog.Entity][]string{}
	for _, entity := range Ownable() {
		for f := range reflect.TypeOf(KindOf(entity).Input).Fields() {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); !f.Anonymous && !isOnlyForRequests(entity, name) {
				names[entity] = append(names[entity], name)
			}
		}
	}
	return names
}()

// isOnlyForRequests says whether files cannot have a field. A file names its schedules, so they have no key.
func isOnlyForRequests(entity eventlog.Entity, field string) bool {
	return field == "id" || field == "if_revision" || entity == eventlog.EntityTrigger && (field == "key" || field == "again")
}

// Fields are the fields of a record or of a request, by their names.
type Fields map[string]jsontext.Value

// Refs returns a copy in which replace has rewritten each reference to another record. path leads to the reference.
func (f Fields) Refs(replace func(to eventlog.Entity, ref jsontext.Value, path string) jsontext.Value) Fields {
	return f.refs("", replace)
}

func (f Fields) refs(path string, replace func(eventlog.Entity, jsontext.Value, string) jsontext.Value) Fields {
	next := make(Fields, len(f))
	for name, value := range f {
		var list []jsontext.Value
		switch {
		case value.Kind() == jsontext.KindNull:
		case name == "function" || name == "automation" || name == "calendar":
			value = replace(eventlog.Entity(name), value, path+name)
		case name == "on_failure" && string(value) != `""`:
			value = replace(eventlog.EntityFunction, value, path+name)
		case name == "running_user":
			value = replace(eventlog.EntityUser, value, path+name)
		case (name == "functions" || name == "steps") && json.Unmarshal(value, &list) == nil:
			for n, element := range list {
				var step Fields
				if name == "functions" {
					list[n] = replace(eventlog.EntityFunction, element, name)
				} else if json.Unmarshal(element, &step) == nil {
					list[n] = JSON(step.refs(name+"."+string(JSON(n))+".", replace))
				}
			}
			value = JSON(list)
		}
		next[name] = value
	}
	return next
}

// JSON writes a value that was read from JSON, with the keys of maps in order.
func JSON(value any) jsontext.Value {
	written, _ := json.Marshal(value, json.Deterministic(true), jsontext.AllowInvalidUTF8(true))
	return written
}

// SettableOf returns those settable fields of a record that are not empty. Each reference has only its id, so a new name of
// another record changes nothing.
func SettableOf(entity eventlog.Entity, record jsontext.Value) Fields {
	all, _ := fileset.Fields(record) // what is no record has no fields
	set := Fields{}
	for _, name := range Settable(entity) {
		// A rule without data passes the message on, and one with {} passes nothing.
		if value := all[name]; !slices.Contains([]string{"", "null", `""`, "[]", "{}"}, string(value)) || entity == eventlog.EntityRule && string(value) == "{}" {
			set[name] = value
		}
	}
	return set.Refs(func(_ eventlog.Entity, value jsontext.Value, _ string) jsontext.Value {
		var ref RefInput
		_ = json.Unmarshal(value, &ref) // Belfry has written it
		return JSON(ref)
	})
}

// Hashes returns a short hash of each field. The order of keys does not count.
func (f Fields) Hashes() map[string]string {
	hashes := make(map[string]string, len(f))
	for name, value := range f {
		hashes[name] = shortHash(sumOf(name, value))
	}
	return hashes
}

func sumOf(field string, value jsontext.Value) [sha256.Size]byte {
	if field == "files" {
		if files := fileset.Parse(value); files != nil && files.JSON == string(value) {
			return files.Sum
		}
	}
	return sha256.Sum256(fileset.Sorted(value))
}

func shortHash(sum [sha256.Size]byte) string { return hex.EncodeToString(sum[:8]) }

// hashesOf returns the hashes of a record's settable fields.
func hashesOf(entity eventlog.Entity, record any) map[string]string {
	f, isFunction := record.(*Function)
	if !isFunction || len(f.Files) == 0 {
		shown := JSON(record)
		if !isFunction { // a rekey changes references, and is no manual change
			shown = encrypted.Mask(shown)
		}
		return SettableOf(entity, shown).Hashes()
	}

	rest := *f
	rest.Files = nil
	hashes := hashesOf(entity, &rest)
	hashes["files"] = shortHash(fileset.Of(f.Files).Sum)
	return hashes
}

// MarkEdits sets ChangedByHand of a record that a file owns.
func MarkEdits(record any) {
	var entity eventlog.Entity
	var applied *Applied
	var edits *Edits
	switch r := record.(type) {
	case *Function:
		entity, applied, edits = eventlog.EntityFunction, r.Applied, &r.Edits
	case *Trigger:
		entity, applied, edits = eventlog.EntityTrigger, r.Applied, &r.Edits
	case *Rule:
		entity, applied, edits = eventlog.EntityRule, r.Applied, &r.Edits
	case *Limit:
		entity, applied, edits = eventlog.EntityLimit, r.Applied, &r.Edits
	case *Calendar:
		entity, applied, edits = eventlog.EntityCalendar, r.Applied, &r.Edits
	case *Automation:
		entity, applied, edits = eventlog.EntityAutomation, r.Applied, &r.Edits
	}
	if applied != nil {
		now := hashesOf(entity, record)
		edits.ChangedByHand = slices.DeleteFunc(Settable(entity), func(name string) bool { return now[name] == applied.Stored[name] })
		if len(edits.ChangedByHand) == 0 {
			edits.ChangedByHand = nil
		}
	}
}
