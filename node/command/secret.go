package command

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/projection"
)

// CheckSecret returns the first mistake in a request. It quotes nothing, since the caller may have mixed up the fields.
func CheckSecret(in api.SecretSet) error {
	return cmp.Or(
		checkStoredName(in.Name, "STRIPE_KEY"),
		must(!keyshape.IsValue(in.Name), api.Invalid, "name", "name looks like a value, and the audit log would keep it: choose one such as STRIPE_KEY"),
		must(in.Value != "", api.Invalid, "value", "value is empty: give one, or use secret.delete"),
		must(len(in.Value) <= api.SecretBytesMax, api.TooLarge, "value", "value has %d bytes, more than %d: store only the key itself", len(in.Value), api.SecretBytesMax),
		must(!strings.Contains(in.Value, "\x00"), api.Invalid, "value", "value has a zero byte, which an environment variable cannot have: encode it, such as in base64"),
	)
}

// checkStoredName checks the name of a secret or a variable.
func checkStoredName(name, example string) error {
	return cmp.Or(
		must(name != "" && secretName.MatchString(name) && len(name) <= api.EnvNameMax, api.Invalid, "name",
			"name is not one such as %s: use capitals, digits and underscores, no digit first, at most %d", example, api.EnvNameMax),
		must(!wire.IsReservedEnv(name), api.Invalid, "name", "the executor sets this variable itself, or it would change how Python starts: choose another name"),
	)
}

// SetSecret creates a secret or replaces its value. The caller encrypts, because that needs the key and randomness.
type SetSecret struct {
	By
	Name  string // see CheckSecret
	Value eventlog.EncryptedValue
}

// Target implements Command.
func (c SetSecret) Target() (eventlog.Entity, string) {
	return eventlog.EntitySecret, eventlog.PrefixSecret + c.Name
}

func (c SetSecret) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntitySecret, "set")
}

func (c SetSecret) decide(state *projection.State) ([]eventlog.Event, error) {
	entity, id := c.Target()

	if old := state.Secret(c.Name); old != nil {
		updated, err := eventlog.Changes(new(eventlog.EncryptedValue), &c.Value) // each event names its key
		if err != nil {
			return nil, err
		}
		return []eventlog.Event{c.event(entity, id, old.Revision+1, updated)}, nil
	}

	if len(state.Secrets()) >= api.SecretsMax {
		return nil, api.Errorf(api.TooLarge, "name", "there are %d secrets, the most that Belfry stores: delete some with secret.delete", api.SecretsMax)
	}

	deletion := state.Deletion(entity, id)
	created := c.event(entity, id, deletion.Revision+1, &eventlog.SecretCreated{Name: c.Name, Spec: c.Value})
	created.Former = deletion.Seq
	return []eventlog.Event{created}, nil
}

// DeleteSecret deletes a secret.
type DeleteSecret struct {
	By
	Request api.SecretDelete
}

// Target implements Command.
func (c DeleteSecret) Target() (eventlog.Entity, string) {
	return eventlog.EntitySecret, eventlog.PrefixSecret + c.Request.Name
}

func (c DeleteSecret) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntitySecret, "delete")
}

func (c DeleteSecret) decide(state *projection.State) ([]eventlog.Event, error) {
	name := c.Request.Name
	if err := checkStoredName(name, "STRIPE_KEY"); err != nil {
		return nil, err
	}

	secret := state.Secret(name)
	if secret == nil {
		return nil, api.Errorf(api.NotFound, "name", "there is no secret with this name: see secret.list")
	}

	if !c.Request.Force {
		if err := cmp.Or(checkUnneeded(state, name), checkUnusedByHooks(state, name)); err != nil {
			return nil, err
		}
	}
	return []eventlog.Event{c.event(eventlog.EntitySecret, secret.ID, secret.Revision+1, &eventlog.Deleted{Name: name})}, nil
}

func checkUnusedByHooks(state *projection.State, name string) error {
	for _, r := range state.Records(eventlog.EntityHook) {
		if h := r.(*projection.Hook); h.Spec.Secret == name {
			return api.Errorf(api.InUse, "name", "the webhook %s checks signatures with %s: change the webhook, or delete with force", show(h.Name), name)
		}
	}
	return nil
}
