package sheet

import (
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/expression"

	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// wholeField matches {{ data.refund }}, and {{ data.refund ?? false }}.
var wholeField = regexp.MustCompile(`^\{\{\s*data\??\.(\w+)\s*(\?\?\s*(true|false|nil|\[\]|-?[\d.]+)\s*)?\}\}$`)

// shownField matches {{ data.refund }} inside a text, and bareCondition the conditions data.refund and not data.refund.
var (
	shownField    = regexp.MustCompile(`\{\{\s*data\??\.(\w+)\s*\}\}`)
	bareCondition = regexp.MustCompile(`^\s*(?:not\s|!)?\s*data\??\.(\w+)\s*$`)
)

// typesOfFields gives a field of an automation a type if the steps only pass it on whole, to parameters with that annotation.
// Any other use may rely on a string, as data.refund == "yes" does. A bool may also be a whole condition or stand in a text,
// while a number would lose its formatting there. A typed task would fail for another type, so its type always applies.
func (d definitions) typesOfFields(steps []eventlog.Step) (map[string]parameterType, error) {
	uses := map[string][]parameterType{} // the type that each use of a field declares
	shown := map[string]bool{}
	computed := map[string]bool{} // an expression reads the field

	for _, step := range steps {
		called, err := d.of(targetOf(step.Function.ID, step.Automation.ID))
		if err != nil {
			return nil, err
		}

		var others object
		for _, argument := range objectOf(step.Arguments()).sorted() {
			if part := wholeField.FindStringSubmatch(jsonsplit.Text(argument.value)); part != nil {
				uses[part[1]] = append(uses[part[1]], called.typeOf(argument.name))
			} else {
				others = append(others, argument)
			}
		}

		if part := bareCondition.FindStringSubmatch(step.When); part != nil {
			uses[part[1]] = append(uses[part[1]], parameterType{schema: &schema{Type: "boolean"}})
			step.When = ""
		}

		rest := encode(others.json())
		for _, part := range shownField.FindAllSubmatch(rest, -1) {
			shown[string(part[1])] = true
		}

		step.Data = shownField.ReplaceAll(rest, nil)
		expression.DataReads(&step, func(field string, _ bool) {
			uses[field] = append(uses[field], parameterType{})
			computed[field] = true
		})
	}

	types := map[string]parameterType{}
	for field, declared := range uses {
		agreed := agreedType(declared, shown[field])
		agreed.isFlag = !computed[field] && slices.ContainsFunc(declared, countsAsBool) // else a condition may guard the step
		types[field] = agreed
	}
	return types, nil
}

func countsAsBool(t parameterType) bool { return t.isFlag || t.schema != nil && t.Type == "boolean" }

func agreedType(uses []parameterType, isShown bool) parameterType {
	if n := slices.IndexFunc(uses, func(t parameterType) bool { return t.isEnforced && !t.takesText() }); n >= 0 {
		enforced := uses[n]
		isOther := func(t parameterType) bool { return t.hasOtherUses || t.schema == nil || t.Type != enforced.Type }

		enforced.hasOtherUses = slices.ContainsFunc(uses, isOther)
		return enforced
	}

	first := uses[0]
	differs := func(t parameterType) bool { return t.schema == nil || t.Type != first.Type }
	if first.schema == nil || first.Type == "" || slices.ContainsFunc(uses, differs) || isShown && first.Type != "boolean" && !first.isString() {
		return parameterType{}
	}
	return first
}
