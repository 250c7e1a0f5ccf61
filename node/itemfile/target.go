package itemfile

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/internal/signature"
)

const (
	kindFunction   = "function"
	kindAutomation = "automation"
)

// Target is what an item or a step runs.
type Target struct {
	Kind string // function or automation
	Name string // or the id
}

func targetOf(function, automation string) Target {
	if automation != "" {
		return Target{kindAutomation, automation}
	}
	return Target{kindFunction, function}
}

func targetOfRow(row batchfile.Row) Target {
	fields := membersOf(row.Item)
	return targetOf(textOf(fields[kindFunction]), textOf(fields[kindAutomation]))
}

// Definition is what a target says about its data.
type Definition struct {
	signature.Signature
	steps []eventlog.Step
	found bool
}

// LookUp returns the definition of a target, which is zero if the target is unknown.
type LookUp func(Target) (Definition, error)

// Fetch asks Belfry for what a [LookUp] returns.
func Fetch(ctx context.Context, c *client.Client, target Target) (Definition, error) {
	if target.Kind == kindAutomation {
		a, err := c.Automations().Get(ctx, target.Name)
		return Definition{Signature: signature.Signature{Fields: a.DataFields}, steps: a.Steps, found: err == nil}, unlessUnknown(err)
	}

	f, err := c.Functions().Get(ctx, target.Name)
	return Definition{Signature: signature.Of(&f.FunctionSpec), found: err == nil}, unlessUnknown(err)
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
	lookUp LookUp
	known  map[Target]Definition
}

func newDefinitions(lookUp LookUp) definitions {
	return definitions{lookUp: lookUp, known: map[Target]Definition{}}
}

func (d definitions) of(target Target) (Definition, error) {
	definition, known := d.known[target]
	if known || target.Name == "" {
		return definition, nil
	}

	definition, err := d.lookUp(target)
	if err != nil {
		return definition, err
	}
	d.known[target] = definition // before its steps, which may lead back to it

	if target.Kind == kindAutomation {
		definition.Signature, err = d.typed(definition.Fields, definition.steps)
		d.known[target] = definition
	}
	return definition, err
}
