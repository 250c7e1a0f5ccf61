package service

import (
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// run.get and run.logs find a run by its name. An item that has not run yet has no run of its name.
func TestRunsAreFoundByName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "item.create", "", `{"name":"greet",`+inAnHour+`}`)
		c.must("a", "function.run", "", `{"id":"hello"}`)
		for _, verb := range []string{"run.get", "run.logs"} {
			if answer, err := c.ask("a", verb, "", `{"name":"hello"}`); err != nil || field(t, answer, "status") == "" {
				t.Errorf("%s by name answers %s, %v, want a run", verb, answer, err)
			}
			for body, code := range map[string]api.Code{`{"name":"greet"}`: api.NotFound, `{}`: api.Invalid, `{"id":"run_1","name":"hello"}`: api.Invalid} {
				if _, err := c.ask("a", verb, "", body); err == nil || api.AsError(err).Code != code {
					t.Errorf("%s %s: error %v, want %s", verb, body, err, code)
				}
			}
		}
		for field, value := range map[string]string{"after": `"9.0.0"`, "attempt": `9`} {
			if _, err := c.ask("a", "run.logs", "", `{"name":"hello","`+field+`":`+value+`}`); !api.Is(err, api.NotFound) || api.FieldOf(err) != field {
				t.Errorf("run.logs with %s %s: error %v, want not_found of this field", field, value, err)
			}
		}
	})
}

func TestASignalAndASkipTakeTheNameOfARun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.waitFor("manager", "approved")
		r.tell(`run.signal {"id":"approved","name":"hello"} => not_found id`)
		r.must("a", "run.signal", "first", `{"id":"hello","name":"approved"}`)
		r.tell(`run.get {"id":"$r"} => {"steps":[{"signal":"approved"}]}`)

		r.waitFor("finance", "approved")
		r.tell(`run.skip {"id":"hello","step":"finance"} => {"waiting":null}`)

		r.tell(`function.run {"id":"hello"}`)
		r.tell(`run.signal {"id":"hello","name":"approved"} => ambiguous id`)
		if id := r.must("a", "run.signal", "first", `{"id":"hello","name":"approved"}`); id != r.id {
			t.Errorf("a duplicate signal concerns %s, want %s", id, r.id)
		}
	})
}

func TestASignalTakesTheIDOfAnItem(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		item := r.must("a", "item.create", "", `{"name":"later",`+inAnHour+`}`)
		r.tell(`run.signal {"id":"` + item + `","name":"early"} => {"name":"later"}`)
	})
}

func TestASignalToAnItemThatHasNotStartedReturnsARealDate(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		item, err := r.ask("a", "item.create", "", `{"name":"later","key":"k",`+inAnHour+`}`)
		if err != nil {
			r.t.Fatal(err)
		}

		r.tell(`run.signal {"key":"k","name":"early"} => {"created_date":"` + field(r.t, item, "created_date") + `"}`)
	})
}

func TestAKeyBesideAnIDOrANameIsRefusedWithThatField(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		for _, c := range []struct{ operation, body, want string }{
			{"run.signal", `{"id":"hello","key":"k","name":"approved"}`, "id and key are both given: keep one"},
			{"run.get", `{"name":"hello","key":"k"}`, "name and key are both given: keep one"},
		} {
			_, err := r.ask("a", c.operation, "", c.body)
			if !api.Is(err, api.Invalid) || api.AsError(err).Message != c.want {
				r.t.Errorf("%s %s: got %v, want %s", c.operation, c.body, err, c.want)
			}
		}
	})
}
