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

// entry is a record as the files describe it.
type entry struct {
	entity   eventlog.Entity
	name     string
	was      string     // its former name, or ""
	givenID  string     // only triggers have one, and only if they need it
	fields   api.Fields // with references as they are written
	doc      *document
	path     string    // of its table in doc
	function *Function // nil for tasks and for other kinds

	// Of what an application defines:
	ofApp   bool
	builtin bool // all applications have this task. The first apply creates it, and no project owns it
	shared  bool // another application may own the function of this task
	task    eventlog.Task

	inheritsZone bool // a schedule has its time_zone from Django

	// Of a function:
	settings  *settings
	inherited []string // the keys that it has from the defaults
}

func (e *entry) String() string { return describe(e.entity, e.name) }

func describe(entity eventlog.Entity, name string) string {
	return fmt.Sprintf("the %s %q", entity, name)
}

// file is the one that owns the record.
func (e *entry) file() string {
	if e.function != nil {
		return e.function.File
	}
	return e.doc.file
}

// fault is one of a field, or of the whole entry if field is "".
func (e *entry) fault(field string, code api.Code, format string, args ...any) Fault {
	switch {
	case e.ofApp && e.doc.file != manifest: // no line tells which one is meant
		return faultf(e.doc.file, 0, code, "%s: %s", e.name, fmt.Sprintf(format, args...))
	case e.function != nil && field == "code":
		return faultf(e.function.File, 0, code, format, args...)
	case field == "lock" && slices.Contains(e.inherited, field):
		return faultf(defaultLockFile, 0, code, format, args...)
	case e.function != nil && field == "lock" && e.function.Lock != "":
		return faultf(e.function.LockFile, 0, code, format, args...)
	case strings.HasPrefix(field, "files"):
		field = "include"
	}

	key, _, _ := strings.Cut(field, ".")
	if slices.Contains(e.inherited, key) {
		return e.settings.fault(join(defaultsTable, field), code, format, args...)
	}
	return faultf(e.doc.file, e.doc.line(join(e.path, field)), code, format, args...)
}

// ownKeys are those of a table that are no fields of the API.
func ownKeys(entity eventlog.Entity, inBlock bool) []string {
	switch {
	case entity == eventlog.EntityFunction && inBlock:
		return []string{"was", "include", "trigger", "rule"}
	case entity == eventlog.EntityFunction:
		return []string{"was", "include", "file"}
	case entity == eventlog.EntityTrigger:
		return []string{"was", "id"}
	}
	return []string{"was"}
}

// isVersion says whether a field is part of a function's version. Those come from files or an application, not from keys.
func isVersion(field string) bool {
	return field == "code" || field == "files" || field == "lock" || field == "task"
}

// readEntry adds the table of a record to the project. name is its default.
func (p *Project) readEntry(entity eventlog.Entity, doc *document, path string, table map[string]any, name string) *entry {
	e := p.newEntry(entity, doc, path, table, name)
	p.entries = append(p.entries, e)
	return e
}

func (p *Project) newEntry(entity eventlog.Entity, doc *document, path string, table map[string]any, name string) *entry {
	e := &entry{entity: entity, doc: doc, path: path, fields: api.Fields{}}
	own, settable := ownKeys(entity, doc.file != manifest), slices.DeleteFunc(api.Settable(entity), isVersion)
	for key, value := range table {
		switch {
		case slices.Contains(own, key):
		case !slices.Contains(settable, key):
			p.faults = append(p.faults, e.fault(key, api.Invalid, "there is no key %q for %ss: use %s", key, entity, strings.Join(slices.Concat(settable, own), ", ")))
		default:
			if e.fields[key] = doc.appendJSON(nil, join(path, key), value); !e.fields[key].IsValid() {
				p.faults = append(p.faults, e.fault(key, api.Invalid, "%s contains nan or inf, which JSON does not support: write a number or a string", key))
			}
		}
	}
	e.fields = withData(e.fields, func(data jsontext.Value) jsontext.Value {
		if text := jsontext.Value(textOf(data)); text.Kind() == jsontext.KindBeginObject && text.Compact() == nil {
			return text
		}
		return data // Belfry says what is wrong with another text
	})
	e.name, e.was, e.givenID = cmp.Or(p.text(e, table, "name"), name), p.text(e, table, "was"), p.text(e, table, "id")
	if e.fields["name"] = api.JSON(e.name); e.name == "" && table["name"] == nil {
		p.faults = append(p.faults, e.fault("", api.Invalid, `name is missing: add name = "…" to the %s`, entity))
	}
	return e
}

// text reads a key that is absent, or has a text.
func (p *Project) text(e *entry, table map[string]any, key string) string {
	text, _ := table[key].(string)
	if text == "" && table[key] != nil {
		p.faults = append(p.faults, e.fault(key, api.Invalid, `%s must be a non-empty string: write %s = "…"`, key, key))
	}
	return text
}

// texts reads a key that is absent, or has a list of texts.
func (p *Project) texts(e *entry, table map[string]any, key, example string) (texts []string) {
	list, isList := table[key].([]any)
	for _, element := range list {
		if text, isText := element.(string); isText {
			texts = append(texts, text)
		}
	}

	if table[key] != nil && (!isList || len(texts) < len(list)) {
		p.faults = append(p.faults, e.fault(key, api.Invalid, "%s is not a list of strings: write %s = %s", key, key, example))
	}
	return texts
}

// textOf is the text in a value; "" for other kinds.
func textOf(value jsontext.Value) (text string) {
	_ = json.Unmarshal(value, &text)
	return text
}

// withData returns a copy in which change has rewritten the data of the record, and that of each step.
func withData(fields api.Fields, change func(jsontext.Value) jsontext.Value) api.Fields {
	fields = maps.Clone(fields)
	if fields["data"] != nil {
		fields["data"] = change(fields["data"])
	}
	var steps []api.Fields
	if json.Unmarshal(fields["steps"], &steps) == nil {
		for n := range steps {
			steps[n] = withData(steps[n], change)
		}
		fields["steps"] = api.JSON(steps)
	}
	return fields
}
