package openapi

import (
	"reflect"

	"github.com/invopop/jsonschema"

	"github.com/belfryhq/belfry/node/api"
)

// otherRoutes describes the GET routes below /api. A test of node/web fails if one is missing.
func otherRoutes(c *components) object {
	stream := responses("text/event-stream", typed("string"))
	public := []object{}

	return object{
		"/api/openapi.json": object{"get": object{
			"operationId": "openapi",
			"summary":     "Returns this document.",
			"security":    public,
			"responses":   responses(jsonType, mapOf(jsonschema.TrueSchema)),
		}},
		"/api/session": object{"get": object{
			"operationId": "session",
			"summary":     "Returns the caller, with their role and the operations that they may call.",
			"responses":   responses(jsonType, c.of(reflect.TypeFor[api.Session](), inResponse)),
		}},
		"/api/files/{id}": object{"get": object{
			"operationId": "file",
			"summary":     "Returns a file that a run has attached, as a download.",
			"x-role":      "editor",
			"responses":   responses("application/octet-stream", &schema{Type: "string", Format: "binary"}),
			"parameters": []object{
				{"in": "path", "name": "id", "required": true, "schema": typed("string"), "description": "The field `belfry_file` of a reference."},
			},
		}},
		"/api/changes": object{"get": object{
			"operationId": "changes",
			"summary":     "Streams the ids of changed records as server-sent events.",
			"description": "Each `data` has `seq` and, after the first, `entities`: the `count` and the first `ids` by entity.",
			"x-role":      "viewer",
			"responses":   stream,
		}},
		"/api/events": object{"get": object{
			"operationId": "events",
			"summary":     "Streams the event log as server-sent events.",
			"description": "Each `data` is JSON of the schema `Event`.",
			"x-role":      "editor",
			"responses":   stream,
			"parameters": []object{
				parameter("query", "entity", "string", "Selects the events of one entity, such as `item`."),
				parameter("query", "id", "string", "Selects the events of one record."),
				parameter("query", "verbs", "string", "Selects events by the last word of their type, such as `completed,failed`."),
				parameter("query", "function", "string", "Selects the outcomes of the function or automation with this name or id."),
				parameter("query", "key", "string", "Selects the outcomes with this key, or of the schedule with this key. A final `*` matches any rest."),
				parameter("query", "project", "string", "Selects the outcomes of this project's functions and automations."),
				parameter("query", "after", "string", "The position after which the stream begins; `0` for the whole log. Defaults to the end."),
				parameter("query", "places", "boolean", "Gives each event its position as `id`, so that a stream resumes with exactly the next event."),
				parameter("header", "Last-Event-ID", "string", "The last `id` that the client has received. It replaces `after`."),
			},
		}},
	}
}
