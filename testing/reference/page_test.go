package reference_test

import (
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const pageTypes = "../../node/web/ui/src/records.ts"

// The web UI knows the same fields as the API. To update its types, run go test ./testing/reference -update.
func TestTypesOfTheWebUI(t *testing.T) {
	checkGenerated(t, pageTypes, typeScript())
}

// typeScript returns the types of all records, and of the other responses that the web UI shows.
func typeScript() string {
	w := typeWriter{interfaces: map[string]string{}, meanings: map[reflect.Type]api.Kind{}}
	for _, kind := range api.Kinds() {
		w.meanings[reflect.TypeOf(kind.Record)] = kind
		w.name(reflect.TypeOf(kind.Record))
	}
	for _, response := range []any{
		api.Ledger{}, api.LineageView{}, api.Queues{}, api.QueueHistoryView{},
		api.FunctionVersions{}, api.Previewed{}, api.RunLogs{}, api.RunFiles{}, api.TimelineView{}, api.StatsView{}, api.HealthView{}, api.FailuresView{}, api.RetriedMany{}, api.UserDeleted{},
		api.FunctionCallers{}, api.HistoryLimits{}, api.Secrets{}, api.RekeyProgress{}, api.Variables{}, api.StoredVariables{},
		api.CanceledMany{}, api.UpdatedMany{}, api.ClusterStatus{}, api.Executors{}, api.AuditVerdict{}, api.AuditedRecords{}, api.RuleTested{}, api.RuleMessages{}, api.Sent{}, api.Unmatched{}, api.HookDeliveries{}, api.FunctionTemplate{},
		api.Session{}, api.Link{}, api.Roles{}, api.Projects{}, api.Tokens{}, api.NewTokenInfo{}, api.Reloaded{}, api.Identities{}, api.IdentityChange{},
	} {
		w.name(reflect.TypeOf(response))
	}
	var b strings.Builder
	b.WriteString("// Written by go test ./testing/reference -update: the responses of the API. Change node/api instead.\n")
	var statuses []string
	for _, status := range []api.Status{api.Queued, api.Processing, api.Completed, api.Failed, api.Canceled} {
		statuses = append(statuses, strconv.Quote(string(status)))
	}
	fmt.Fprintf(&b, "\nexport type Status = %s\n", strings.Join(statuses, " | "))
	for _, name := range slices.Sorted(maps.Keys(w.interfaces)) {
		b.WriteString("\n" + w.interfaces[name])
	}
	return b.String()
}

// typeWriter collects interfaces by their names.
type typeWriter struct {
	interfaces map[string]string
	meanings   map[reflect.Type]api.Kind
}

// name returns the name of a type in TypeScript.
func (w typeWriter) name(t reflect.Type) string {
	switch t {
	case reflect.TypeFor[eventlog.Time](), reflect.TypeFor[eventlog.Duration](), reflect.TypeFor[eventlog.Size]():
		return "string"
	case reflect.TypeFor[jsontext.Value]():
		return "unknown"
	case reflect.TypeFor[eventlog.Subjects]():
		return "string | string[]"
	case reflect.TypeFor[api.Status]():
		return "Status"
	}
	switch t.Kind() {
	case reflect.Pointer:
		return w.name(t.Elem())
	case reflect.Slice:
		return w.name(t.Elem()) + "[]"
	case reflect.Map:
		return "Record<string, " + w.name(t.Elem()) + ">"
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Struct:
		if w.interfaces[t.Name()] == "" {
			w.interfaces[t.Name()] = "-" // a type may contain itself
			w.interfaces[t.Name()] = w.declare(t)
		}
		return t.Name()
	default:
		return "number"
	}
}

// declare returns the interface of a struct.
func (w typeWriter) declare(t reflect.Type) string {
	var b strings.Builder
	_, isRecord := w.meanings[t]
	extends := ""
	if isRecord {
		extends = " extends " + w.name(reflect.TypeFor[api.Meta]())
	}
	fmt.Fprintf(&b, "export interface %s%s {\n", t.Name(), extends)
	for _, f := range fieldsOf(t, isRecord) {
		optional := ""
		if strings.Contains(f.Tag.Get("json"), ",omitzero") {
			optional = "?"
		}
		kind := w.name(f.Type)
		if optional == "" && f.Type.Kind() == reflect.Pointer {
			kind += " | null"
		}
		if t == reflect.TypeFor[api.RunStep]() && nameOf(f) == "status" {
			kind += fmt.Sprintf(" | %q | %q", api.Waiting, api.Skipped)
		}
		if nameOf(f) == "data" {
			kind = "Record<string, unknown>"
		}
		if means := meaningOf(w.meanings[t], nameOf(f)); isRecord && means != "" {
			fmt.Fprintf(&b, "  /** %s */\n", strings.ReplaceAll(means, "*/", ""))
		}
		fmt.Fprintf(&b, "  %s%s: %s\n", nameOf(f), optional, kind)
	}
	if t == reflect.TypeFor[api.User]() {
		b.WriteString("  /** as in other records for viewers and senders; for editors, a free field of this name */\n  hidden?: unknown\n")
	}
	b.WriteString("}\n")
	return b.String()
}

// manualLink is relative to the reference, so it would lead nowhere from a comment.
var manualLink = regexp.MustCompile(`\[([^]]+)\]\([^)]+\)`)

// meaningOf returns what a field of a record means, or "".
func meaningOf(kind api.Kind, name string) string {
	for _, f := range slices.Concat(kind.Fields, api.CommonFields()) {
		if f.Name == name {
			return manualLink.ReplaceAllString(f.Means, "$1")
		}
	}
	return ""
}

// fieldsOf lists the fields of a struct that JSON has. With own, it leaves out the fields of embedded structs that other records share.
func fieldsOf(t reflect.Type, own bool) []reflect.StructField {
	var list []reflect.StructField
	for _, f := range reflect.VisibleFields(t) {
		from := t.Field(f.Index[0])
		shared := from.Anonymous && !strings.HasSuffix(from.Type.Name(), "Spec")
		if nameOf(f) != "" && (!own || !shared) {
			list = append(list, f)
		}
	}
	return list
}

func nameOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}
