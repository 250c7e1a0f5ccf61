package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// unnamedDjangoArg begins the field of an argument without a usable name: see valstorm/django/_arguments.py.
const unnamedDjangoArg = "_django_"

// isCeleryTask relies on the abort report, which only Celery's tasks need.
func isCeleryTask(f *projection.Function) bool { return f.Task.OnAbort != "" }

// handlerData returns the data of a job of f for its failure handler, which may be another kind of code. It leaves out the
// fields of frameworks, unless arguments would be lost.
func handlerData(data jsontext.Value, f, handler *projection.Function) jsontext.Value {
	var fields api.Fields
	if !f.IsTask() || json.Unmarshal(data, &fields) != nil || fields[signature.Envelope] == nil && fields[signature.DjangoArgs] == nil {
		return data
	}

	var positional []string
	_ = json.Unmarshal(fields[signature.DjangoArgs], &positional) // only Django's tasks have it
	if !slices.ContainsFunc(positional, func(name string) bool { return strings.HasPrefix(name, unnamedDjangoArg) }) {
		delete(fields, signature.DjangoArgs)
	}

	if fields[signature.Envelope] == nil {
		return api.JSON(fields)
	}

	envelope := celeryArguments(fields[signature.Envelope])
	fields[signature.Envelope] = api.JSON(envelope)
	if isCeleryTask(handler) { // even an empty envelope lets Celery decode dates and the like
		return api.JSON(fields)
	}

	if len(envelope) == 0 {
		delete(fields, signature.Envelope)
	}
	if plain := withoutKombuTypes(api.JSON(fields)); len(plain) <= api.DataBytesMax { // bytes grow in Base64
		return plain
	}
	return api.JSON(fields)
}

// celeryArguments returns the parts of an envelope that contain arguments: see valstorm/celery/_message.py. With the task id
// or the canvas, the handler would overwrite the failed task's state, and continue its chain.
func celeryArguments(envelope jsontext.Value) api.Fields {
	kept := pickFields(envelope, "positional", "args", "kwargs", "body", "content_type", "content_encoding", "headers")
	if kept["args"] == nil {
		delete(kept, "positional")
	}

	kept["headers"] = api.JSON(pickFields(kept["headers"], "compression", "argsrepr", "kwargsrepr"))
	if kept["body"] == nil {
		delete(kept, "headers")
	}
	return kept
}

// pickFields returns some fields of an object. Another value has none.
func pickFields(object jsontext.Value, names ...string) api.Fields {
	var fields api.Fields
	if json.Unmarshal(object, &fields) != nil || fields == nil {
		return api.Fields{}
	}

	maps.DeleteFunc(fields, func(name string, _ jsontext.Value) bool { return !slices.Contains(names, name) })
	return fields
}
