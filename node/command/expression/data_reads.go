package expression

import (
	"cmp"
	"slices"

	"github.com/expr-lang/expr/ast"

	"github.com/belfryhq/belfry/eventlog"
)

// DataReads calls visit for each field of data that a valid step reads by a literal name. needed says that the step fails
// without the field. It is false in doubt, such as behind a condition that may test for the field.
func DataReads(step *eventlog.Step, visit func(name string, needed bool)) {
	guarded := step.ContinueOnError
	readsData := false

	l := ofAnyStep()
	l.onRewritten = func(tree ast.Node) {
		mayBeSkipped := guarded || ast.Find(tree, branches) != nil
		ast.Find(tree, func(n ast.Node) bool {
			path := namesOf(n)
			if len(path) == 0 || path[0] != "data" {
				return false
			}

			readsData = true
			if len(path) == 2 {
				mayBeMissing := added(n, callField)[3].(*ast.BoolNode).Value
				visit(path[1], !mayBeSkipped && !mayBeMissing)
			}
			return false
		})
	}

	// Only empty texts fail to compile.
	_, _ = l.compile(step.When)
	guarded = guarded || readsData

	l.compileBody(step)
}

// ofAnyStep has all variables that a step may have.
func ofAnyStep() Language {
	return Language{Variables: []string{"data", "steps", "user", "run", "item"}}
}

// compileBody compiles the expressions of a valid step besides its condition, for the sake of onRewritten.
func (l Language) compileBody(step *eventlog.Step) {
	_, _ = l.List(step.Each)
	_, _ = l.Data(string(step.Arguments()))

	wait := cmp.Or(step.Wait, new(eventlog.StepWait))
	for _, text := range append([]string{wait.ForExpression, wait.Until}, wait.By...) {
		_, _ = l.Template(text)
	}
}

// branches says whether a node may leave an operand unevaluated.
func branches(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ConditionalNode:
		return true
	case *ast.BinaryNode:
		return slices.Contains([]string{"and", "&&", "or", "||", "??"}, n.Operator)
	}
	return false
}
