package api

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Kind describes a kind of record. What treats all kinds alike follows from it: the command line with
// its completion, the tables of the reference, and the types of the web UI. eventlog.Kind says how the log keeps them.
type Kind struct {
	Entity eventlog.Entity
	About  string   // what the records are, for the command line
	Record any      // the struct of a response
	Input  any      // the struct of a create and an update; nil if callers cannot set fields
	Verbs  []string // from Operations
	Fields []Field  // besides those of every record: see CommonFields
	// Columns are those of a table.
	Columns []Column
	// Create is the smallest valid create, and CreateHelp says what it does.
	Create, CreateHelp string
	// Examples are command lines, one for each operation at least.
	Examples []string
}

// Field describes a field of a record.
type Field struct {
	Name  string // in JSON
	Means string // in the reference
	// Flag sets the field on the command line, and Help explains it: the word in backquotes stands for the value. Without
	// Help there is no flag. Flag defaults to Name with dashes.
	Flag, Help string
	Default    string // what the help names as the default, if Help does not
	Example    string // of a list in JSON
}

// Column is a column of a table.
type Column struct {
	Head   string
	Fields []string // the first one that has a value is shown
}

// Kinds describes all kinds of records, and runs.
func Kinds() []Kind {
	kinds := []Kind{functionKind(), triggerKind(), itemKind(), ruleKind(), hookKind(), limitKind(), calendarKind(), automationKind(), userKind(), runKind()}
	verbs := Verbs()

	for n, kind := range kinds {
		kinds[n].Verbs = verbs[string(kind.Entity)]
		if slices.Contains(Ownable(), kind.Entity) {
			kinds[n].Fields = append(kind.Fields, appliedFields()...)
		}
	}
	return kinds
}

// KindOf describes the records of an entity.
func KindOf(entity eventlog.Entity) Kind {
	for _, kind := range Kinds() {
		if kind.Entity == entity {
			return kind
		}
	}
	return Kind{Entity: entity}
}

// CommonFields describes the fields of every record.
func CommonFields() []Field {
	return []Field{
		{Name: "id", Means: "the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"},
		{Name: "name", Means: "a name of at most 200 characters"},
		{Name: "created_date", Means: "when the record was created"}, {Name: "modified_date", Means: "when the record was last changed"},
		{Name: "created_by", Means: "the id of the user who created it"}, {Name: "modified_by", Means: "the id of the user who last changed it"},
		{Name: "revision", Means: "1 after the create, then one more with each event of the record"},
		{Name: "seq", Means: "the sequence of the commit with the record's last event"},
		{Name: "hidden", Means: "the fields that [your role](operations.md#hidden-fields) may not see; absent if the record is complete"},
	}
}

func descriptionField() Field {
	return Field{Name: "description", Means: "a description for people, at most 10,000 characters", Help: "`TEXT` for people"}
}

// jobFields describe what a trigger or an item runs.
func jobFields() []Field {
	return []Field{
		{Name: "function", Means: "the function to run; give this or `automation`", Help: "the function to run, by `NAME_OR_ID`"},
		{Name: "automation", Means: "the automation to run, in place of `function`", Help: "the automation to run, by `NAME_OR_ID`"},
		{Name: "data", Means: "the arguments of the function, at most 256 KiB", Help: "its arguments, a `JSON` object; @FILE reads a file"},
	}
}

func runningUserField() Field {
	return Field{
		Name: "running_user", Means: "the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user",
		Help: "who it runs as: the `ID` of a user (default: who creates it)",
	}
}

const retryHelp = "attempts when the code raises or times out: a `NUMBER`, or {\"max_attempts\": 3, \"backoff\": \"10s\"}"

func retryField() Field {
	return Field{Name: "retry", Means: "how failed attempts are [retried](../retries.md); default: as the function says", Help: retryHelp + " (default: the function's)"}
}
