package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// failsAt runs hello, which fails with a KeyError in a line. The version of the code has the number of that line.
func (c *testCluster) failsAt(line int, code, message string) (run string) {
	c.t.Helper()
	time.Sleep(time.Second)

	run = c.must("a", "function.run", "", `{"id":"hello"}`)
	traceback := fmt.Sprintf("  File \"<function hello v%d>\", line %[1]d, in execute\n    %s\n", line, code)
	finish := command.FinishAttempt{Ending: command.EndedFailed}
	finish.Error = eventlog.Error{Type: "KeyError", Message: message, Traceback: traceback}
	c.finish(run, finish)
	return run
}

func (c *testCluster) tellf(format string, args ...any) {
	c.t.Helper()
	c.tellLine(fmt.Sprintf(format, args...), map[string]string{})
}

func TestFailuresAtDifferentPlacesAreRerunAndResolvedApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()

		c.failsAt(2, "kw['email']", "'email'")
		phone := c.failsAt(3, "kw['phone']", "'phone'")
		email := c.failsAt(7, "kw['email']", "'email'") // an edit has moved the line

		c.tellf(`run.failures {} => {"failures":[{"count":2,"place":"line 7, in execute","messages":null},{"count":1,"run":%q}]}`, phone)
		c.tellf(`run.resolve {"id":%q}`, email)
		c.tellf(`run.failures {} => {"failures":[{"run":%q,"resolved_by":null}],"resolved":[{"run":%q}]}`, phone, email)
		c.tellf(`run.reopen {"id":%q}`, email)
		c.tellf(`run.retry_many {"failure":%q}`, email)
		c.tellf(`run.count {"status":"Queued"} => {"count":2}`)
		c.tellf(`run.count {"retry_of":%q} => {"count":0}`, phone)
	})
}

func TestAFailureAccountsForTheMessagesOfAllItsRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()

		var last string
		for _, key := range "gaabcdefg" {
			last = c.failsAt(2, "kw[name]", fmt.Sprintf("%q", key))
		}

		c.tellf(`run.failures {} => {"failures":[{"count":9,"other_runs":3,"messages":[{"message":"'g'","count":2,"run":%q},{},{},{},{"message":"'c'","count":1}]}]}`, last)

		var listed []string
		for _, message := range c.failuresAt("a", `{}`).Failures[0].Messages {
			listed = append(listed, message.Run)
		}
		c.tellf(`run.count {"failure":%q,"except_messages":%q} => {"count":3}`, last, strings.Join(listed, ","))
		c.tellf(`run.count {"failure":%q,"except_messages":"run_x"} => not_found except_messages`, last)
		c.tellf(`run.retry_many {"same_message":true} => invalid failure`)
		c.tellf(`run.retry_many {"failure":%q,"same_message":true} => {"retried":2}`, last)
		c.tellf(`run.failures {} => {"failures":[{"count":9,"rerunning":2}]}`)
	})
}

func TestAResolutionOfAnEarlierReleaseCoversEveryPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()

		former := command.Resolve{Of: c.createFunction()}
		email := c.failsAt(2, "kw['email']", "'email'")
		phone := c.failsAt(3, "kw['phone']", "'phone'")
		former.By = command.By{User: api.Admin, Now: bySystem().Now, CauseIndex: -1}
		err := c.leader.cfg.Scheduler.Look(func(st *projection.State) {
			former.Resolution = eventlog.Resolution{Failure: st.Run(phone).Failure, Run: phone, UntilSeq: st.Run(phone).Seq}
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.leader.cfg.Scheduler.Do(t.Context(), scheduler.Request{Commands: []command.Command{former}}); err != nil {
			t.Fatal(err)
		}
		c.tellf(`run.failures {} => {"failures":[],"resolved":[{"run":%q}]}`, phone)

		again := c.failsAt(2, "kw['email']", "'email'")
		c.tellf(`run.failures {} => {"failures":[{"count":1,"resolved_by":%q}],"resolved":[]}`, api.Admin)
		c.tellf(`run.resolve {"id":%q}`, again)
		c.tellf(`run.reopen {"id":%q}`, email)
		c.tellf(`run.failures {} => {"failures":[{"count":2},{"count":1}],"resolved":[]}`)
	})
}

// taskFailsIn runs hello, which fails as a task in a directory does. A worker of 0.6.0 records no place.
func (c *testCluster) taskFailsIn(directory, code, place string) (run string) {
	c.t.Helper()
	time.Sleep(time.Second)

	run = c.must("a", "function.run", "", `{"id":"hello"}`)
	traceback := fmt.Sprintf("  File \"%s/shop/tasks.py\", line 7, in sync\n    %s\n", directory, code)
	finish := command.FinishAttempt{Ending: command.EndedFailed}
	finish.Error = eventlog.Error{Type: "KeyError", Message: "'x'", Traceback: traceback, Place: place}
	c.finish(run, finish)
	return run
}

func TestFailuresOfATaskAreGroupedByPlaceAndKeepTheirEarlierResolution(t *testing.T) {
	const place = "shop/tasks.py, line 7, in sync"
	const groupIn060 = 2023520198 // of a KeyError with a quoted message, at any line of a task

	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()

		former := command.Resolve{Of: c.createFunction()}
		email := c.taskFailsIn("/srv/41", "row['email']", "")
		phone := c.taskFailsIn("/srv/41", "row['phone']", "")
		former.By = command.By{User: api.Admin, Now: bySystem().Now, CauseIndex: -1}
		err := c.leader.cfg.Scheduler.Look(func(st *projection.State) {
			former.Resolution = eventlog.Resolution{Failure: groupIn060, Run: phone, UntilSeq: st.Run(phone).Seq}
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.leader.cfg.Scheduler.Do(t.Context(), scheduler.Request{Commands: []command.Command{former}}); err != nil {
			t.Fatal(err)
		}
		c.tellf(`run.failures {} => {"failures":[],"resolved":[{"run":%q}]}`, phone)

		c.taskFailsIn("/srv/42", "row['email']", place)
		c.taskFailsIn("/venv/lib/python3.13/site-packages", "row['email']", place)
		c.taskFailsIn("/srv/42", "row['phone']", place)
		c.tellf(`run.failures {} => {"failures":[{"count":1,"place":%q},{"count":2,"place":%[1]q}]}`, place)

		c.tellf(`run.reopen {"id":%q}`, email)
		c.tellf(`run.failures {} => {"failures":[{"count":1},{"count":2},{"count":2,"place":null}]}`)
	})
}
