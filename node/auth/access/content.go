package access

import (
	"encoding/json/jsontext"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Names returns the name to show in place of that of an item or a run, if its own name is its key.
type Names func(id string) (name string, replaced bool)

// WithoutContents returns a pointer to a copy of an answer that has only the fields in harmless. The other fields are
// empty, and the nearest record around them names them in Hidden. It fails for a type that harmless lacks.
func WithoutContents(answer any, names Names) (any, error) {
	v := reflect.Indirect(reflect.ValueOf(answer))
	if fieldsByType[v.Type()] == nil {
		return nil, api.Errorf(api.Internal, "", "Belfry cannot hide the payloads of a %s: ask as an editor, and report this defect", v.Type())
	}
	return names.copy(v, "", new([]string)).Addr().Interface(), nil
}

// copy copies the harmless parts of a value, and adds the paths of the others to hidden. path is "" or ends in a dot.
func (names Names) copy(from reflect.Value, path string, hidden *[]string) reflect.Value {
	to := reflect.New(from.Type()).Elem()
	switch kind := from.Kind(); {
	case kind == reflect.Struct:
		names.copyStruct(to, from, path, hidden)
	case from.IsZero(), kind == reflect.Interface:
	case kind == reflect.Pointer:
		to.Set(names.copy(from.Elem(), path, hidden).Addr())
	case kind == reflect.Slice:
		to.Set(reflect.MakeSlice(from.Type(), from.Len(), from.Len()))
		for n := range from.Len() {
			to.Index(n).Set(names.copy(from.Index(n), path, hidden))
		}
	case kind == reflect.Map:
		to.Set(reflect.MakeMap(from.Type()))
		for key, value := range from.Seq2() {
			to.SetMapIndex(key, names.copy(value, path, hidden))
		}
	default:
		to.Set(from)
	}
	return to
}

func (names Names) copyStruct(to, from reflect.Value, path string, hidden *[]string) {
	if own := to.FieldByName("Hidden"); own.IsValid() {
		path, hidden = "", own.Addr().Interface().(*[]string)
	}
	for _, f := range fieldsByType[from.Type()] {
		value := from.FieldByIndex(f.Index)
		if f.harmless {
			to.FieldByIndex(f.Index).Set(names.copy(value, path+f.name+".", hidden))
			continue
		}
		if !empty(value) && !slices.Contains(*hidden, path+f.name) {
			*hidden = append(*hidden, path+f.name)
		}
		if f.Tag.Get("json") == "data" { // clients rely on an object
			to.FieldByIndex(f.Index).SetBytes([]byte("{}"))
		}
	}
	names.replaceNames(to.Addr().Interface())
}

func empty(v reflect.Value) bool {
	if data, ok := v.Interface().(jsontext.Value); ok {
		return len(data) == 0 || string(data) == "{}"
	}
	return v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}

// replaceNames replaces names and ids that are made of contents, so that a list still has something to show.
func (names Names) replaceNames(record any) {
	replace := func(id string, name, title *string, hidden *[]string) {
		if other, replaced := names(id); replaced {
			*name = other
			*title = other
			*hidden = append(*hidden, "name")
		}
	}
	switch r := record.(type) {
	case *api.Item:
		r.Title = titleWithoutContents(r.Title, r.Name, r.Function, r.Automation)
		replace(r.ID, &r.Name, &r.Title, &r.Hidden)
	case *api.Run:
		r.Title = titleWithoutContents(r.Title, r.Name, r.Function, r.Automation)
		replace(r.ID, &r.Name, &r.Title, &r.Hidden)
	case *api.ExecutorRun:
		r.Title = titleWithoutContents(r.Title, r.Name, r.Function, eventlog.Ref{})
		replace(r.ID, &r.Name, &r.Title, &r.Hidden)
	case *api.LineageRow:
		r.Title = titleWithoutContents(r.Title, r.Name, r.Function, r.Automation)
		replace(r.ID, &r.Name, &r.Title, new([]string))
	case *api.TimelineRunning:
		replace(r.Run, &r.Name, new(string), new([]string))
	case *api.Failure: // its id has a hash of the error
		r.ID, r.Name = r.Run, r.Function.Name+r.Automation.Name
	case *api.ResolvedFailure:
		r.ID = r.Run
	case *api.User: // it has no field Hidden, since an editor may see a free field of that name
		r.Further = map[string]jsontext.Value{"hidden": jsontext.Value(`["email","organization_id","organization_name","permissions","*"]`)}
	}
}

// titleWithoutContents keeps a title that is the name of its job. Any other may have arguments, so only the target remains.
func titleWithoutContents(title, name string, function, automation eventlog.Ref) string {
	if title == name || title == "" {
		return title
	}
	return function.Name + automation.Name
}

// field is a field of an answer.
type field struct {
	reflect.StructField
	name     string // in JSON
	harmless bool
}

var fieldsByType = func() map[reflect.Type][]field {
	all := map[reflect.Type][]field{}
	for t, names := range harmless() {
		for _, f := range reflect.VisibleFields(t) {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
				all[t] = append(all[t], field{f, name, slices.Contains(strings.Fields(names), name)})
			}
		}
	}
	return all
}()
