package projection

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// jsonPaths lists the fields that a type has in JSON, each with its kind of value. It reports a field that a row has and its
// JSON lacks.
func jsonPaths(t *testing.T, path string, of reflect.Type) (paths []string) {
	switch {
	case of.Implements(reflect.TypeFor[interface{ MarshalText() ([]byte, error) }]()):
		return []string{path + " text"}
	case of.Name() == "Value":
		return []string{path + " any"}
	case of.Kind() == reflect.Pointer:
		return jsonPaths(t, path, of.Elem())
	case of.Kind() == reflect.Slice, of.Kind() == reflect.Map:
		return jsonPaths(t, path+".*", of.Elem())
	case of.Kind() != reflect.Struct:
		return []string{path + " " + strings.TrimRight(strings.TrimPrefix(of.Kind().String(), "u"), "0123456789")}
	}
	for f := range of.Fields() {
		switch name, options, _ := strings.Cut(f.Tag.Get("json"), ","); {
		case !f.IsExported(), of == reflect.TypeFor[History]() && name == "-": // a fold from a mark derives these
		case f.Tag.Get("cbor") == "-" && name == "-": // not a part of the row
		case f.Anonymous, options == "embed":
			paths = append(paths, jsonPaths(t, path, f.Type)...)
		case name == "" || name == "-":
			t.Errorf("%s.%s has no name in JSON: give it one, or a cut loses it", of, f.Name)
		default:
			paths = append(paths, jsonPaths(t, path+"."+name, f.Type)...)
		}
	}
	return paths
}

// Logs keep restatements for years, so a field never changes its name or its kind of value.
func TestRestatementsKeepTheirFields(t *testing.T) {
	const file = "testdata/restated.txt"
	rows := map[string]any{
		"mark": markState{}, "trigger": Trigger{}, eventlog.RestatedJob: Job{}, eventlog.RestatedStep: Step{}, eventlog.RestatedScheduled: Scheduled{},
		eventlog.RestatedVersion: Version{}, eventlog.RestatedDeletion: Deletion{}, eventlog.RestatedTally: ruleTally{}, eventlog.RestatedGate: gateRow{},
		eventlog.RestatedKeyBegan: keyBegan{}, eventlog.RestatedMessage: uint64(0), eventlog.RestatedMessageItems: []string{},
		eventlog.RestatedMissedMessage: MissedMessage{}, eventlog.RestatedKeyCanceled: uint64(0), eventlog.RestatedMergedID: "",
		eventlog.RestatedCall: eventlog.CallRow{},
	}
	for entity := range NewState().definitions {
		rows[string(entity)] = newRecord(entity)
	}
	var now []string
	for kind, row := range rows {
		now = append(now, jsonPaths(t, kind, reflect.TypeOf(row))...)
	}
	if len(slices.Compact(slices.Sorted(slices.Values(now)))) < len(now) {
		t.Error("two fields of a row have the same name in JSON, so a cut loses one")
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	listed := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	for _, path := range listed {
		if !slices.Contains(now, path) {
			t.Errorf("%s is gone: stored restatements have it", path)
		}
	}
	added := slices.DeleteFunc(now, func(path string) bool { return slices.Contains(listed, path) })
	if len(added) > 0 && os.Getenv("BELFRY_ADD_GOLDEN") == "" {
		t.Fatalf("%v are new: older restatements lack them, so zero must be a right value. Then run this test once with BELFRY_ADD_GOLDEN=1", added)
	}
	if len(added) > 0 {
		if err := os.WriteFile(file, []byte(strings.Join(slices.Sorted(slices.Values(slices.Concat(listed, added))), "\n")+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
