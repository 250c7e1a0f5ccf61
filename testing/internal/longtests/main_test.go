package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func directory(t *testing.T, source string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "a_test.go"), []byte("package a\n"+source), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestEachTestThatShortChangesIsSelected(t *testing.T) {
	quick := directory(t, `func TestQuick(t *testing.T) { t.Log("setting.Long(t)") }`)
	mixed := directory(t, `
func TestPlain(t *testing.T)   { start(t) }
func TestDirect(t *testing.T)  { setting.Long(t); start(t) }
func TestSubtest(t *testing.T) { t.Run("", func(t *testing.T) { setting.Long(t) }) }
func TestFewer(t *testing.T)   { if testing.Short() { seeds = 1 } }
func TestMethod(t *testing.T)  { world{}.play(t) }
func TestTable(t *testing.T)   { parts[0](t) }
func FuzzInput(f *testing.F)   { begin(f) }

var parts = []func(testing.TB){begin}

func (world) play(t *testing.T) { begin(t) }
func begin(t testing.TB)        { setting.Long(t) }
func start(t *testing.T)        {}`)

	got, err := arguments([]string{quick, mixed})

	want := []string{"-run=^(FuzzInput|TestDirect|TestFewer|TestMethod|TestSubtest|TestTable)$", mixed}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestAnIncompleteSelectionIsAnError(t *testing.T) {
	long := directory(t, `func TestDirect(t *testing.T) { setting.Long(t) }`)
	for name, dirs := range map[string][]string{
		"no long test":        {directory(t, "")},
		"a syntax error":      {long, directory(t, "func {")},
		"a missing directory": {long, filepath.Join(long, "missing")},
	} {
		if got, err := arguments(dirs); err == nil {
			t.Errorf("%s: got %q, want an error", name, got)
		}
	}
}

func TestAFileSelectsOnlyItsOwnLongTests(t *testing.T) {
	dir := directory(t, `
func TestOther(t *testing.T) { begin(t) }
func begin(t testing.TB)     { setting.Long(t) }`)
	file := filepath.Join(dir, "b_test.go")
	if err := os.WriteFile(file, []byte("package a\nfunc TestOwn(t *testing.T) { begin(t) }\nfunc TestQuick(t *testing.T) {}"), 0o600); err != nil {
		t.Fatal(err)
	}

	got, err := arguments([]string{file})

	want := []string{"-run=^(TestOwn)$", dir + "/"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
