package service

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

func membersOf(t *testing.T, object string) (members map[string]jsontext.Value) {
	t.Helper()
	if err := json.Unmarshal([]byte(object), &members); err != nil {
		t.Fatalf("%s: %v", object, err)
	}
	return members
}

// After an update with null, a field is as in a record that was created without it.
func TestNullResetsEachField(t *testing.T) {
	const job = `"description":"d","data":{"a":1},"running_user":"ann"`
	for kind, fields := range map[string]struct{ required, optional string }{
		"function": {`"code":"pass"`, `"description":"d","timeout":"1s","memory_limit":"1GiB","retry":{"max_attempts":3},"on_executor_loss":"fail","kill_after":"5s",
			"isolation":"fresh","slots":200,"sandbox":"process","cpu_limit":"1s","process_limit":9,"file_limit":99,"file_size_limit":"2MiB","output_limit":"2KiB","env":["A"]`},
		"trigger": {`"function":"hello","cron_schedule":"@yearly"`, job + `,"retry":{"max_attempts":3},"time_zone":"Asia/Tokyo","overlap":"allow","catch_up":"none",
			"catch_up_window":"1h","jitter":"1s","starts_at":"2090-01-01T00:00:00Z","ends_at":"2099-01-01T00:00:00Z"`},
		"item":       {`"function":"hello","run_date_time":"2099-01-01T00:00:00Z"`, job + `,"retry":{"max_attempts":3},"priority":5`},
		"rule":       {`"function":"hello","subject":"a","key":"k","after":"1h"`, job + `,"when":"true","again":"keep","at_most_every":"1h","cancel_on":[{"subject":"b"}]`},
		"automation": {`"steps":[{"name":"s","function":"hello"}]`, `"description":"d"`},
	} {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a")
				defer c.stop()
				c.createFunction()
				c.must("a", "user.create", "", `{"id":"ann"}`)
				get := func(id string) map[string]jsontext.Value {
					answer, _ := c.ask("a", kind+".get", "", `{"id":"`+id+`"}`)
					return membersOf(t, string(answer))
				}
				plain := get(c.must("a", kind+".create", "", `{"name":"plain",`+fields.required+`}`))
				id := c.must("a", kind+".create", "", `{"name":"full",`+fields.required+`,`+fields.optional+`}`)
				for name := range membersOf(t, "{"+fields.optional+"}") {
					c.must("a", kind+".update", "", fmt.Sprintf(`{"id":%q,%q:null}`, id, name))
					if got := get(id)[name]; string(got) != string(plain[name]) {
						t.Errorf("%s is %s, want %s", name, got, plain[name])
					}
				}
				c.checkLog()
			})
		})
	}
}

func TestNullResetsPartsOfRetryAndTheNameOfAUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		id := c.must("a", "function.create", "", `{"name":"f","code":"pass","retry":{"max_attempts":3,"backoff":"1s","multiplier":3,"max_backoff":"1h"}}`)
		answer, err := c.ask("a", "function.update", "", `{"id":"`+id+`","retry":{"max_attempts":null,"backoff":null,"multiplier":null,"max_backoff":null}}`)
		const want = `{"max_attempts":1,"backoff":"10s","multiplier":2,"max_backoff":"10m"}`
		if err != nil || string(membersOf(t, string(answer))["retry"]) != want {
			t.Errorf("got %s and the error %v, want the retry %s", answer, err, want)
		}
		c.must("a", "user.create", "", `{"id":"ann","name":"Ann"}`)
		if answer, err := c.ask("a", "user.update", "", `{"id":"ann","name":null}`); err != nil || field(t, answer, "name") != "ann" {
			t.Errorf("got %s and the error %v, want the name ann", answer, err)
		}
	})
}

// Null gives a user no rights: it is refused where the name of the creator would be.
func TestOnlyASuperuserResetsToAnotherRunningUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "user.create", "", `{"id":"ann"}`)
		id := c.must("a", "trigger.create", "", `{"name":"t","function":"hello","cron_schedule":"@yearly","running_user":"ann"}`)
		if _, _, err := c.nodes["a"].Ask(t.Context(), "trigger.update", "ann", "", []byte(`{"id":"`+id+`","running_user":null}`)); !api.Is(err, api.Forbidden) {
			t.Errorf("got the error %v, want forbidden", err)
		}
	})
}
