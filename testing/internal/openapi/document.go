package openapi

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"reflect"

	"github.com/belfryhq/belfry/node/api"
)

// object is a JSON object of the document.
type object = map[string]any

// Document is the description of the API.
type Document struct {
	*components
	paths     object
	responses map[string]*schema // by operation
}

// traits are those that concern callers.
var traits = []struct {
	trait api.Trait
	name  string
}{
	{api.TraitRead, "read"},
	{api.TraitByName, "by_name"},
	{api.TraitByKey, "by_key"},
	{api.TraitWaits, "waits"},
	{api.TraitDryRun, "dry_run"},
	{api.TraitPaged, "paged"},
	{api.TraitBulk, "bulk"},
	{api.TraitInProject, "in_project"},
}

func traitNames(op api.Operation) []string {
	names := []string{}
	for _, t := range traits {
		if op.Has(t.trait) {
			names = append(names, t.name)
		}
	}
	return names
}

// Describe describes all operations. It reads the source of node/api, so it must run inside the module.
func Describe() (*Document, error) {
	source, err := readSource()
	if err != nil {
		return nil, fmt.Errorf("read the source of the API: %w", err)
	}

	prose, err := readNotes()
	if err != nil {
		return nil, fmt.Errorf("read the notes: %w", err)
	}

	c := &components{source: source, notes: prose, schemas: map[string]*schema{}, types: map[string]reflect.Type{}}
	c.of(reflect.TypeFor[api.ErrorBody](), inResponse)

	d := &Document{components: c, paths: otherRoutes(c), responses: map[string]*schema{}}
	for _, op := range api.Operations() {
		request := c.define(requestName(op.Name), op.Request, func() *schema { return c.request(op) })

		response := c.of(op.Response, inResponse)
		if op.Response == reflect.TypeFor[jsontext.Value]() {
			response = c.anyRecord()
		}

		d.responses[op.Name] = response
		d.paths["/api/"+op.Entity()+"/"+op.Verb()] = object{"post": operation(op, request, response)}
	}
	return d, errors.Join(c.faults...)
}

func operation(op api.Operation, request, response *schema) object {
	headers := []object{{"$ref": "#/components/parameters/User"}}
	if !op.Has(api.TraitRead) {
		headers = append(headers, object{"$ref": "#/components/parameters/RequestID"})
		headers = append(headers, object{"$ref": "#/components/parameters/TraceParent"}, object{"$ref": "#/components/parameters/TraceState"})
	}

	return object{
		"operationId": op.Name,
		"summary":     op.Doc,
		"tags":        []string{op.Entity()},
		"x-role":      op.Role,
		"x-traits":    traitNames(op),
		"parameters":  headers,
		"requestBody": object{"required": true, "content": content(jsonType, request)},
		"responses":   responses(jsonType, response),
	}
}

const jsonType = "application/json"

func content(mediaType string, s *schema) object { return object{mediaType: object{"schema": s}} }

func responses(mediaType string, s *schema) object {
	return object{
		"200":     object{"description": "Success.", "content": content(mediaType, s)},
		"default": object{"$ref": "#/components/responses/Error"},
	}
}

func parameter(in, name, typeName, description string) object {
	return object{"in": in, "name": name, "schema": typed(typeName), "description": description}
}

const introduction = "Belfry runs Python functions on schedules and after messages. Each operation is a POST with a JSON body. " +
	"`x-role` is the lowest role that may call it. Requests refuse unknown fields. Later releases may add fields and enum values to responses. " +
	"In an update, `null` resets a field, so leave out the fields that you do not change. " +
	"An update refuses a whole record as a response has it: send `id`, the changes, and the record's `revision` as `if_revision`. " +
	"A `belfry-duration` looks like `90s` or `3d`, and a `belfry-size` like `512MiB`. A `belfry-time` is RFC 3339, or a time such as `2027-01-01 10:00`."

func (d *Document) root() object {
	statuses := object{}
	for _, code := range api.Codes() {
		statuses[string(code)] = code.Status()
	}

	return object{
		"openapi":  "3.1.0",
		"info":     object{"title": "Belfry", "version": "1", "description": introduction},
		"servers":  []object{{"url": "/"}},
		"security": []object{{"token": []string{}}, {}},
		"paths":    d.paths,
		"components": object{
			"schemas": d.schemas,
			"securitySchemes": object{
				"token": object{"type": "http", "scheme": "bearer", "description": "A token from `user.token_create`. It is optional while authentication is off."},
			},
			"parameters": object{
				"User":        parameter("header", "Belfry-User", "string", "The calling user. Defaults to the user of the token, or to `admin` while authentication is off."),
				"RequestID":   parameter("header", api.HeaderRequestID, "string", "Makes a retry safe: for ten minutes, a duplicate with this id changes nothing."),
				"TraceParent": parameter("header", "traceparent", "string", "The W3C trace context for the items and runs that the request creates. An invalid one is ignored."),
				"TraceState":  parameter("header", "tracestate", "string", "The entries of vendors that belong to `traceparent`."),
			},
			"responses": object{
				"Error": object{
					"description": "An error. After `unavailable`, `resolving` or `timeout`, retry with the same request id. `x-statuses` has the HTTP status of each code.",
					"content":     content(jsonType, ref("ErrorBody")),
					"x-statuses":  statuses,
				},
			},
		},
	}
}
