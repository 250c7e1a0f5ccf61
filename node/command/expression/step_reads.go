package expression

import (
	"slices"

	"github.com/expr-lang/expr/ast"

	"github.com/belfryhq/belfry/eventlog"
)

// PathsOf returns the paths that a valid step reads, each as far as its names are literal. So steps.a.result.name gives one
// path of four names, and steps[data.which] gives steps and data.which.
func PathsOf(step *eventlog.Step) (paths [][]string) {
	l := ofAnyStep()
	l.onRewritten = func(tree ast.Node) {
		var longest []ast.Node
		ast.Find(tree, func(n ast.Node) bool {
			if namesOf(n) == nil {
				return false
			}

			if args := added(n, callField); args != nil { // it comes after the shorter path that it continues
				longest = slices.DeleteFunc(longest, func(shorter ast.Node) bool { return shorter == args[0] })
			}
			longest = append(longest, n)
			return false
		})

		for _, n := range longest {
			paths = append(paths, namesOf(n))
		}
	}

	_, _ = l.compile(step.When) // only an empty text fails to compile
	l.compileBody(step)
	return paths
}
