package servercmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}

// save gives all files the same time, as a coarse file system would.
func save(t *testing.T, text string, files ...string) {
	t.Helper()
	for _, file := range files {
		must(t, os.MkdirAll(filepath.Dir(file), 0o700))
		must(t, os.WriteFile(file, []byte(text), 0o600))
		must(t, os.Chtimes(file, time.Time{}, time.Unix(1e9, 0)))
	}
}

func TestWait(t *testing.T) {
	for name, test := range map[string]struct {
		edit func(*testing.T)
		want string // the result of each call
	}{
		"a file grows":          {func(t *testing.T) { save(t, "longer", "a.py") }, "[a.py]"},
		"only the time changes": {func(t *testing.T) { must(t, os.Chtimes("a.py", time.Time{}, time.Unix(9e8, 0))) }, "[a.py]"},
		"a file is deleted":     {func(t *testing.T) { must(t, os.Remove("a.py")) }, "[a.py]"},
		"a folder is new":       {func(t *testing.T) { save(t, "", "shop/b.py") }, "[shop/b.py]"},
		"a named file appears":  {func(t *testing.T) { save(t, "", ".env") }, "[.env]"},
		"an editor renames its copy": {func(t *testing.T) {
			save(t, "new", "a.tmp")
			must(t, os.Rename("a.tmp", "a.py"))
		}, "[a.py]"},
		"a burst is one change": {func(t *testing.T) {
			for n := range 30 {
				save(t, strings.Repeat("x", 10+n), "a.py", "b.py")
				time.Sleep(37 * time.Millisecond)
			}
		}, "[a.py b.py]"},
		"a file that never rests is reported": {func(t *testing.T) {
			for n := range 120 {
				save(t, strings.Repeat("x", 10+n), "a.py")
				time.Sleep(37 * time.Millisecond)
			}
		}, "[a.py][a.py]"},
		"other files do not count": {func(t *testing.T) {
			save(t, "", "db.sqlite3", ".#a.py", ".git/a.py", "env/pyvenv.cfg", "env/bin/a.py", "node_modules/a.py", "data/belfry.json", "data/a.py")
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			save(t, "old", "a.py")

			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()

				isPython := func(file string) bool { return strings.HasSuffix(file, ".py") }
				w := newWatcher(watchConfig{Dir: ".", Match: isPython, Files: []string{".env"}})
				go test.edit(t)

				got := ""
				for changed := w.Wait(ctx); changed != nil; changed = w.Wait(ctx) {
					got += fmt.Sprint(changed)
				}
				if got != test.want {
					t.Errorf("got %q, want %q", got, test.want)
				}
			})
		})
	}
}
