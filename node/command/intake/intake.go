package intake

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"maps"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record/confidential"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// Look shows the state to a function.
type Look func(view func(*projection.State)) error

// Intake encrypts the data of one request. Its errors are those of the API, and quote no secret.
type Intake struct {
	keeper   *Keeper
	look     Look
	secrets  secretmask.Mask
	declared bool

	foundConfidential bool
	key               *secretkey.Key                    // once something is encrypted
	functions         map[Target]*eventlog.FunctionSpec // so that a batch reads the state once
}

// Target names the function that gets some data.
type Target struct {
	Function string // its id or name; "" for none
	Caller   string // the run whose code has named it, or ""

	isTemplate bool // the data has {{ expressions }}
}

// Intake returns the intake of a request. named are the secrets that its executor has found in it.
func (k *Keeper) Intake(look Look, named []wire.Secret) *Intake {
	return &Intake{keeper: k, look: look, secrets: withSecrets(k.mask(), named), declared: k.declared.Load() || k.expected.Load()}
}

// withSecrets returns a mask that also finds some values, however short they are.
func withSecrets(mask secretmask.Mask, secrets []wire.Secret) secretmask.Mask {
	if len(secrets) == 0 {
		return mask
	}

	var further secretmask.Mask
	for _, secret := range secrets {
		further.AddInherited(secret.Name, secret.Value)
	}
	return mask.With(further)
}

// Concerns says whether JSON may have something to encrypt.
func (in *Intake) Concerns(text []byte) bool {
	return in.declared || eventlog.HasConfidentialNames(text) || secretkey.Encrypter{Secrets: in.secrets}.HasSecret(text)
}

// Key returns the key with which something was encrypted, or nil.
func (in *Intake) Key() *secretkey.Key { return in.key }

func (in *Intake) needKey() (secretkey.Key, error) {
	if in.key == nil {
		in.key = in.keeper.Key()
	}
	if in.key == nil {
		return secretkey.Key{}, ErrNoKey
	}
	return *in.key, nil
}

// Arguments encrypts the data of a job.
func (in *Intake) Arguments(to Target, data jsontext.Value) (jsontext.Value, error) {
	return in.arguments(in.secrets, to, data)
}

func (in *Intake) arguments(secrets secretmask.Mask, to Target, data jsontext.Value) (jsontext.Value, error) {
	var parts confidential.Parts
	if to.Function != "" {
		data, parts = confidential.CutNames(data)
	}

	declared, err := in.confidentialParts(to, data)
	if err != nil {
		return nil, err
	}

	parts = parts.With(declared)
	if to.isTemplate {
		maps.DeleteFunc(parts, isExpression)
	}
	in.foundConfidential = in.foundConfidential || len(parts) > 0

	data, err = secretkey.Encrypter{Secrets: secrets, Key: in.needKey}.Parts(parts, data)
	return withAdvice(data, err)
}

// isExpression says that a part of a template is no value yet, so it must stay readable.
func isExpression(_ jsontext.Pointer, arguments []confidential.Argument) bool {
	return len(arguments) == 0 || bytes.Contains(arguments[0].Value, []byte("{{"))
}

// withAdvice turns the errors of an encryption into those of the API.
func withAdvice(data jsontext.Value, err error) (jsontext.Value, error) {
	if errors.Is(err, secretkey.ErrSecretInName) {
		return nil, api.Errorf(api.Invalid, "data", "the name of an argument contains a secret, and only values can be encrypted: pass the secret as a value")
	}
	if errors.Is(err, secretkey.ErrConfidentialFile) {
		return nil, api.Errorf(api.Invalid, "data", "a confidential argument has a file or a large value, and Belfry cannot encrypt files: pass it by name in another argument")
	}
	return data, err
}

// Value encrypts JSON that is no list of arguments, such as the data of a signal.
func (in *Intake) Value(value jsontext.Value) (jsontext.Value, error) {
	if !value.IsValid() {
		return value, nil // its reader refuses it
	}
	return secretkey.Encrypter{Secrets: in.secrets, Key: in.needKey}.Value(value)
}

func (in *Intake) confidentialParts(to Target, data jsontext.Value) (parts confidential.Parts, err error) {
	if !in.declared || to.Function == "" || len(data) == 0 {
		return nil, nil
	}

	f, isKnown := in.functions[to]
	isPlain := f == nil || len(f.Confidential) == 0
	isMessage := bytes.Contains(data, []byte(signature.Envelope)) // it may name an application, and other tasks
	if isKnown && isPlain && !isMessage {
		return nil, nil
	}

	err = in.look(func(state *projection.State) {
		f = command.Receiver(state, to.Caller, to.Function, data)
		if f == nil {
			f = in.keeper.NewTask(to.Function)
		}
		parts = confidential.Find(state, f, data)
	})

	if in.functions == nil {
		in.functions = map[Target]*eventlog.FunctionSpec{}
	}
	if !isMessage {
		in.functions[to] = f
	}
	return parts, err
}

// maskFor returns what the texts beside some encrypted data must not show. That includes its confidential arguments.
func (in *Intake) maskFor(data jsontext.Value) secretmask.Mask {
	_, found, _ := secretkey.DecryptData(data, in.keeper.Ring) // without the key, an edit has the known secrets
	return withSecrets(in.secrets, found)
}

// refuseSecret returns an error if a text that Belfry must read has a secret.
func refuseSecret(secrets secretmask.Mask, field, text string) error {
	names := secrets.InName(text)
	if names == "" && !encrypted.InString(text) {
		return nil
	}
	if names == "" {
		names = "of another record"
	}
	return api.Errorf(api.Invalid, field, "%s contains the secret %s, and Belfry cannot encrypt that field: use another value, or replace the secret with a variable if it is not confidential", field, names)
}
