package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

// retryMany sends a request of a user, and compares the numbers of the answer. It returns the batch.
func (c *testCluster) retryMany(user, node, id, body, want string) (batch string) {
	c.t.Helper()
	answer, _, err := c.nodes[node].Ask(c.t.Context(), "run.retry_many", user, id, []byte(body))
	if err != nil {
		c.t.Errorf("run.retry_many %s at %s: %v", body, node, err)
		return ""
	}
	if got := regexp.MustCompile(`,"(batch|repeated_batch|seq)":[^,}]+`).ReplaceAllString(string(answer), ""); got != want {
		c.t.Errorf("run.retry_many %s at %s answers %s, want %s", body, node, got, want)
	}
	return field(c.t, answer, "batch")
}

// countRetries sends a dry run.
func (c *testCluster) countRetries(node, body string) (counted api.RetriedMany) {
	c.t.Helper()
	answer, refusal := c.ask(node, "run.retry_many", "", body)
	if err := json.Unmarshal(answer, &counted); refusal != nil || err != nil {
		c.t.Fatal(refusal, err)
	}
	return counted
}

// listRuns returns the runs that a filter selects.
func (c *testCluster) listRuns(node, filter string) []api.Run {
	c.t.Helper()
	answer, refusal := c.ask(node, "run.list", "", `{"limit":1000,"data":true,`+filter+`}`)
	var page api.Page[api.Run]
	if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
		c.t.Fatal(refusal, err)
	}
	return page.Records
}

// calledRuns starts runs as a user and ends them.
func (c *testCluster) calledRuns(user string, n int, ending command.Ending) []string {
	c.t.Helper()
	ids := make([]string, n)
	for n := range ids {
		run, err := c.askRun(user, "a", "function.run", "", fmt.Sprintf(`{"id":"hello","data":{"n":%d}}`, n))
		if err != nil {
			c.t.Fatal(err)
		}
		c.end(run.ID, ending)
		ids[n] = run.ID
	}
	return ids
}

// withoutExecutors starts three nodes, and waits until they have given up their executor. So only the test ends runs.
func withoutExecutors(t *testing.T) *testCluster {
	c := newTestCluster(t, "a", "b", "c")
	c.createFunction()
	time.Sleep(time.Hour)
	return c
}

// One request repeats each matching failure once, with its data. The answer of the leader is lost, so the standby answers
// timeout. The repetition answers how many runs the request has repeated, and two requests never repeat the same run.
func TestRetryManyRepeatsEachFailureOnce(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		c.createItems("late", 300)
		time.Sleep(time.Hour)
		for n := range 300 {
			c.end(fmt.Sprintf("sci_l%021d", n+1), command.EndedFailed)
		}
		c.calledRuns(api.Admin, 10, command.EndedFailed)
		c.calledRuns(api.Admin, 5, command.EndedCompleted)
		time.Sleep(time.Second)
		c.retryMany(api.Admin, "b", "", `{"function":"hello","dry_run":true}`, `{"matched":310,"retried":0,"repeated":0,"deleted":0}`)
		c.onForward = func(*nats.Msg, int) (bool, bool) { return true, false }
		if answer, err := c.ask("b", "run.retry_many", "once", `{"function":"hello"}`); !api.Is(err, api.Timeout) {
			t.Errorf("without an answer of the leader: got %s, %v, want %s", answer, err, api.Timeout)
		}
		c.onForward = nil
		const all = `{"matched":310,"retried":310,"repeated":0,"deleted":0}`
		batch := c.retryMany(api.Admin, "b", "once", `{"function":"hello"}`, all)
		c.calledRuns(api.Admin, 1, command.EndedFailed)
		if again := c.retryMany(api.Admin, "c", "once", `{"function":"hello"}`, all); again != batch {
			t.Errorf("the repeated request answers with the batch %q, want %q", again, batch)
		}
		c.retryMany(api.Admin, "a", "", `{"function":"hello"}`, `{"matched":1,"retried":1,"repeated":310,"deleted":0}`)

		data := map[string]string{}
		for _, run := range c.listRuns("a", `"status":"Failed"`) {
			data[run.ID] = string(run.Data)
		}
		made := c.listRuns("a", fmt.Sprintf(`"batch":%q`, batch))
		if len(made) != 310 {
			t.Errorf("the batch has %d runs, want 310", len(made))
		}
		for _, run := range made {
			if want, failed := data[run.RetryOf]; !failed || string(run.Data) != want || run.Status != api.Queued {
				t.Errorf("run %s is %s, repeats %q and has the data %s, want a queued one of a failed run, with the data %s", run.ID, run.Status, run.RetryOf, run.Data, want)
			}
			delete(data, run.RetryOf) // a second run that repeats it is an error
		}
		c.checkLog()
	})
}

// If a repetition has failed, too, the next request repeats that one, and not the first run again.
func TestRetryManyRepeatsTheLatestTry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		runs := c.calledRuns(api.Admin, 3, command.EndedFailed)
		c.retryMany(api.Admin, "b", "", fmt.Sprintf(`{"ids":[%q]}`, runs[0]), `{"matched":1,"retried":1,"repeated":0,"deleted":0}`)
		again, err := c.askRun(api.Admin, "c", "run.retry", "", fmt.Sprintf(`{"id":%q}`, runs[1]))
		if err != nil {
			t.Fatal(err)
		}
		c.end(again.ID, command.EndedFailed)
		c.retryMany(api.Admin, "a", "", `{"status":"Failed"}`, `{"matched":2,"retried":2,"repeated":2,"deleted":0}`)
		if made := c.listRuns("a", fmt.Sprintf(`"retry_of":%q`, again.ID)); len(made) != 1 {
			t.Errorf("%d runs repeat the failed repetition, want 1", len(made))
		}
		c.checkLog()
	})
}

// Two people have counted the same failures. The first one repeats them, and they fail again. When the second one asks,
// Belfry repeats only the runs that the first one has left, and names the batch that repeats the others.
func TestRetryManyRepeatsOnlyWhatWasCounted(t *testing.T) {
	setting.Long(t)
	for name, filter := range map[string]string{"all that failed": `"status":"Failed"`, "one failure": `"failure":%q`} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := withoutExecutors(t)
				defer c.stop()
				runs := c.calledRuns(api.Admin, 5, command.EndedFailed)
				filter := strings.Replace(filter, "%q", `"`+runs[0]+`"`, 1)
				counted := c.countRetries("b", "{"+filter+`,"dry_run":true}`)
				batch := c.retryMany(api.Admin, "c", "", fmt.Sprintf(`{"ids":[%q,%q,%q]}`, runs[0], runs[1], runs[2]), `{"matched":3,"retried":3,"repeated":0,"deleted":0}`)
				for _, run := range c.listRuns("a", fmt.Sprintf(`"batch":%q`, batch)) {
					c.end(run.ID, command.EndedFailed)
				}
				c.calledRuns(api.Admin, 1, command.EndedFailed)

				confirmed := fmt.Sprintf(`{%s,"seq":%d`, filter, counted.Seq)
				left := c.countRetries("a", confirmed+`,"dry_run":true}`)
				if counted.Matched != 5 || left.Matched != 2 || left.Repeated != 3 || left.RepeatedBatch != batch {
					t.Errorf("first %+v, then %+v: want 5 runs, then 2, and 3 that the batch %s repeats", counted, left, batch)
				}
				c.retryMany(api.Admin, "a", "", confirmed+"}", `{"matched":2,"retried":2,"repeated":3,"deleted":0}`)
				c.checkLog()
			})
		})
	}
}

// retry_many treats users and deleted functions as run.retry does. It says how many runs it left out.
func TestRetryManyRunsAsTheRightUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		for _, user := range []string{"ann", "bob"} {
			c.must("a", "user.create", "", fmt.Sprintf(`{"id":%q}`, user))
		}
		for _, user := range []string{"bob", api.Admin} {
			runs := c.calledRuns("ann", 2, command.EndedFailed)
			want := user
			if user == api.Admin {
				want = "ann"
			}
			batch := c.retryMany(user, "b", "", fmt.Sprintf(`{"ids":[%q,%q],"run_as":%q}`, runs[0], runs[1], want), `{"matched":2,"retried":2,"repeated":0,"deleted":0}`)
			for _, run := range c.listRuns("a", fmt.Sprintf(`"batch":%q`, batch)) {
				if run.RunningUser.ID != want || run.CreatedBy != user {
					t.Errorf("repeated by %s, the run runs as %s and was created by %s, want %s and %s", user, run.RunningUser.ID, run.CreatedBy, want, user)
				}
				c.end(run.ID, command.EndedCompleted)
			}
		}
		c.calledRuns("ann", 2, command.EndedFailed)
		c.calledRuns("bob", 3, command.EndedFailed)
		c.must("a", "user.delete", "", `{"id":"ann"}`)
		c.retryMany(api.Admin, "b", "", `{"status":"Failed","dry_run":true}`, `{"matched":3,"retried":0,"repeated":4,"deleted":2}`)
		c.retryMany("bob", "b", "", `{"status":"Failed","run_as":"bob","dry_run":true}`, `{"matched":5,"retried":0,"repeated":4,"deleted":0}`)
		c.must("a", "function.delete", "", `{"id":"hello"}`)
		c.retryMany("bob", "b", "", `{"status":"Failed"}`, `{"matched":0,"retried":0,"repeated":4,"deleted":5}`)
		c.checkLog()
	})
}

// While a request repeats what is unresolved, the first repetitions complete. It goes on with all that was unresolved
// when it began.
func TestRetryManyRepeatsAllThatWasUnresolved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		failed := c.calledRuns(api.Admin, 1, command.EndedFailed)[0]
		begun, err := c.log.Info(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second) // lists have the runs of one moment in any order
		again, refusal := c.askRun(api.Admin, "a", "run.retry", "", fmt.Sprintf(`{"id":%q}`, failed))
		if refusal != nil {
			t.Fatal(refusal)
		}
		c.end(again.ID, command.EndedCompleted)
		for until, want := range map[uint64]int{0: 0, begun.LastSeq: 1} {
			// It is left out as repeated only if it was still unresolved.
			answer, refusal := c.ask("a", "run.retry_many", "", fmt.Sprintf(`{"unresolved":true,"dry_run":true,"seq":%d}`, until))
			var got api.RetriedMany
			if err := json.Unmarshal(answer, &got); err != nil || refusal != nil || got.Repeated != want {
				t.Errorf("up to commit %d: got %s, %v, want %d repeated", until, answer, refusal, want)
			}
		}
	})
}

// retry_many refuses a request without a filter or with an invalid one, so that nothing is repeated by accident.
func TestRetryManyNeedsAValidFilter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		c.calledRuns(api.Admin, 2, command.EndedFailed)
		c.calledRuns(api.Admin, 1, command.EndedCompleted)
		for body, want := range map[string]string{
			``:                                  "needs a filter",
			`{"dry_run":true}`:                  "needs a filter",
			`{"status":"Queued"}`:               "only runs that have ended",
			`{"function":"none"}`:               `there is no function "none"`,
			`{"since":"soon"}`:                  "since",
			`{"status":"Failed","limit":1}`:     "leave limit, cursor and data out",
			`{"batch":"!"}`:                     "is not a batch",
			`{"ids":["hello"]}`:                 "is not the id of a run",
			`{"status":"Failed","functions":0}`: "functions",
		} {
			if _, err := c.ask("a", "run.retry_many", "", body); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("retry_many %s: error %v, want %q", body, err, want)
			}
		}
		for field, value := range map[string]string{"limit": `1`, "cursor": `"x"`, "data": `true`} {
			if _, err := c.ask("a", "run.retry_many", "", `{"status":"Failed","`+field+`":`+value+`}`); err == nil || api.FieldOf(err) != field {
				t.Errorf("retry_many with %s: error %v, want one of this field", field, err)
			}
		}
		c.retryMany(api.Admin, "a", "", `{"ids":[]}`, `{"matched":0,"retried":0,"repeated":0,"deleted":0}`)
		c.retryMany(api.Admin, "a", "", `{"status":"Completed","repeat":true}`, `{"matched":1,"retried":1,"repeated":0,"deleted":0}`)
		c.retryMany(api.Admin, "a", "", `{"function":"hello"}`, `{"matched":2,"retried":2,"repeated":0,"deleted":0}`)
	})
}

// By default, what has recovered, what somebody is done with, and tries are left out and counted.
func TestRetryManyLeavesOutWhatNeedsNoAttention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withoutExecutors(t)
		defer c.stop()
		done := c.calledRuns(api.Admin, 2, command.EndedFailed)
		time.Sleep(time.Second)
		c.must("a", "run.resolve", "", fmt.Sprintf(`{"id":%q}`, done[0]))
		c.must("a", "run.resolve", "", fmt.Sprintf(`{"id":%q}`, done[1]))
		try, err := c.askRun(api.Admin, "a", "function.run", "", `{"id":"hello","try":true}`)
		if err != nil {
			t.Fatal(err)
		}
		c.end(try.ID, command.EndedFailed)
		time.Sleep(time.Second)
		c.calledRuns(api.Admin, 1, command.EndedFailed)
		time.Sleep(time.Second)
		c.retryMany(api.Admin, "b", "", `{"function":"hello","dry_run":true}`, `{"matched":1,"retried":0,"repeated":0,"deleted":0,"settled":3}`)
		c.retryMany(api.Admin, "b", "", `{"function":"hello"}`, `{"matched":1,"retried":1,"repeated":0,"deleted":0,"settled":3}`)
		c.retryMany(api.Admin, "b", "", `{"function":"hello","status":"Failed"}`, `{"matched":3,"retried":3,"repeated":1,"deleted":0}`)
		c.checkLog()
	})
}

// slowLog takes its time to read a commit.
type slowLog struct {
	eventlog.Log
	takes time.Duration
}

func (l *slowLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	time.Sleep(l.takes)
	return l.Log.Get(ctx, seq)
}

// The log is so slow that one request cannot read the steps of all failed runs. Its repetitions go on where it stopped.
func TestRetryManyGoesOnWithASlowLog(t *testing.T) {
	for name, tt := range map[string]struct {
		failures int
		read     time.Duration
		refusals int // at most
	}{
		"a request repeats the runs that it has read": {failures: 60, read: deadline / 60},
		"a request uses what the one before has read": {failures: 1, read: deadline * 3 / 5, refusals: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, _ := slowFailures(t, tt.failures, tt.read)
				defer c.stop()

				requests, refusals := 0, 0
				for done := (api.RetriedMany{}); done.Retried < tt.failures; requests++ {
					before := done.Retried
					answer, refusal := c.ask("a", "run.retry_many", "once", `{"function":"hello","keep_steps":true,"repeat":true}`)
					if api.Is(refusal, api.Unavailable) && refusals < tt.refusals {
						refusals++
					} else if refusal != nil || json.Unmarshal(answer, &done) != nil || done.Matched != tt.failures || done.Retried <= before {
						t.Fatalf("after %d repeated runs: got %s, %v, want more of %d", before, answer, refusal, tt.failures)
					}
				}
				if requests < 2 {
					t.Error("one request repeated all runs, so the log is not slow enough for this test")
				}
				c.checkLog()
			})
		})
	}
}

// A change that takes several requests looks at each run again before its rerun. So it spares what users have rerun or
// resolved since its selection.
func TestRetryManySparesWhatChangesBetweenItsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, runs := slowFailures(t, 6, deadline/4)
		defer c.stop()

		const body = `{"function":"hello","keep_steps":true,"repeat":true}`
		first := c.continueRetries(body)
		if first.Retried == 0 || first.Retried > 4 {
			t.Fatalf("the first request reruns %d runs, want 1 to 4", first.Retried)
		}

		c.must("a", "run.retry", "", fmt.Sprintf(`{"id":%q,"repeat":true}`, runs[5]))
		c.must("a", "run.resolve", "", fmt.Sprintf(`{"id":%q}`, runs[5]))

		last := c.continueRetries(body)
		if last.Matched != first.Retried || last.Retried != first.Retried || last.Repeated != 1 || last.Settled != 5-first.Retried {
			t.Errorf("after %d reruns: got %+v, want no more, 1 repeated, and the others settled", first.Retried, last)
		}
	})
}

// A change may take longer than Belfry remembers the id of a request. Its responses still count all its reruns.
func TestRetryManyCountsBeyondTheMemoryOfItsID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const failures = 70

		c, _ := slowFailures(t, failures, deadline/3)
		defer c.stop()

		began := time.Now()
		for done := 0; done < failures; time.Sleep(bulkMemoryTime * 2 / 3) {
			got := c.continueRetries(`{"function":"hello","keep_steps":true,"repeat":true}`)
			if got.Matched != failures || got.Retried <= done {
				t.Fatalf("after %d reruns and %v: got %+v, want more of %d", done, time.Since(began), got, failures)
			}
			done = got.Retried
		}

		if took := time.Since(began); took < projection.RequestMemory {
			t.Errorf("the change took %v, so the log is not slow enough for this test", took)
		}
	})
}

// The rerun of an item may stand for a due time of its function's schedule, but not in the change that reruns both.
func TestRetryManyDoesNotDoubtItsOwnReruns(t *testing.T) {
	withScheduledTask(t, func(r *byHand, _ string) {
		r.completes("null")

		for range retryChunk {
			r.testCluster.end(r.must("a", "item.create", "", `{"name":"a","after":"0s","function":"mail"}`), command.EndedFailed)
		}

		time.Sleep(time.Second)
		r.tell(`trigger.backfill {"id":"t","from":"2000-01-01","repeat":true} => {"count":2}`)
		for range 2 {
			shortPause()

			var run string
			r.look(func(st *projection.State) {
				for t := range st.Triggers {
					run = t.Backfill.Run
				}
			})
			r.testCluster.end(run, command.EndedFailed)
		}

		r.tellAll(fmt.Sprintf(`
			run.retry_many {"function":"mail","dry_run":true} => {"matched":%[1]d,"doubts":null}
			run.retry_many {"function":"mail"} => {"retried":%[1]d,"doubts":null}`, retryChunk+1))
	})
}

// slowFailures starts a node with failed runs whose reruns with keep_steps each wait for one read of the log.
func slowFailures(t *testing.T, failures int, read time.Duration) (c *testCluster, runs []string) {
	c = newTestCluster(t)
	log := &slowLog{Log: c.log}
	c.startOn("a", log)
	c.heartbeat()
	c.createFunction()
	time.Sleep(time.Hour)

	for range failures {
		run := c.must("a", "function.run", "", `{"id":"hello"}`)
		c.must("a", "run.signal", "", fmt.Sprintf(`{"id":%q,"name":"go"}`, run)) // keep_steps reads only runs with steps or signals
		c.end(run, command.EndedFailed)
		runs = append(runs, run)
	}

	log.takes = read
	return c, runs
}

// continueRetries sends a request with the same id as all others.
func (c *testCluster) continueRetries(body string) (got api.RetriedMany) {
	c.t.Helper()
	answer, refusal := c.ask("a", "run.retry_many", "once", body)
	if err := json.Unmarshal(answer, &got); refusal != nil || err != nil {
		c.t.Fatal(refusal, err)
	}
	return got
}
