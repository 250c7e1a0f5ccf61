package command

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/projection"
)

// SetVariable creates a variable or replaces its value. The same value again stores nothing.
type SetVariable struct {
	By
	Request api.VariableSet
}

// Target implements Command.
func (c SetVariable) Target() (eventlog.Entity, string) {
	return eventlog.EntityVariable, eventlog.PrefixVariable + c.Request.Name
}

func (c SetVariable) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityVariable, "set")
}

func (c SetVariable) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.Request
	if err := checkVariable(in); err != nil {
		return nil, err
	}
	if state.Secret(in.Name) != nil && !in.Force { // the value may be the secret's next one, sent with the wrong command
		return nil, api.Errorf(api.Conflict, "name", "%s is a secret, and a variable is stored in plain text: use secret.set, or set the variable with force and then delete the secret", in.Name)
	}
	if err := checkRoomForVariable(state, in); err != nil {
		return nil, err
	}

	entity, id := c.Target()
	value := eventlog.PlainValue{Value: in.Value}

	if old := state.Variable(in.Name); old != nil {
		updated, err := eventlog.Changes(&old.Spec, &value)
		if updated == nil {
			return nil, err
		}
		return []eventlog.Event{c.event(entity, id, old.Revision+1, updated)}, nil
	}

	deletion := state.Deletion(entity, id)
	created := c.event(entity, id, deletion.Revision+1, &eventlog.VariableCreated{Name: in.Name, Spec: value})
	created.Former = deletion.Seq
	return []eventlog.Event{created}, nil
}

func checkVariable(in api.VariableSet) error {
	return cmp.Or(
		checkStoredName(in.Name, "SHOP_URL"),
		must(!keyshape.IsValue(in.Name), api.Invalid, "name", "name looks like a key, and the audit log would keep it: choose one such as SHOP_URL"),
		must(len(in.Value) <= api.VariableBytesMax, api.TooLarge, "value", "value has %d bytes, more than %d: put it into a file of the function", len(in.Value), api.VariableBytesMax),
		must(!strings.Contains(in.Value, "\x00"), api.Invalid, "value", "value has a zero byte, which an environment variable cannot have: encode it, such as in base64"),
	)
}

func checkRoomForVariable(state *projection.State, in api.VariableSet) error {
	all := map[string]string{}
	for _, variable := range state.Variables() {
		all[variable.Name] = variable.Spec.Value
	}
	all[in.Name] = in.Value

	size := len(api.JSON(all))
	return cmp.Or(
		must(len(all) <= api.VariablesMax, api.TooLarge, "name", "there are %d variables, the most that Belfry stores: delete some with variable.delete", api.VariablesMax),
		must(size <= api.VariablesBytesMax, api.TooLarge, "value", "all variables together would have %d bytes, more than %d: delete some, or put large values into files of the function", size, api.VariablesBytesMax),
	)
}

// DeleteVariable deletes a variable.
type DeleteVariable struct {
	By
	Request api.VariableDelete
}

// Target implements Command.
func (c DeleteVariable) Target() (eventlog.Entity, string) {
	return eventlog.EntityVariable, eventlog.PrefixVariable + c.Request.Name
}

func (c DeleteVariable) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityVariable, "delete")
}

func (c DeleteVariable) decide(state *projection.State) ([]eventlog.Event, error) {
	name := c.Request.Name
	if err := checkStoredName(name, "SHOP_URL"); err != nil {
		return nil, err
	}

	variable := state.Variable(name)
	if variable == nil {
		return nil, api.Errorf(api.NotFound, "name", "there is no variable with this name: see variable.list")
	}

	if !c.Request.Force {
		if err := checkUnneeded(state, name); err != nil {
			return nil, err
		}
	}
	return []eventlog.Event{c.event(eventlog.EntityVariable, variable.ID, variable.Revision+1, &eventlog.Deleted{Name: name})}, nil
}
