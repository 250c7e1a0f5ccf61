package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// askRun sends a request of a user that is answered with a run.
func (c *testCluster) askRun(user, node, verb, id, body string) (api.Run, error) {
	c.t.Helper()
	answer, _, refusal := c.nodes[node].Ask(context.Background(), verb, user, id, []byte(body))
	if refusal != nil {
		return api.Run{}, refusal
	}
	var run api.Run
	if err := json.Unmarshal(answer, &run); err != nil {
		c.t.Fatalf("%s: %v", answer, err)
	}
	return run, nil
}

// canceledRun starts a run as a user, and cancels it as admin.
func (c *testCluster) canceledRun(user, verb, body string) api.Run {
	c.t.Helper()
	run, err := c.askRun(user, "a", verb, "", body)
	if err == nil {
		run, err = c.askRun(api.Admin, "a", "run.cancel", "", fmt.Sprintf(`{"id":%q,"reason":"wrong list"}`, run.ID))
	}
	if err != nil {
		c.t.Fatalf("%s: %v", verb, err)
	}
	return run
}

// run.retry repeats an ended run with the same or with new data, once for each request id and at each node. The new
// run names the old one, which does not change.
func TestRetryRepeatsAnEndedRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		trigger := c.must("a", "trigger.create", "", `{"name":"nightly","cron_schedule":"@yearly","function":"hello","data":{"n":1},"retry":{"max_attempts":7}}`)
		for _, of := range []api.Run{
			c.canceledRun(api.Admin, "function.run", `{"id":"hello","data":{"n":1}}`),
			c.canceledRun(api.Admin, "trigger.run", fmt.Sprintf(`{"id":%q}`, trigger)),
		} {
			if of.CanceledBy != api.Admin || of.CancelReason != "wrong list" || string(of.Data) != `{"n":1}` {
				t.Errorf("the canceled run is %+v, want its data, and who canceled it why", of)
			}
			for n, again := range []struct{ data, want string }{
				{``, `{"n":1}`}, {`,"data":null`, `{"n":1}`}, {`,"data":{"m":2}`, `{"m":2}`}, {`,"data":{}`, `{}`},
			} {
				body, id := fmt.Sprintf(`{"id":%q,"repeat":true%s}`, of.ID, again.data), fmt.Sprint(of.ID, n)
				run, err := c.askRun(api.Admin, "c", "run.retry", id, body)
				if err != nil {
					t.Fatalf("%s: %v", body, err)
				}
				if run.ID == of.ID || run.RetryOf != of.ID || run.Name != of.Name || run.Status != api.Queued || string(run.Data) != again.want {
					t.Errorf("run.retry %s answers %+v, want a queued run with the data %s that names the old one", body, run, again.want)
				}
				waiting := strings.Replace(body, "{", `{"wait":"1ms",`, 1)
				if same, err := c.askRun(api.Admin, "b", "run.retry", id, waiting); err != nil || same.ID != run.ID {
					t.Errorf("run.retry %s, repeated, answers with the run %s, %v, want %s", body, same.ID, err, run.ID)
				}
				events, _ := c.ask("a", "audit.events", "", fmt.Sprintf(`{"id":%q}`, run.ID))
				if strings.Contains(string(events), `"max_attempts":7`) != (of.Name == "nightly") {
					t.Errorf("the repeated run %s has another retry policy than the old one: %s", run.Name, events)
				}
				if _, err := c.askRun(api.Admin, "a", "run.retry", "", fmt.Sprintf(`{"id":%q}`, run.ID)); !api.Is(err, api.IllegalTransition) {
					t.Errorf("run.retry of a run that has not ended: error %v, want %s", err, api.IllegalTransition)
				}
			}
			if now, err := c.askRun(api.Admin, "c", "run.get", "", fmt.Sprintf(`{"id":%q}`, of.ID)); err != nil || now.Revision != of.Revision || now.Status != api.Canceled {
				t.Errorf("the old run is now %+v, %v, want it unchanged", now, err)
			}
		}
		c.checkLog()
	})
}

// A repeated run runs as the user of the old run, unless the request names another. The
// repetition fails if that user, or the function, was deleted.
func TestARepeatedRunRunsAsTheRightUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		function := c.createFunction()
		for _, user := range []string{"ann", "bob"} {
			c.must("a", "user.create", "", fmt.Sprintf(`{"id":%q}`, user))
		}
		of := c.canceledRun("ann", "function.run", `{"id":"hello"}`)
		body := fmt.Sprintf(`{"id":%q,"repeat":true}`, of.ID)
		for _, user := range []string{"ann", "bob", api.Admin} {
			want := "ann"
			request := body
			if user == "bob" {
				want = user
				request = strings.Replace(body, "{", `{"run_as":"bob",`, 1)
			}
			run, err := c.askRun(user, "b", "run.retry", "", request)
			if err != nil || run.RunningUser.ID != want || run.CreatedBy != user {
				t.Errorf("repeated by %s, the run runs as %s and was created by %s (%v), want %s and %s", user, run.RunningUser.ID, run.CreatedBy, err, want, user)
			}
			if _, err := c.askRun(api.Admin, "a", "run.cancel", "", fmt.Sprintf(`{"id":%q}`, run.ID)); err != nil {
				t.Fatal(err)
			}
		}
		c.must("a", "user.delete", "", `{"id":"ann"}`)
		c.retryNotFound("after its user was deleted", body)
		c.must("a", "function.delete", "", fmt.Sprintf(`{"id":%q}`, function))
		c.retryNotFound("after its function was deleted", body)
		c.checkLog()
	})
}

// retryNotFound fails the test unless run.retry answers that something of the old run is not found.
func (c *testCluster) retryNotFound(when, body string) {
	c.t.Helper()
	if _, err := c.askRun(api.Admin, "b", "run.retry", "", body); !api.Is(err, api.NotFound) || api.FieldOf(err) != "id" {
		c.t.Errorf("run.retry %s: error %v, want %s", when, err, api.NotFound)
	}
}

// run.list has the input data of runs only if the request asks for it, to keep lists short.
func TestRunListHasDataOnlyOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "function.run", "", `{"id":"hello","data":{"n":1}}`)
		for body, want := range map[string]string{`{}`: "", `{"data":true}`: `{"n":1}`} {
			answer, refusal := c.ask("a", "run.list", "", body)
			var page api.Page[api.Run]
			if err := json.Unmarshal(answer, &page); refusal != nil || err != nil || len(page.Records) != 1 || string(page.Records[0].Data) != want {
				t.Errorf("run.list %s answers %s, %v, %v, want the data %q", body, answer, refusal, err, want)
			}
		}
	})
}

// Two people repeat the same run at different nodes. With once, the second one learns that it runs again already, until
// they ask for one more. A repeated request answers with its own run.
func TestRetryOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		for _, user := range []string{"ann", "bob"} {
			c.must("a", "user.create", "", fmt.Sprintf(`{"id":%q}`, user))
			c.must("a", "user.set_role", "", fmt.Sprintf(`{"id":%q,"role":"operator"}`, user))
		}
		for _, of := range c.calledRuns(api.Admin, 6, command.EndedFailed) {
			once, again := fmt.Sprintf(`{"id":%q,"once":true}`, of), fmt.Sprintf(`{"id":%q,"repeat":true}`, of)
			first, err := c.askRun("ann", "a", "run.retry", "ann"+of, once)
			if err != nil {
				t.Fatal(err)
			}
			if same, err := c.askRun("ann", "c", "run.retry", "ann"+of, once); err != nil || same.ID != first.ID {
				t.Errorf("the repeated request answers %s, %v, want %s", same.ID, err, first.ID)
			}
			want := "ann has run it again already, and " + first.ID + " is Queued"
			if _, err := c.askRun("bob", "b", "run.retry", "", once); !api.Is(err, api.Conflict) || api.FieldOf(err) != "once" || !strings.Contains(api.AsError(err).Message, want) {
				t.Errorf("the second request ends with %v, want conflict: %s", err, want)
			}
			if _, err := c.askRun("bob", "b", "run.retry", "", again); err != nil {
				t.Errorf("with repeat: %v", err)
			}
			if made := c.listRuns("a", fmt.Sprintf(`"retry_of":%q`, of)); len(made) != 2 {
				t.Errorf("%d runs repeat %s, want 2", len(made), of)
			}
		}
		if _, err := c.ask("a", "function.run", "", `{"id":"hello","once":true}`); err == nil || api.FieldOf(err) != "once" {
			t.Errorf("function.run with once: got the error %v, want one that names the field", err)
		}
		c.checkLog()
	})
}
