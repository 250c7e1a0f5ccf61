package compat_test

import (
	"go/types"
	"regexp"
	"slices"
	"testing"

	"golang.org/x/exp/apidiff"
)

// Programs of 0.6.0 could not name the types of internal/work, but could use the values that projection returned.
// apidiff does not follow a type into another package.
func checkMovedWork(t *testing.T, old, now packages) {
	t.Helper()

	imports := old["projection"].Imports()
	n := slices.IndexFunc(imports, func(p *types.Package) bool { return p.Path() == module+"internal/work" })
	if n < 0 {
		return
	}

	reachable := regexp.MustCompile(`^\(?\*?(Row|Run|Settlement|State|Status)\b`)
	for _, change := range apidiff.Changes(imports[n], now["projection/work"]).Changes {
		if !change.Compatible && reachable.MatchString(change.Message) {
			t.Errorf("Go internal/work.%s: projection returns it, so keep it in projection/work", change.Message)
		}
	}
}
