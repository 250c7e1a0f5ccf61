package project

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	noderecord "github.com/belfryhq/belfry/node/record"
)

// functionSpecs returns the code of the functions and the definitions of the tasks, by their names and former names.
func (p *Project) functionSpecs() map[string]*eventlog.FunctionSpec {
	specs := map[string]*eventlog.FunctionSpec{}
	for _, e := range p.entries {
		if e.entity != eventlog.EntityFunction {
			continue
		}

		var spec eventlog.FunctionSpec
		_ = json.Unmarshal(e.fields["task"], &spec.Task) // only tasks have it
		if e.function != nil {
			spec.Code = e.function.Code
		}

		specs[e.name] = &spec
		if e.was != "" {
			specs[e.was] = specs[e.name]
		}
	}
	return specs
}

// missingData finds the triggers, rules and steps whose data is missing a required parameter of a function in the files.
// The node cannot tell, since it sees new code before the new data.
func (p *Project) missingData(specs map[string]*eventlog.FunctionSpec) (found []Fault) {
	parameters := map[string][]api.Parameter{}
	for name, spec := range specs {
		parameters[name] = noderecord.DataFieldsOf(spec)
	}

	check := func(e *entry, field, owner string, function, data jsontext.Value) {
		var ref api.Fields
		_ = json.Unmarshal(function, &ref) // most references are plain names
		name := cmp.Or(textOf(function), textOf(ref["name"]))

		if missing := noderecord.MissingData(name, parameters[name], data); missing != "" {
			found = append(found, e.fault(field, api.Invalid, "%s: add that to the data of %s, or its runs fail", missing, owner))
		}
	}

	for _, e := range p.entries {
		if e.entity == eventlog.EntityTrigger || e.entity == eventlog.EntityRule && e.fields["data"] != nil {
			check(e, "data", e.String(), e.fields["function"], e.fields["data"])
		}

		var steps []api.Fields
		_ = json.Unmarshal(e.fields["steps"], &steps) // only automations have them
		for _, fields := range steps {
			step := eventlog.Step{Each: textOf(fields["each"]), Data: fields["data"]}
			check(e, "steps", describe("step", textOf(fields["name"]))+" of "+e.String(), fields["function"], step.Template())
		}
	}
	return found
}
