package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/node/command/webhook"
)

// DeliveryNote warns of the headers and body fields that a rule reads and no hook names. A condition on them is false without
// an error. It calls hooks only for a rule that reads some.
func DeliveryNote(r *eventlog.RuleSpec, hooks func() []eventlog.HookSpec) string {
	headers, fields := expression.DeliveryNames(r)
	if len(headers)+len(fields) == 0 {
		return ""
	}

	for _, h := range hooks() {
		headers = withoutNames(headers, strings.ToLower(h.Headers))
		fields = withoutNames(fields, h.BodyFields)
	}

	const warning = "no webhook names %s in its %s, so the rule never gets it: add it there, or correct the name"
	var lines []string
	for _, name := range headers {
		lines = append(lines, fmt.Sprintf(warning, show(name), "headers"))
	}
	for _, name := range fields {
		lines = append(lines, fmt.Sprintf(warning, show(name), "body_fields"))
	}
	return strings.Join(lines, "\n")
}

func withoutNames(names []string, list string) []string {
	listed := webhook.SplitNames(list)
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(listed, name) })
}
