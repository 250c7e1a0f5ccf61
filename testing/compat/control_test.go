package compat_test

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

// loadSources loads a module that has one package for each path, with the given declarations.
func loadSources(t *testing.T, sources map[string]string) declarations {
	files := fstest.MapFS{"go.mod": {Data: []byte("module github.com/belfryhq/belfry\n")}}
	for path, source := range sources {
		files[path+"/p.go"] = &fstest.MapFile{Data: []byte("package p\n" + source)}
	}

	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return declarationsOf(t, dir)
}

func TestEachKindOfBreakIsFound(t *testing.T) {
	recorded := t.TempDir()
	loadSources(t, map[string]string{
		"extended":          "type T struct{ A int }",
		"field":             "type T struct{ A, B int }",
		"interface":         "type I interface{ A() }",
		"name":              "func F() {}",
		"node/internal/own": "func F() {}",
		"package":           "func F() {}",
		"signature":         "func F() {}",
	}).write(t, recorded)
	now := loadSources(t, map[string]string{
		"extended":  "type T struct{ A, B int }; func (T) M() {}",
		"field":     "type T struct{ A int }",
		"interface": "type I interface{ A(); B() }",
		"name":      "func G() {}",
		"signature": "func F(...int) {}",
	})

	versions := importable(t, map[string]declarations{"old": readDeclarations(t, recorded), "now": now})
	got := versions["now"].breaks(versions["old"])

	want := []string{
		"Go field.T.B: removed",
		"Go interface.I.B: added",
		"Go name.F: removed",
		"Go package: removed",
		"Go signature.F: changed from func() to func(...int)",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the breaks are %q, want %q", got, want)
	}
}

func TestOnlyTheUsedNamesOfAPackageArePublic(t *testing.T) {
	const public = `import log "github.com/belfryhq/belfry/log"; type Item struct{ Specs []log.Spec; own log.Own }`
	old := loadSources(t, map[string]string{
		"api": public,
		"log": "type Spec struct{ Kind Kind }; func (*Spec) M() {}; type Kind int; const A Kind = 1; type Own struct{ B int }; func F() {}",
	})
	now := loadSources(t, map[string]string{"api": public, "log": "type Spec struct{ Kind Kind }; type Kind int; type Own struct{}"})

	versions := importable(t, map[string]declarations{"old": old, "now": now})
	got := versions["now"].breaksOfUsed(versions["old"], "log", versions["old"].only("api"))

	if want := []string{"Go log.(*Spec).M: removed", "Go log.A: removed"}; !slices.Equal(slices.Sorted(slices.Values(got)), want) {
		t.Errorf("the breaks are %q, want %q", got, want)
	}
}

func TestAMissingJSONFieldIsFound(t *testing.T) {
	versions := importable(t, map[string]declarations{
		"old": loadSources(t, map[string]string{"wire": "type T struct{ A int `json:\"a\"`; B int `json:\"b\"` }"}),
		"now": loadSources(t, map[string]string{"wire": "type T struct{ Renamed int `json:\"a\"`; B int `json:\"c\"` }"}),
	})

	got := versions["now"].missingFields(versions["old"])

	if want := []string{"field wire.T.b"}; !slices.Equal(got, want) {
		t.Errorf("the missing fields are %q, want %q", got, want)
	}
}
