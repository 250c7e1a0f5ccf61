package secretkey_test

import (
	"encoding/base64"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/record/confidential"
	"github.com/belfryhq/belfry/projection"
)

// stateWithTasks has three tasks, of which only other has no confidential argument.
func stateWithTasks() *projection.State {
	state := projection.NewState()
	for _, f := range []eventlog.FunctionSpec{
		{Task: eventlog.Task{Name: "reset", Signature: "email, code, tries=..."}, Confidential: []string{"code"}},
		{Task: eventlog.Task{Name: "wrapped", Signature: "email, *args, **kwargs"}, Confidential: []string{"code"}},
		{Task: eventlog.Task{Name: "other", Signature: "code"}},
	} {
		created := &eventlog.FunctionCreated{Name: f.Task.Name, FunctionSpec: f}
		state.Evolve(&eventlog.Event{Entity: eventlog.EntityFunction, Subject: "fun_" + f.Task.Name, Revision: 1, Data: created}, projection.At{})
	}
	return state
}

func TestConfidentialArgumentsAreEncryptedWhereverAMessageHasThem(t *testing.T) {
	encrypter, ring := newEncrypter(t)
	state := stateWithTasks()

	link := func(fields string) string {
		return `{"code":1,"_celery":{"canvas":{"chain":[{"task":"reset","subtask_type":null,` + fields + `}]}}}`
	}
	encoded := func(body, headers string) string {
		if body != "***" {
			body = base64.StdEncoding.EncodeToString([]byte(body))
		}
		return `{"_celery":{"content_encoding":"utf-8","body":"` + body + `","headers":{` + headers + `}}}`
	}

	for _, c := range []struct {
		name, task, data, shown string
		isMasked                bool // in the output of the run
	}{
		{"by name", "reset", `{"email":"a","code":493817}`, `{"email":"a","code":"***"}`, true},
		{"beside a secret", "reset", `{"email":"a key/4f9a27c1","code":"493817"}`, `{"email":"a ***","code":"***"}`, true},
		{"of another task", "other", `{"code":"493817"}`, `{"code":"493817"}`, false},
		{"by position", "reset", `{"_celery":{"args":["a","493817",3]}}`, `{"_celery":{"args":["a","***",3]}}`, true},
		{"beside a reserved name", "reset", `{"_celery":{"kwargs":{"code":"493817"}}}`, `{"_celery":{"kwargs":{"code":"***"}}}`, true},
		{
			"under the name of older code", "reset",
			`{"to":"a","pin":"493817","_celery":{"positional":["to","pin"]}}`, `{"to":"a","pin":"***","_celery":{"positional":["to","pin"]}}`, true,
		},
		{
			"in *args of a Django task", "wrapped",
			`{"email":"a","_django_1":"493817","_django_args":["email","_django_1"]}`, `{"email":"a","_django_1":"***","_django_args":["email","_django_1"]}`, false,
		},
		{"in a later link", "other", link(`"kwargs":{"code":"493817","tries":3}`), link(`"kwargs":{"code":"***","tries":3}`), true},
		{"after a result", "other", link(`"args":["493817",3,4]`), link(`"args":["***","***",4]`), false},
		{"in an immutable link", "other", link(`"immutable":true,"args":["a","493817"]`), link(`"immutable":true,"args":["a","***"]`), true},
		{
			"in a chunk", "other",
			`{"task":{"task":"reset","subtask_type":null},"it":[["a","493817"]]}`, `{"task":{"task":"reset","subtask_type":null},"it":"***"}`, true,
		},
		{
			"in an encoded body", "reset",
			encoded(`[["a","493817"],{},{}]`, `"argsrepr":"('a', '493817')","kwargsrepr":"{}"`), encoded("***", `"argsrepr":"***","kwargsrepr":"{}"`), true,
		},
		{"in a link of a pickle", "other", encoded("\x80reset493817", ""), encoded("***", ""), false},
		{"in no link of a pickle", "other", encoded("\x80other493817", ""), encoded("\x80other493817", ""), false},
	} {
		parts := confidential.Find(state, &state.FunctionByRef(c.task, false).FunctionSpec, []byte(c.data))
		stored, err := encrypter.Parts(parts, []byte(c.data))
		if got := string(encrypted.Mask(stored)); err != nil || got != c.shown {
			t.Errorf("%s: people see %s, want %s: %v", c.name, got, c.shown, err)
		}

		actual, secrets, err := secretkey.DecryptData(stored, ring)
		if err != nil || string(actual) != c.data {
			t.Errorf("%s: code gets %s, want %s: %v", c.name, actual, c.data, err)
		}
		if got := slices.Contains(secrets, wire.Secret{Name: "code", Value: "493817"}); got != c.isMasked {
			t.Errorf("%s: the executor masks %v", c.name, secrets)
		}
	}
}
