package itemfile

import (
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/internal/signature"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
)

// wholeField matches {{ data.refund }}, and {{ data.refund ?? false }}.
var wholeField = regexp.MustCompile(`^\{\{\s*data\??\.(\w+)\s*(\?\?\s*(true|false|nil|\[\]|-?[\d.]+)\s*)?\}\}$`)

// typed gives a field of an automation a type if the steps only pass it on whole, to parameters with that annotation.
// Any other use may rely on a string, as data.refund == "yes" does.
func (d definitions) typed(fields []api.Parameter, steps []eventlog.Step) (signature.Signature, error) {
	uses := map[string][]string{} // the type that each use of a field declares, or ""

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

		step.Data = encode(arguments)
		expression.DataReads(&step, func(field string, _ bool) { uses[field] = append(uses[field], "") })
	}

	var s signature.Signature
	for _, field := range fields {
		if types := slices.Compact(uses[field.Name]); len(types) == 1 && types[0] != "" {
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
