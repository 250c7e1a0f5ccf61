package itemfile

import (
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/node/internal/signature"
)

// wholeField matches {{ data.refund }}, and {{ data.refund ?? false }}.
var wholeField = regexp.MustCompile(`^\{\{\s*data\??\.(\w+)\s*(\?\?\s*(true|false|nil|\[\]|-?[\d.]+)\s*)?\}\}$`)

// shownField matches {{ data.refund }} inside a text, and bareCondition the conditions data.refund and not data.refund.
var (
	shownField    = regexp.MustCompile(`\{\{\s*data\??\.(\w+)\s*\}\}`)
	bareCondition = regexp.MustCompile(`^\s*(?:not\s|!)?\s*data\??\.(\w+)\s*$`)
)

// typed gives a field of an automation a type if the steps only pass it on whole, to parameters with that annotation.
// Any other use may rely on a string, as data.refund == "yes" does. A bool may also be a whole condition or stand in a text,
// while a number would lose its formatting there.
func (d definitions) typed(fields []api.Parameter, steps []eventlog.Step) (signature.Signature, error) {
	uses := map[string][]string{} // the type that each use of a field declares, or ""
	shown := map[string]bool{}

	for _, step := range steps {
		called, err := d.of(targetOf(step.Function.ID, step.Automation.ID))
		if err != nil {
			return signature.Signature{}, err
		}

		arguments := membersOf(step.Arguments())
		for name, value := range arguments {
			if part := wholeField.FindStringSubmatch(textOf(value)); part != nil {
				uses[part[1]] = append(uses[part[1]], declaredType(called.Signature, name))
				delete(arguments, name)
			}
		}

		if part := bareCondition.FindStringSubmatch(step.When); part != nil {
			uses[part[1]] = append(uses[part[1]], "boolean")
			step.When = ""
		}

		rest := encode(arguments)
		for _, part := range shownField.FindAllSubmatch(rest, -1) {
			shown[string(part[1])] = true
		}

		step.Data = shownField.ReplaceAll(rest, nil)
		expression.DataReads(&step, func(field string, _ bool) { uses[field] = append(uses[field], "") })
	}

	var s signature.Signature
	for _, field := range fields {
		types := slices.Compact(uses[field.Name])
		if len(types) == 1 && types[0] != "" && (types[0] == "boolean" || !shown[field.Name]) {
			field.Type = types[0]
			s.Annotated = append(s.Annotated, field.Name)
		}
		s.Fields = append(s.Fields, field)
	}
	return s, nil
}

// declaredType is "" for a parameter without an annotation.
func declaredType(s signature.Signature, name string) string {
	for _, p := range s.Fields {
		if p.Name == name && slices.Contains(s.Annotated, name) {
			return p.Type
		}
	}
	return ""
}
