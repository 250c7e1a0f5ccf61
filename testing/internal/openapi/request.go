package openapi

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// exception says how a request differs from its Go type, which several operations share. Each string lists fields.
// A new operation needs none: its type shows a required field by a tag without omitzero.
type exception struct{ required, optional, without, notNull string }

var exceptions = map[string]exception{
	"function.create":   {required: "name code"},
	"function.update":   {notNull: "name code"},
	"function.run":      {without: "once keep_steps"},
	"function.lock":     {optional: "code"},
	"function.resume":   {without: "until keep_messages"},
	"trigger.create":    {required: "name cron_schedule"},
	"trigger.update":    {notNull: "name cron_schedule active"},
	"trigger.pause":     {without: "keep_messages"},
	"trigger.resume":    {without: "until keep_messages"},
	"trigger.preview":   {optional: "id"},
	"trigger.backfill":  {notNull: "to"},
	"item.create":       {required: "name"},
	"item.update":       {notNull: "name run_date_time", without: "again"},
	"item.update_many":  {required: "set"},
	"rule.create":       {required: "name subject"},
	"rule.update":       {notNull: "name subject active"},
	"rule.pause":        {without: "until"},
	"rule.resume":       {without: "until keep_messages"},
	"rule.test":         {without: "if_revision dry_run assume"},
	"hook.create":       {required: "name"},
	"hook.update":       {notNull: "name"},
	"limit.create":      {required: "name functions"},
	"limit.update":      {notNull: "name functions"},
	"limit.pause":       {notNull: "group"},
	"limit.resume":      {notNull: "group", without: "until"},
	"calendar.create":   {required: "name"},
	"calendar.update":   {notNull: "name"},
	"automation.create": {required: "name steps"},
	"automation.update": {notNull: "name steps"},
	"automation.run":    {without: "once keep_steps"},
	"user.create":       {required: "id"},
	"user.update":       {required: "id"},
	"user.delete":       {required: "id"},
	"user.set_role":     {without: "note"},
	"user.token_delete": {notNull: "id"},
	"run.retry":         {without: "again"},
	"audit.at":          {required: "id"},

	"cluster.record_backup": {optional: "bytes"},
}

// usualMeanings describe the fields of requests that have no comment.
var usualMeanings = map[string]string{
	"if_revision": "the request is a `conflict` if the record has changed since this revision",
	"strong":      "makes the read linearizable, also during a network split",
	"limit":       "the most entries in a page",
	"cursor":      "the `next` of the previous page",
	"wait":        "how long the response may wait, such as `30s`",
	"dry_run":     "stores nothing, and shows what the request would do",
	"reason":      "why, for people",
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
	c.applyException(op, s)

	if !op.Has(api.TraitBulk) { // there, null is an empty filter
		allowNull(s, notNull(op))
	}
	return s
}

// notNull lists the optional fields that refuse null.
func notNull(op api.Operation) []string {
	names := strings.Fields(exceptions[op.Name].notNull)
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
	if op.Request == reflect.TypeFor[api.Get]() && !op.Has(api.TraitByKey) {
		removeFields(s, "key")
	}

	id := s.Properties.Value("id")
	if id == nil {
		return
	}
	if !op.Has(api.TraitByName) {
		id.Description = cmp.Or(id.Description, "the id of the "+op.Entity())
		return
	}
	id.Description = "the id or the name of the " + op.Entity()

	hasAlternative := op.Has(api.TraitByKey) || op.Has(api.TraitRead) && s.Properties.Value("name") != nil
	if !hasAlternative && !slices.Contains(s.Required, "id") {
		s.Required = append(s.Required, "id")
	}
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
			c.addFields(s, part.Type, "read-only: only its current value is accepted")
		}
	}
}

func (c *components) applyException(op api.Operation, s *schema) {
	e := exceptions[op.Name]
	for name := range strings.FieldsSeq(strings.Join([]string{e.required, e.optional, e.without, e.notNull}, " ")) {
		if s.Properties.Value(name) == nil {
			c.faults = append(c.faults, fmt.Errorf("%s has no field %s: remove it from the exceptions", op.Name, name))
		}
	}

	removeFields(s, e.without)
	s.Required = append(s.Required, strings.Fields(e.required)...)
	s.Required = slices.DeleteFunc(s.Required, func(name string) bool { return slices.Contains(strings.Fields(e.optional), name) })
}

func removeFields(s *schema, names string) {
	for name := range strings.FieldsSeq(names) {
		s.Properties.Delete(name)
	}
}
