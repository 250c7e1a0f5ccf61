package openapi

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const readOnlyInUpdate = "read-only: only its current value is accepted"

// usualMeanings describe the fields of requests that have no comment.
var usualMeanings = map[string]string{
	"if_revision": "the request is a `conflict` if the record has changed since this revision",
	"strong":      "makes the read linearizable, even during a network partition",
	"limit":       "the most entries in a page: 100 by default, at most 1,000",
	"cursor":      "the `next` of the previous page",
	"wait":        "how long the response may wait, such as `30s`",
	"dry_run":     "stores nothing, and shows what the request would do",
	"reason":      "the reason, for people",
}

// requestName turns item.create_many into ItemCreateManyRequest.
func requestName(operation string) string {
	var name strings.Builder
	for word := range strings.SplitSeq(strings.ReplaceAll(operation, ".", "_"), "_") {
		name.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return name.String() + "Request"
}

// request describes the request of an operation.
func (c *components) request(op api.Operation) *schema {
	s := described(c.object(op.Request, inRequest), "The request of `"+op.Name+"`.")
	for name, property := range s.Properties.FromOldest() {
		property.Description = cmp.Or(property.Description, usualMeanings[name])
	}

	applyTraits(op, s)
	if kind, isRecord := kindOf(op.Request); isRecord {
		c.applyKind(op, kind, s)
	}
	c.applyFieldRules(op, s)

	allowNull(s, notNull(op))
	if op.Has(api.TraitInProject) {
		s.Properties.Set(api.FieldProject, described(typed("string"), "limits the request to this [project](../projects.md#work-in-one-project)"))
	}
	return s
}

// notNull lists the optional fields that refuse null.
func notNull(op api.Operation) []string {
	names := slices.Clone(op.Fields.NotNull)
	if op.Has(api.TraitByKey) || op.Has(api.TraitByName|api.TraitRead) {
		names = append(names, "id", "name", "key") // a request has only one of them, and null counts
	}
	return names
}

func applyTraits(op api.Operation, s *schema) {
	if !op.Has(api.TraitWaits) {
		removeFields(s, "wait")
	}
	if op.Has(api.TraitBulk) {
		removeFields(s, "limit cursor where data")
	}
	if limit := s.Properties.Value("limit"); limit != nil && op.Response == reflect.TypeFor[api.Counted]() {
		limit.Description = "a count ignores it"
	}
	if op.Request == reflect.TypeFor[api.Get]() && !op.Has(api.TraitByKey) {
		removeFields(s, "key")
	}

	id := s.Properties.Value("id")
	if id == nil {
		return
	}
	if !op.Has(api.TraitByName) {
		id.Description = cmp.Or(id.Description, "the id of the "+recordTerm(op))
		return
	}
	if !strings.Contains(id.Description, "the name") { // the comment of a shared type knows only ids
		id.Description = "the id or the name of the " + recordTerm(op)
	}

	hasAlternative := op.Has(api.TraitByKey) || op.Has(api.TraitRead) && s.Properties.Value("name") != nil
	if !hasAlternative && !slices.Contains(s.Required, "id") {
		s.Required = append(s.Required, "id")
	}
}

// recordTerm is what the manual calls the record of an operation.
func recordTerm(op api.Operation) string {
	return strings.NewReplacer("trigger", "schedule", "hook", "webhook").Replace(op.Entity())
}

// applyKind tells the create of a record from its update.
func (c *components) applyKind(op api.Operation, kind api.Kind, s *schema) {
	if op.Verb() == "create" {
		removeFields(s, "if_revision")
		return
	}

	// The node reads an update into the stored part of the record.
	for part := range reflect.TypeOf(kind.Record).Fields() {
		if part.Anonymous && strings.HasSuffix(part.Name, "Spec") {
			c.addFields(s, part.Type, readOnlyInUpdate)
		}
	}
}

func (c *components) applyFieldRules(op api.Operation, s *schema) {
	rules := op.Fields
	for _, name := range slices.Concat(rules.Required, rules.Optional, rules.Unused, rules.NotNull) {
		if s.Properties.Value(name) == nil {
			c.faults = append(c.faults, fmt.Errorf("%s has no field %s: remove it from the row of that operation", op.Name, name))
		}
	}

	for _, name := range rules.Unused {
		s.Properties.Delete(name)
	}

	s.Required = append(s.Required, rules.Required...)
	s.Required = slices.DeleteFunc(s.Required, func(name string) bool { return slices.Contains(rules.Optional, name) })
}

func removeFields(s *schema, names string) {
	for name := range strings.FieldsSeq(names) {
		s.Properties.Delete(name)
	}
}
