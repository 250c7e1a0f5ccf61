package title_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// The data is plain, as that of a rule's item, or of an item from before the setting.
func TestTitlesAndSearchesMaskConfidentialArguments(t *testing.T) {
	state := application()
	spec := eventlog.FunctionSpec{Task: eventlog.Task{Name: "reset", Signature: "email, code, **more"}, Confidential: []string{"code"}}
	created := &eventlog.FunctionCreated{Name: "reset", FunctionSpec: spec}
	state.Evolve(&eventlog.Event{Entity: eventlog.EntityFunction, Subject: "fun_reset", Revision: 1, Data: created}, projection.At{Seq: 100})

	calls := title.NewCalls(func(view func(*projection.State)) { view(state) })

	for data, want := range map[string]string{
		`{"email":"ann","code":493817,"token":"t"}`:                      `reset(email="ann", code=***, token=***)`,
		`{"_celery":{"args":["ann",493817]}}`:                            `reset(email="ann", code=***)`,
		`{"to":"ann","n":493817,"_celery":{"positional":["to","n"]}}`:    `reset(to="ann", n=***)`,
		`{"to":"ann","n":493817,"_django_args":["to","n"]}`:              `reset(to="ann", n=***)`,
		`{"_celery":{"body":"W10=","headers":{"argsrepr":"(493817,)"}}}`: `reset(…)`,
	} {
		job := item("reset", "reset", data)
		if got := title.Of(job, state); got != want {
			t.Errorf("%s\n got %s\nwant %s", data, got, want)
		}
		if path, found := title.FindArgument(calls.Data(job), "493817"); found {
			t.Errorf("%s: a search finds the code at %q", data, path)
		}
	}
}
