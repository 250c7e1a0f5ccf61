package expression

import (
	"slices"

	"github.com/expr-lang/expr/ast"
)

// bindTitle lets event.title read Scope.Title. The event itself lacks the title, so a rule that passes on the whole event
// gives its function no further argument.
func bindTitle(tree ast.Node) {
	ast.Find(tree, func(n ast.Node) bool {
		if slices.Equal(namesOf(n), []string{"event", "title"}) {
			args := added(n, callField)
			args[0] = call(callTitled, args[0], &ast.IdentifierNode{Value: "$title"})
		}
		return false
	})
}

// titled takes the event and Scope.Title, and returns the object that has the title.
func titled(args ...any) (any, error) {
	if args[1] == "" {
		return args[0], nil
	}
	return map[string]any{"title": args[1]}, nil
}
