package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

// failed is the end of a run whose code raised an error.
func failed(message string) *eventlog.Failed {
	return &eventlog.Failed{Error: eventlog.Error{Type: "ValueError", Message: message}}
}

// foundRun is pastRun with an id by which requests find the run.
func (c *testCluster) foundRun(trigger, function string, minutes int, end eventlog.Payload) string {
	run, partition := "", eventlog.PartitionOf(eventlog.EntityTrigger, trigger)
	for n := 0; run == "" || eventlog.PartitionOf(eventlog.EntityRun, run) != partition; n++ {
		run = fmt.Sprintf("run_%08d%018d", minutes, n)
	}
	c.pastRunWithID(run, trigger, function, minutes, end)
	return run
}

// The filter "failure" selects what needs attention and failed as one run did.
func TestListTheRunsThatFailedAlike(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		hello := c.createFunction()
		other := c.must("a", "function.create", "", `{"name":"other","code":"pass"}`)
		trigger := func(id string) string {
			return c.must("a", "trigger.create", "", fmt.Sprintf(`{"id":"sts_000000000000%s","name":%q,"cron_schedule":"@yearly","function":"hello"}`, id, id))
		}
		one, two, good := trigger("onee"), trigger("twoo"), trigger("good")
		const day = 24 * 60
		c.foundRun(one, hello, 8*day, failed("customer 1 is gone")) // too old
		c.foundRun(one, hello, 6*day, failed("customer 2 is gone"))
		of := c.foundRun(two, hello, 50, failed("customer 3 is gone"))
		c.foundRun(two, other, 49, failed("customer 4 is gone"))
		c.foundRun(two, hello, 48, failed("the disk is full"))
		c.foundRun(good, hello, 47, failed("customer 5 is gone"))
		completed := c.foundRun(good, hello, 46, &eventlog.Completed{})
		for request, want := range map[string]string{
			fmt.Sprintf(`{"failure":%q}`, of):                                `{"count":2}`,
			fmt.Sprintf(`{"failure":%q,"since":"1999-12-01T00:00:00Z"}`, of): `{"count":3}`,
			fmt.Sprintf(`{"failure":%q,"trigger":%q}`, of, two):              `{"count":1}`,
			fmt.Sprintf(`{"failure":%q}`, completed):                         `invalid: ` + completed + ` is Completed: give the id of a run that failed (field failure)`,
			`{"failure":"run_nobody"}`:                                       `not_found: there is no run "run_nobody": see run.list (field failure)`,
		} {
			answer, err := c.ask("a", "run.count", "", request)
			got := string(answer)
			if err != nil {
				got = fmt.Sprintf("%s: %s (field %s)", api.AsError(err).Code, api.AsError(err).Message, api.FieldOf(err))
			}
			if got != want {
				t.Errorf("run.count %s answers %s, want %s", request, got, want)
			}
		}
	})
}

// call runs the function hello. It fails with a message, unless that is empty. more are further fields of the request.
func (c *testCluster) call(message, more string) string {
	c.t.Helper()
	verb := "function.run"
	if strings.Contains(more, `"run_`) {
		verb = "run.retry"
	} else {
		more = `"id":"hello"` + more
	}
	run := c.must("a", verb, "", `{`+more+`}`)
	finish := command.FinishAttempt{Ending: command.EndedCompleted}
	if message != "" {
		finish.Ending, finish.Error = command.EndedFailed, failed(message).Error
	}
	c.finish(run, finish)
	return run
}

// failures says what run.failures answers: each failure with its count, its last run and who was done with it, and then
// what somebody is done with.
func (c *testCluster) failures(node, request string, runs map[string]string) string {
	c.t.Helper()
	answer, refusal := c.ask(node, "run.failures", "", request)
	var view api.FailuresView
	if err := json.Unmarshal(answer, &view); refusal != nil || err != nil {
		c.t.Fatal(refusal, err)
	}
	var said []string
	for _, f := range view.Failures {
		text := fmt.Sprintf("%d %s %s: %s (%s)", f.Count, f.Function.Name, f.Error.Type, f.Error.Message, runs[f.Run])
		if f.ResolvedBy != "" {
			text += " again after " + f.ResolvedBy
		}
		said = append(said, text)
		count, err := c.ask(node, "run.count", "", fmt.Sprintf(`{"failure":%q}`, f.Run))
		if err != nil || string(count) != fmt.Sprintf(`{"count":%d}`, f.Count) {
			c.t.Errorf("run.failures counts %d runs of %q, and run.count answers %s, %v", f.Count, f.Error.Message, count, err)
		}
	}
	if view.More > 0 {
		said = append(said, fmt.Sprint(view.More, " more"))
	}
	for _, f := range view.Resolved {
		said = append(said, fmt.Sprintf("%s is done with %s %s", f.ResolvedBy, f.Function.Name, f.Error))
	}
	return strings.Join(said, "; ")
}

// Failures with the same error are one, until somebody is done with it. When it comes again, only the new runs count.
func TestFailuresNeedAttentionUntilSomebodyIsDone(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		c.must("a", "user.create", "", `{"id":"ann"}`)
		runs := map[string]string{}
		fail := func(name, message, more string) string {
			run := c.call(message, more)
			runs[run] = name
			time.Sleep(time.Second)
			return run
		}
		expect := func(when, want string) {
			t.Helper()
			if got := c.failures("b", `{}`, runs); got != want {
				t.Errorf("%s: the failures are\n%s, want\n%s", when, got, want)
			}
		}
		as := func(user, verb, run string) {
			t.Helper()
			if _, _, err := c.nodes["c"].Ask(t.Context(), verb, user, "", fmt.Appendf(nil, `{"id":%q}`, run)); err != nil {
				t.Fatalf("%s: %v", verb, err)
			}
			time.Sleep(time.Second)
		}

		first := fail("first", "customer 1 is gone", "")
		fail("full", "the disk is full", "")
		second := fail("second", "customer 2 is gone", "")
		fail("try", "a slip", `,"try":true`)
		fail("try again", "a slip", fmt.Sprintf(`"id":%q`, fail("try", "a slip", `,"try":true`)))
		fail("good", "", "")
		expect("at first", "2 hello ValueError: customer 2 is gone (second); 1 hello ValueError: the disk is full (full)")

		as("ann", "run.resolve", first)
		expect("after the first of two was resolved", "1 hello ValueError: customer 2 is gone (second); 1 hello ValueError: the disk is full (full)")
		as("ann", "run.resolve", second)
		as("ann", "run.resolve", first) // changes nothing
		const full = "1 hello ValueError: the disk is full (full)"
		expect("after both were resolved", full+"; ann is done with hello ValueError: customer 2 is gone")
		third := fail("third", "customer 3 is gone", "")
		expect("when it came again", "1 hello ValueError: customer 3 is gone (third) again after ann; "+full)
		as(api.Admin, "run.reopen", third)
		expect("after it was reopened", "3 hello ValueError: customer 3 is gone (third); "+full)

		fail("", "", fmt.Sprintf(`"id":%q`, third))
		expect("after the last was repeated", "2 hello ValueError: customer 2 is gone (second); "+full)
		fail("repeated", "customer 2 is gone", fmt.Sprintf(`"id":%q`, second))
		expect("after a repetition failed", "2 hello ValueError: customer 2 is gone (repeated); "+full)
		if got := c.failures("a", `{"limit":1}`, runs); got != "2 hello ValueError: customer 2 is gone (repeated); 1 more" {
			t.Errorf("with a limit, the failures are %s", got)
		}
		if answer, err := c.ask("b", "function.update", "", `{"id":"hello","description":"greets","if_revision":1}`); err != nil {
			t.Errorf("who edits the function meanwhile gets %s, %v", answer, err)
		}
		c.must("b", "function.delete", "", fmt.Sprintf(`{"id":%q}`, "hello"))
		expect("after the function was deleted", "")
		c.checkLog()
	})
}
