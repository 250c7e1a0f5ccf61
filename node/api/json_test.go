package api_test

import (
	stdjson "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// samples has a value of each struct that an operation sends, and of the other exported structs.
func samples() []any {
	var list []any
	seen := map[reflect.Type]bool{}

	var visit func(reflect.Type)
	visit = func(t reflect.Type) {
		switch kind := t.Kind(); {
		case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
			visit(t.Elem())
		case kind == reflect.Struct && strings.HasSuffix(t.PkgPath(), "/api") && !seen[t]:
			seen[t] = true
			list = append(list, reflect.Zero(t).Interface())
			for field := range t.Fields() {
				visit(field.Type)
			}
		}
	}

	for _, operation := range api.Operations() {
		visit(operation.Request)
		visit(operation.Response)
	}
	for _, other := range []any{api.SavedStream{}, api.Event{}, api.ErrorBody{}, api.HookPost{}, api.Session{}, api.Login{}, api.LocalAccess{}} {
		visit(reflect.TypeOf(other))
	}
	return list
}

func TestEachExportedStructHasASample(t *testing.T) {
	known := map[string]bool{}
	for _, sample := range samples() {
		name, _, _ := strings.Cut(reflect.TypeOf(sample).Name(), "[")
		known[name] = true
	}
	files, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), ".go") || strings.HasSuffix(f.Name(), "_test.go") || f.Name() == "kind.go" || f.Name() == "operation.go" { // which have no messages
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), f.Name(), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() && !known[spec.Name.Name] {
				if _, ok := spec.Type.(*ast.StructType); ok {
					t.Errorf("api.%s has no sample: add it to samples", spec.Name.Name)
				}
			}
			return true
		})
	}
}

// Programs may use encoding/json for what they send, get, store and show.
func TestEncodingJSONWritesAndReadsWhatBelfrySends(t *testing.T) {
	for _, sample := range samples() {
		of := reflect.TypeOf(sample)
		t.Run(of.Name(), func(t *testing.T) {
			full := reflect.New(of)
			fill(full.Elem(), 0)
			for _, value := range []any{sample, full.Elem().Interface()} {
				sent, err := json.Marshal(value)
				if err != nil {
					t.Fatal(err)
				}
				got, gotStandard := reflect.New(of), reflect.New(of)
				if err := json.Unmarshal(sent, got.Interface()); err != nil {
					t.Fatalf("%s: %v", sent, err)
				}
				if err := stdjson.Unmarshal(sent, gotStandard.Interface()); err != nil {
					t.Fatalf("encoding/json cannot read %s: %v", sent, err)
				}
				if !reflect.DeepEqual(gotStandard.Interface(), got.Interface()) {
					t.Errorf("encoding/json reads %s as\n%+v, want\n%+v", sent, gotStandard.Elem(), got.Elem())
				}
				written, err := stdjson.Marshal(got.Interface())
				if err != nil {
					t.Fatal(err)
				}
				if !reflect.DeepEqual(decoded(t, written), decoded(t, sent)) {
					t.Errorf("encoding/json writes\n%s, want\n%s", written, sent)
				}
			}
		})
	}
}

func decoded(t *testing.T, text []byte) (value any) {
	t.Helper()
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// fill sets each field below v to a value that is not zero. depth ends the recursion.
func fill(v reflect.Value, depth int) {
	switch v.Interface().(type) {
	case jsontext.Value:
		v.SetBytes([]byte(`{"a":[1,"<b>"]}`))
		return
	case eventlog.Time:
		v.SetInt(1_772_366_400_250)
		return
	case eventlog.Duration:
		v.SetInt(90_000_000_000)
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString("<é>")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(7)
	case reflect.Uint8:
		v.SetUint(7)
	case reflect.Uint64:
		v.SetUint(1 << 60)
	case reflect.Float64:
		v.SetFloat(1.5)
	case reflect.Pointer:
		if depth < 8 {
			v.Set(reflect.New(v.Type().Elem()))
			fill(v.Elem(), depth+1)
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), depth+1)
	case reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(key, depth+1)
		fill(value, depth+1)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case reflect.Struct:
		for n := range v.NumField() {
			fill(v.Field(n), depth+1)
		}
	default:
		panic("fill does not know " + v.Type().String())
	}
}
