package title_test

import (
	"encoding/json/jsontext"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// application has a function for each task. Its id is fun_ and its name.
func application() *projection.State {
	state := projection.NewState()

	for n, task := range []eventlog.Task{
		{Name: "charge", Signature: "order_id, amount=(1, 2), *rest, notify=False", OnAbort: "belfry.aborted.shop"},
		{Name: "login", Signature: "user, password", OnAbort: "belfry.aborted.shop"},
		{Name: "typed"}, {Name: "belfry.aborted.shop"}, {Name: "belfry.unsent.shop"}, {Name: "celery.chord_unlock"},
		{Name: "celery.map"}, {Name: "celery.starmap"},
	} {
		created := &eventlog.FunctionCreated{Name: task.Name, FunctionSpec: eventlog.FunctionSpec{Task: task}}
		state.Evolve(&eventlog.Event{Entity: eventlog.EntityFunction, Subject: "fun_" + task.Name, Revision: 1, Data: created}, projection.At{Seq: uint64(n + 1)})
	}
	return state
}

func item(function, name, data string) *projection.Job {
	return &projection.Job{Target: "fun_" + function, Name: name, Live: &projection.LiveJob{ItemSpec: eventlog.ItemSpec{Data: []byte(data)}}}
}

func TestTheTitleSummarizesTheArguments(t *testing.T) {
	state := application()

	for data, want := range map[string]string{
		`{}`: `typed`,
		`{"order_id":4711,"to":"Zo\u00eb","ok":true,"no":null}`:      `typed(order_id=4711, to="Zoë", ok=True, no=None)`,
		`{ "order" : { "id" : 5, "lines" : [[1]] } , "a\"" : "\\" }`: `typed(order={id: 5, lines: […]}, a"="\")`,
		`{"a":1,"_django_1":2,"_django_args":["a","_django_1"]}`:     `typed(a=1, 2)`,

		`{"at":{"__type__":"date","__value__":"2027-01-04"},"id":{"__type__":"uuid","__value__":{"hex":"7c9e"}}}`:           `typed(at=2027-01-04, id=7c9e)`,
		`{"pdf":{"belfry_file":"fil_1","belfry_value":"1.3 MB: {\"password\""},"f":{"belfry_file":"fil_2","name":"a.csv"}}`: `typed(pdf=<1.3 MB>, f=<file a.csv>)`,

		`{"apiKey":"k","user":{"pass":"p"},"author":"Ann"}`:                          `typed(apiKey=***, user={pass: ***}, author="Ann")`,
		`{"a":"redis://:p@db","b":"https://x/?token=t","c":"https://x/"}`:            `typed(a=***, b="https://x/?…", c="https://x/")`,
		`{"userPin":"1","otpCode":"2","client_key":"3","APIKey":"4"}`:                `typed(userPin=***, otpCode=***, client_key=***, APIKey=***)`,
		`{"a":"{\"pw\" : 1}","b":"x=1","c":"X-Key: 1","d":"order:4711"}`:             `typed(a=***, b=***, c=***, d="order:4711")`,
		`{"a":"root:hunter2@tcp(db:3306)/x","b":"ann:2hunter","c":"pin:1234"}`:       `typed(a=***, b=***, c=***)`,
		`{"a":"{\"card\": 4111}","b":"postgres://ann:hun/ter2@db/x","c":"a/b@db:1"}`: `typed(a=***, b=***, c=***)`,
		`{"a":"https://x/auth/callback","b":"Re: hi","c":"2027-01-04T10:00:00Z"}`:    `typed(a="https://x/auth/callback", b="Re: hi", c="2027-01-04T10:00:00Z")`,
		`{"a":[["X-Id","1"]],"b":["--password","x"],"c":{"n":"Cookie","v":"x"}}`:     `typed(a=[[…]], b=["--password", ***], c={n: "Cookie", v: ***})`,
		`{"a":{"__value__":{"hex":"7c9e6679742540de944be07fc1f90ae7"}}}`:             `typed(a=7c9e6679-7425-40de-944b-e07fc1f90ae7)`,
		`{"a":"sk_live_` + strings.Repeat("x", 24) + `"}`:                            `typed(a=***)`,

		`{"a\u202e":"1\n\u001b[2\u2028\u0085"}`:                                               `typed(a\u202e="1\n\x1b[2\u2028\u0085")`,
		`{"a":"` + strings.Repeat("é", 50) + `","b":"` + strings.Repeat("x", 40) + `","c":1}`: `typed(a="` + strings.Repeat("é", 40) + `…", …)`,
	} {
		if got := title.Of(item("typed", "typed", data), state); got != want {
			t.Errorf("%s\n got %s\nwant %s", data, got, want)
		}
	}
}

func TestTheTitleOfACeleryMessage(t *testing.T) {
	state := application()

	for _, c := range []struct{ name, function, data, want string }{
		{"named by the sender", "charge", `{"order_id":1,"notify":true,"_celery":{"id":"id","positional":["order_id"],"args":[2,3]}}`, `charge(order_id=1, amount=2, 3, notify=True)`},
		{"sent by name", "login", `{"_celery":{"id":"id","args":["ann","hunter2"]}}`, `login(user="ann", password=***)`},
		{"reserved names", "charge", `{"_celery":{"id":"id","kwargs":{"current_user":1}}}`, `charge(current_user=1)`},
		{"a shadow", "charge", `{"a":1,"_celery":{"id":"id","headers":{"shadow":"pay"}}}`, `pay(a=1)`},
		{"hidden arguments", "charge", `{"_celery":{"id":"id","body":"W10=","headers":{"argsrepr":"(<card>,)","kwargsrepr":"{}"}}}`, `charge(<card>)`},
		{"a pickle", "charge", `{"_celery":{"id":"id","body":"gA==","headers":{"argsrepr":"(1, 2)","kwargsrepr":"{'a': 3}"}}}`, `charge(1, 2, {'a': 3})`},
		{"a long text", "charge", `{"_celery":{"id":"id","body":"gA==","headers":{"argsrepr":"('` + strings.Repeat("y", 200) + `...', 'a=1', 5)"}}}`, `charge('` + strings.Repeat("y", 40) + `…', ***, 5)`},
		{"a pickle with a password", "login", `{"_celery":{"id":"id","body":"gA==","headers":{"argsrepr":"('ann', 'hunter2')"}}}`, `login(…)`},
		{"a signature that hides", "charge", `{"_celery":{"id":"id","body":"gA==","headers":{"argsrepr":"({'args': [1], 'argsrepr': ''},)"}}}`, `charge(…)`},
		{"an undescribed body", "charge", `{"_celery":{"id":"id","body":"gA=="}}`, `charge(…)`},

		{"an abort report", "belfry.aborted.shop", `{"task":"login","data":{"_celery":{"args":["ann","x"]}}}`, `Abort report of login(user="ann", password=***)`},
		{"an unsent task", "belfry.unsent.shop", `{"successor":{"task":"charge","args":[7],"kwargs":null}}`, `Unsent task charge(order_id=7)`},
		{"a chord that waits", "celery.chord_unlock", `{"_celery":{"id":"id","args":["group",{"task":"login"}]}}`, `celery.chord_unlock for login`},
		{"a chunk", "celery.starmap", `{"task":{"task":"login"},"it":[["ann","x"],["bob","y"],["cy","z"]]}`, `login(user="ann", password=***) and 2 more`},
		{"a map of one value", "celery.map", `{"task":{"task":"charge"},"it":[[1,2]]}`, `charge(order_id=[1, 2])`},
		{"an empty map", "celery.map", `{"task":{"task":"charge"},"it":[]}`, `charge`},
		{"a failed chord", "belfry.unsent.shop", `{"chord":{"body":{"task":"login","args":["x"],"kwargs":{"a":1}}}}`, `Unsent chord body login(a=1)`},
		{"a chain as the body", "belfry.unsent.shop", `{"chord":{"body":{"task":"celery.chain","subtask_type":"chain","kwargs":{"tasks":[{"task":"login"}]}}}}`, `Unsent chord body login`},
	} {
		if got := title.Of(item(c.function, "id", c.data), state); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestOnlyGeneratedNamesAreReplaced(t *testing.T) {
	state := application()

	for _, c := range []struct {
		name, function, stored string
		change                 func(*projection.Job)
		want                   string
	}{
		{"a given name", "charge", "Renewal", func(*projection.Job) {}, "Renewal"},
		{"a key", "typed", "order/1", func(j *projection.Job) { j.Live.Key = "order/1/2" }, "order/1"},
		{"a schedule", "typed", "typed", func(j *projection.Job) { j.Kind = projection.KindTrigger }, "typed"},
		{"a schedule's rerun", "typed", "typed", func(j *projection.Job) { j.Live.FirstTrigger = "sts_1" }, "typed"},
		{"a rule", "typed", "typed", func(j *projection.Job) { j.Live.Rule = "rul_1" }, "typed"},
		{"a call before a rename", "typed", "former", func(j *projection.Job) { j.Kind = projection.KindCall }, "typed(a=1)"},
		{"a message with edited data", "charge", "id", func(j *projection.Job) { j.Live.Key = "id/1" }, "charge(a=1)"},
		{"a failure handler", "typed", "Failure of run_1", func(j *projection.Job) { j.Live.Handles = &eventlog.JobFailure{Run: "run_1"} }, "typed(a=1)"},
		{"a function that history has forgotten", "gone", "id", func(*projection.Job) {}, "id"},
	} {
		job := item(c.function, c.stored, `{"a":1}`)
		c.change(job)

		if got := title.Of(job, state); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestOnlyAWholeArgumentIsFound(t *testing.T) {
	for data, want := range map[string]string{
		`{"id":4711}`:                   "id",
		`{"a":{"ids":["1","4711"]}}`:    "a.ids.1",
		`{"_celery":{"args":[1,4711]}}`: "1",
		`{"_celery":{"body":"gA==","headers":{"kwargsrepr":"{'id': 4711}"}}}`:       "",
		`{"_celery":{"body":"gA==","headers":{"argsrepr":"('a', '4711')"}}}`:        "",
		`{"_celery":{"body":"gA==","headers":{"kwargsrepr":"{'4711': 'a 4711'}"}}}`: "none",

		`{"id":47110,"4711":1,"at":"10:00:00.4711","_celery":{"id":"4711"}}`: "none",
	} {
		got, found := title.FindArgument([]byte(data), "4711")
		if !found {
			got = "none"
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", data, got, want)
		}
	}
}

func TestATaskOfTheApplicationIsNotBuiltIn(t *testing.T) {
	for name, want := range map[string]bool{"celery.chord_unlock": true, "celery.my_report": false, "celery.starmap": false} {
		f := new(projection.Function)
		f.Task.Name = name

		if got := title.IsBuiltIn(f); got != want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func FuzzATitleIsOneShortLine(f *testing.F) {
	f.Add(`{"a":[{"b":{"__value__":[{"c":"\n"}]}}],"_celery":{"id":"id","args":{"belfry_value":1},"positional":[1,2,3]}}`)
	f.Add(`{"_celery":{"id":"id","body":1,"headers":{"argsrepr":"(","shadow":"\u202e"}}}`)
	f.Add(`{"a":` + strings.Repeat(`{"__value__":`, 50) + "1" + strings.Repeat("}", 51))

	state := application()
	f.Fuzz(func(t *testing.T, data string) {
		got := title.Of(item("charge", "charge", data), state)
		isLine := utf8.ValidString(got) && !strings.ContainsAny(got, "\n\x1b\u202e")

		if jsontext.Value(data).IsValid() && (!isLine || utf8.RuneCountInString(got) > 300) {
			t.Errorf("the title is %q", got)
		}
	})
}

func BenchmarkTheTitleOfAMessage(b *testing.B) {
	state := application()
	job := item("charge", "id", `{"order_id":4711,"to":"ann@example.com","_celery":{"id":"id","app":"shop","headers":{"origin":"gen1@web"},`+
		`"properties":{"reply_to":"0b6f2d0e-0000-3000-8000-5d1c2f3a4b5c"},"positional":["order_id"]}}`)

	for b.Loop() {
		title.Of(job, state)
	}
}
