package openapi

import (
	"cmp"
	"encoding/json/jsontext"
	"reflect"
	"slices"

	"github.com/invopop/jsonschema"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// typeShape describes the types that read or write their own JSON. It returns nil for all others.
func (c *components) typeShape(t reflect.Type, d direction) *schema {
	switch t {
	case reflect.TypeFor[eventlog.Time]():
		if d == inRequest {
			return formatted("belfry-time") // it takes more forms than RFC 3339
		}
		return formatted("date-time")
	case reflect.TypeFor[eventlog.Duration]():
		return formatted("belfry-duration") // the format "duration" means ISO 8601
	case reflect.TypeFor[eventlog.Size]():
		return formatted("belfry-size")
	case reflect.TypeFor[eventlog.Seal]():
		return typed("string")
	case reflect.TypeFor[uint64]():
		return &schema{Type: "integer", Format: "int64", Minimum: "0"}
	case reflect.TypeFor[int64]():
		return &schema{Type: "integer", Format: "int64"}
	case reflect.TypeFor[jsontext.Value]():
		return &schema{Comments: "any JSON"} // an empty schema is written as true, which some generators refuse
	case reflect.TypeFor[eventlog.Subjects]():
		return anyOf(typed("string"), listOf(typed("string")))
	case reflect.TypeFor[api.Where]():
		return mapOf(anyOf(typed("string"), typed("number"), typed("boolean"), typed("null")))
	case reflect.TypeFor[api.RefInput]():
		return c.define("RefInput", t, c.refInput)
	case reflect.TypeFor[api.ItemResult]():
		return c.define("ItemResult", t, c.itemResult)
	}
	return nil
}

func formatted(format string) *schema { return &schema{Type: "string", Format: format} }

func (c *components) refInput() *schema {
	t := reflect.TypeFor[eventlog.Ref]()
	byID := c.define("RefByID", t, func() *schema {
		return described(c.nestedObject(t, inRequest), "RefByID is a reference as a response has it. Only `id` counts.")
	})
	return anyOf(typed("string"), byID)
}

func (c *components) itemResult() *schema {
	item := reflect.TypeFor[api.Item]()
	partial := c.define("PartialItem", item, func() *schema {
		s := c.object(item, inResponse)
		s.Required = []string{"id", "revision", "seq", "status"}
		return described(s, "PartialItem is a shortened item, in a response with `partial`.")
	})
	return anyOf(c.of(item, inResponse), partial, c.of(reflect.TypeFor[api.ErrorBody](), inResponse))
}

// enum describes a string type by its constants.
func (c *components) enum(t reflect.Type) *schema {
	values := c.source.values[t.String()]

	switch t {
	case reflect.TypeFor[api.Status]():
		return enumOf(api.Queued, api.Processing, api.Completed, api.Failed, api.Canceled) // steps have others
	case reflect.TypeFor[eventlog.Sandbox](), reflect.TypeFor[eventlog.Signature](), reflect.TypeFor[eventlog.OnClosed]():
		return enumOf(append(slices.Clone(values), "")...) // "" is the default
	case reflect.TypeFor[api.HeldReason](), reflect.TypeFor[api.AttentionKind](), reflect.TypeFor[eventlog.Entity]():
		return &schema{Type: "string", Examples: values} // most releases add some
	}
	return enumOf(values...)
}

// fieldShape describes a field. The cases are those whose Go type says too little.
func (c *components) fieldShape(f field, d direction) *schema {
	switch f.owner.Name() + "." + f.name {
	case "AuditPage.events":
		return c.of(reflect.TypeFor[[]api.Event](), d)
	case "ItemsInput.items":
		return described(listOf(ref("ItemCreateRequest")), "with a `name` and a time, and without `wait` and `project`; each succeeds or fails on its own, unless `stop_at_error` is set")
	case "Messages.messages":
		return described(listOf(ref("MessageSendRequest")), "each succeeds or fails on its own")
	case "DeployChange.create", "DeployChange.update":
		return described(deployedRequest(f.name), "the request of that operation, with `id`, and without `dry_run` and `assume`")
	case "DeployResult.record":
		return c.anyRecord()
	case "FunctionTemplate.retry":
		return c.of(f.Type, inRequest)
	case "Message.id":
		return anyOf(typed("string"), typed("number"))
	case "Signal.data", "Signaled.data":
		return c.of(f.Type, d) // all other data is an object
	case "RunStep.status":
		return enumOf(api.Completed, api.Failed, api.Skipped, api.Waiting, api.Canceled)
	case "AuditVerdict.status":
		return enumOf(api.VerifyRunning, api.VerifyClean, api.VerifyBroken)
	case "ItemInput.again":
		return enumOf(eventlog.AgainRefuse, eventlog.AgainKeep, eventlog.AgainReplace, eventlog.AgainFollow)
	case "Call.again":
		return enumOf(eventlog.AgainRefuse, eventlog.AgainKeep, eventlog.AgainReplace)
	case "RuleInput.again", "RuleSpec.again":
		return enumOf(eventlog.AgainReplace, eventlog.AgainKeep, eventlog.AgainAdd)
	case "ItemList.order":
		return enumOf(api.OrderDue, "")
	case "TriggerRun.overlap":
		return c.of(reflect.TypeFor[eventlog.Overlap](), d)
	case "Preview.on_closed":
		return c.of(reflect.TypeFor[eventlog.OnClosed](), d)
	}

	isRaw := f.Type == reflect.TypeFor[jsontext.Value]() || f.Type == reflect.TypeFor[*jsontext.Value]()
	if isRaw && slices.Contains([]string{"data", "event", "test"}, f.name) {
		return mapOf(jsonschema.TrueSchema)
	}
	return c.of(storedType(f), d)
}

// storedType returns the type as which the node reads a field. For a string in the input of a record, that is the type
// of the record's field, such as a duration or an enum.
func storedType(f field) reflect.Type {
	kind, found := kindOf(f.owner)
	if !found || f.Type != reflect.TypeFor[*string]() {
		return f.Type
	}

	for _, stored := range fieldsOf(reflect.TypeOf(kind.Record)) {
		if stored.name == f.name {
			return stored.Type
		}
	}
	return f.Type
}

// deployedRequest is the create or the update of a record in a deploy.
func deployedRequest(verb string) *schema {
	s := anyOf()
	for _, entity := range api.Ownable() {
		if entity != eventlog.EntityFunction {
			s.AnyOf = append(s.AnyOf, ref(requestName(string(entity)+"."+verb)))
		}
	}
	return s
}

func (c *components) anyRecord() *schema {
	return c.define("AnyRecord", reflect.TypeFor[jsontext.Value](), func() *schema {
		s := described(anyOf(), "AnyRecord is a record of the kind that the request names.")
		for _, kind := range api.Kinds() {
			s.AnyOf = append(s.AnyOf, c.of(reflect.TypeOf(kind.Record), inResponse))
		}
		return s
	})
}

// completeObject adds what the fields of a struct do not show.
func (c *components) completeObject(t reflect.Type, s *schema) {
	switch t {
	case reflect.TypeFor[api.User]():
		s.AdditionalProperties = jsonschema.TrueSchema
	case reflect.TypeFor[api.UserInput]():
		s.AdditionalProperties = jsonschema.TrueSchema
		c.addFields(s, reflect.TypeFor[api.User](), "")
	case reflect.TypeFor[api.WaitInput]():
		c.addFields(s, reflect.TypeFor[eventlog.StepWait](), "as in a response; `for` takes expressions, too")
	case reflect.TypeFor[api.Event]():
		addEnvelope(s)
	case reflect.TypeFor[api.StepInput]():
		s.Required = []string{"name"}
	case reflect.TypeFor[api.ErrorBody]():
		s.Properties.Set("error", described(c.of(reflect.TypeFor[api.Error](), inResponse), "the error")) // never null
	}
}

// addEnvelope adds the fields that api.Event leaves out. The node sends each event as the log has it.
func addEnvelope(s *schema) {
	for _, f := range []struct{ name, typeName, means string }{
		{"specversion", "string", "the version of CloudEvents"},
		{"datacontenttype", "string", "`application/json`"},
		{"source", "string", "`/belfry/` and the name of the node"},
		{"partition", "integer", "a number from 0 to 63 that follows from the record's id, or -1; it has no effect"},
		{"prev", "integer", "the sequence of the commit with the record's previous event; 0 for its first one"},
		{"former", "integer", "in place of `prev`, if the record was created again or restated"},
		{"causeindex", "integer", "tells the parts of a bulk request apart"},
		{"causedigest", "string", "a hash of the request"},
	} {
		s.Properties.Set(f.name, described(typed(f.typeName), f.means))
	}
}

// addFields gives a request those own fields of a struct that it is missing.
func (c *components) addFields(s *schema, from reflect.Type, description string) {
	for _, f := range fieldsOf(from) {
		if f.owner == from && s.Properties.Value(f.name) == nil {
			s.Properties.Set(f.name, described(c.of(f.Type, inRequest), cmp.Or(description, meaning(from, f.name))))
		}
	}
}
