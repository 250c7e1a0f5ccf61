package sheet

import (
	"context"
	"encoding/json/v2"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/record/signature"
)

const (
	kindFunction   = "function"
	kindAutomation = "automation"
)

// target is what an item or a step runs.
type target struct {
	kind string // function or automation
	name string // or the id
}

func targetOf(function, automation string) target {
	if automation != "" {
		return target{kindAutomation, automation}
	}
	return target{kindFunction, function}
}

func targetOfItem(fields object) target {
	return targetOf(fields.text(kindFunction), fields.text(kindAutomation))
}

// definition is what a target says about its data.
type definition struct {
	fields    []api.Parameter
	types     map[string]parameterType // of the annotated fields
	data      *schema                  // nil unless it is a typed task
	steps     []eventlog.Step
	found     bool
	isOldTask bool // 0.6.0 has described it, so it may be a typed task without a schema
}

// parameterType is zero for a parameter without an annotation.
type parameterType struct {
	*schema
	isEnforced   bool // by a typed task, whose run fails for any other value
	isFlag       bool // it counts as a bool, but gets text: its default is True or False, or its automation converts nothing
	hasOtherUses bool // in an automation, which may rely on another type
}

func (d definition) typeOf(key string) parameterType {
	if d.data != nil {
		return parameterType{schema: d.data.member(key), isEnforced: true, isFlag: d.types[key].isFlag}
	}
	return d.types[key]
}

// needsNull reports whether a typed task takes None for a parameter without a default.
func (d definition) needsNull(key string) bool {
	return d.data != nil && slices.Contains(d.data.Required, key) && d.data.member(key).hasNull()
}

func definitionOf(f *eventlog.FunctionSpec) definition {
	execute := signature.Of(f)
	d := definition{fields: execute.Fields, types: map[string]parameterType{}, found: true}
	d.isOldTask = f.IsTask() && f.Task.Hash == "" && f.Task.Schema == ""

	for _, p := range execute.Fields {
		switch {
		case slices.Contains(execute.Annotated, p.Name):
			d.types[p.Name] = parameterType{schema: &schema{Type: p.Type}}
		case p.Type == "boolean":
			d.types[p.Name] = parameterType{isFlag: true}
		}
	}

	if json.Unmarshal([]byte(f.Task.Schema), &d.data) != nil { // other code has none
		d.data = nil
	}
	return d
}

// lookUp returns the definition of a target, which is zero if the target is unknown.
type lookUp func(target) (definition, error)

func fetch(ctx context.Context, c *client.Client, t target) (definition, error) {
	if t.kind == kindAutomation {
		a, err := c.Automations().Get(ctx, t.name)
		return definition{fields: a.DataFields, steps: a.Steps, found: err == nil}, unlessUnknown(err)
	}

	f, err := c.Functions().Get(ctx, t.name)
	if err != nil {
		return definition{}, unlessUnknown(err)
	}
	return definitionOf(&f.FunctionSpec), nil
}

// unlessUnknown drops the error for an unknown target, since only its rows are refused.
func unlessUnknown(err error) error {
	if api.Is(err, api.NotFound) || api.Is(err, api.Invalid) || api.Is(err, api.TooLarge) {
		return nil
	}
	return err
}

// definitions looks each target up once, and adds the types of an automation's fields.
type definitions struct {
	lookUp lookUp
	most   int
	known  map[target]definition
}

func (d definitions) of(t target) (definition, error) {
	found, isKnown := d.known[t]
	if isKnown || t.name == "" {
		return found, nil
	}

	if len(d.known) >= d.most {
		return found, api.Errorf(api.TooLarge, "columns", "the rows run more than %d functions: check which column sets the function", d.most)
	}

	found, err := d.lookUp(t)
	if err != nil {
		return found, err
	}
	d.known[t] = found // before its steps, which may lead back to it

	if t.kind == kindAutomation {
		found.types, err = d.typesOfFields(found.steps)
		d.known[t] = found
	}
	return found, err
}
