package service

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/setting"
)

// byHand is a run of hello for which the test does what the dispatcher and an executor do.
type byHand struct {
	*testCluster
	id             string
	attempt, steps int
	version        int // of its code; defaults to 1
	claimed        time.Time
	again          string // of the items that it schedules
}

func withRunByHand(t *testing.T, test func(*byHand)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		test(&byHand{testCluster: c, id: c.must("a", "function.run", "", `{"id":"hello"}`)})
		c.checkStates("a", "b")
		c.checkLog()
	})
}

func bySystem() command.By { return command.BySystem(eventlog.TimeOf(time.Now())) }

func (r *byHand) do(c command.Command) error {
	r.t.Helper()
	answer, err := r.leader.cfg.Scheduler.Do(r.t.Context(), scheduler.Request{Commands: []command.Command{c}})
	if err != nil {
		r.t.Fatal(err)
	}
	return answer.Results[0].Err
}

func (r *byHand) claim() {
	r.t.Helper()
	r.attempt, r.claimed = r.attempt+1, time.Now()
	if err := r.do(command.ClaimJob{By: bySystem(), ID: r.id, Executor: "x1", Incarnation: "i1", Pool: "default"}); err != nil {
		r.t.Fatal(err)
	}
}

// store stores a step whose result has about so many bytes.
func (r *byHand) store(bytes int) error {
	r.steps++
	return r.do(command.StoreStep{
		By: bySystem(), RunningAttempt: command.RunningAttempt{Run: r.id, Attempt: r.attempt, Executor: "x1", Incarnation: "i1"}, Version: max(r.version, 1), Number: r.steps,
		Step: eventlog.RunStep{Name: fmt.Sprint(r.steps), Result: jsontext.Value(`"` + strings.Repeat("x", bytes) + `"`)},
	})
}

func (r *byHand) end(how command.Ending, what command.Reported, output ...string) {
	r.t.Helper()
	what.FunctionVersion = max(r.version, 1)
	what.Sandbox = eventlog.SandboxRestricted
	what.Started = r.claimed

	for _, text := range output {
		what.Logs = append(what.Logs, eventlog.LogLine{Stream: "stdout", Text: text})
	}
	if err := r.do(command.FinishAttempt{By: bySystem(), ID: r.id, Attempt: r.attempt, Executor: "x1", Incarnation: "i1", Ending: how, Reported: what}); err != nil {
		r.t.Fatal(err)
	}
}

func (r *byHand) sleep(output ...string) {
	r.t.Helper()
	r.steps++
	r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: fmt.Sprint(r.steps), Kind: eventlog.StepSleep, After: "0s"}}, output...)
}

// fail fails a step for good.
func (r *byHand) fail() {
	r.t.Helper()
	r.steps++
	r.end(command.EndedFailed, command.Reported{
		Error: eventlog.Error{Type: "KeyError", Traceback: strings.Repeat("t", 16_000)}, Trying: []eventlog.RunStep{{Name: fmt.Sprint(r.steps)}},
	})
}

func (r *byHand) call(function string, calls int, data string) {
	r.t.Helper()
	r.steps++
	wait := command.WaitRequest{Name: fmt.Sprint(r.steps), Kind: eventlog.StepCallEach, Calls: eventlog.Calls{Function: eventlog.Ref{Name: function}}}
	for range calls {
		wait.Calls.List = append(wait.Calls.List, eventlog.Call{Data: jsontext.Value(data)})
	}
	r.end(command.EndedWaiting, command.Reported{Wait: wait})
	shortPause()
}

// called returns the runs that the run has called.
func (r *byHand) called() (all []*byHand) {
	r.t.Helper()
	var page api.Page[api.Run]
	answer, err := r.ask("a", "run.list", "", `{"limit":1000,"called_by":"`+r.id+`"}`)
	if err != nil || json.Unmarshal(answer, &page) != nil {
		r.t.Fatal(err)
	}
	for _, run := range page.Records {
		all = append(all, &byHand{testCluster: r.testCluster, id: run.ID})
	}
	return all
}

// newest returns the id of the newest run.
func (r *byHand) newest() string {
	var page api.Page[api.Run]
	answer, _ := r.ask("a", "run.list", "", `{"limit":1}`)
	if err := json.Unmarshal(answer, &page); err != nil {
		r.t.Fatal(err)
	}
	return page.Records[0].ID
}

// tell is a line of a story, in which $r is the run.
func (r *byHand) tell(line string) { r.t.Helper(); r.tellLine(line, storyIDs{"$r": r.id}) }

func TestTheOutputOfARunHasAllItsAttempts(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		for _, output := range [][]string{{"one"}, nil, {"two"}} {
			r.claim()
			r.sleep(output...)
		}
		r.tell(`run.logs {"id":"$r"} => {"lines":[{"text":"one"},{"text":"two"}],"next":"4.0.0","ended":false}`)
		r.tell(`run.logs {"id":"$r","attempt":1} => {"lines":[{"text":"one"}],"ended":true}`)
		r.tell(`run.logs {"id":"$r","after":"1.1.0"} => {"lines":[{"text":"two"}]}`)
		go func() {
			time.Sleep(time.Second)
			r.claim()
			r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("1")}, "three")
		}()
		r.tell(`run.logs {"id":"$r","after":"4.0.0","wait":"10s"} => {"lines":[{"text":"three"}],"ended":true}`)
		r.tell(`run.logs {"id":"$r"} => {"lines":[{},{},{}],"ended":true}`)
	})
}

func TestARunAtItsLimitsCanBeReadAndRepeated(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		for range 40 { // their tracebacks do not fit an event
			r.claim()
			r.fail()
		}
		r.claim()
		for r.steps < api.RunStepsMax {
			if err := r.store(260); err != nil {
				t.Fatal(err)
			}
		}
		if err := r.store(1); !api.Is(err, api.TooLarge) {
			t.Errorf("one more step: got %v, want too_large", err)
		}
		r.sleep()
		r.tell(`run.get {"id":"$r"} => {"status":"Failed","error":{"type":"TooManySteps"}}`)
		r.tell(`run.retry {"id":"$r","keep_steps":true} => {"status":"Queued"}`)
	})
}

func TestAResultThatDoesNotFitFailsItsStep(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		_, _, _ = r.store(200_000), r.store(100_000), r.store(1000)
		r.call("hello", 2, "{}")
		for _, call := range r.called() {
			call.claim()
			call.end(command.EndedCompleted, command.Reported{Result: jsontext.Value(`"` + strings.Repeat("x", 40_000) + `"`)})
		}
		r.claim()
		r.tell(`run.get {"id":"$r"} => {"steps":[{"error":null},{"error":{"type":"ResultTooLarge"}},{"error":null},{"error":{"type":"ResultTooLarge"}}]}`)
	})
}

// In JSON, the messages take six times their length.
func TestARunGoesOnAfterManyCallsHaveFailedInColor(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.call("hello", 300, "{}")
		for _, call := range r.called() {
			call.claim()
			call.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: strings.Repeat("\x1b", 200), Message: strings.Repeat("\x1b", 200)}})
		}
		r.claim()
		r.tell(`run.get {"id":"$r"} => {"status":"Processing","steps":[{"status":"Failed"}]}`)
	})
}

func TestWrongCallsFailTheirStep(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		for _, c := range []struct {
			function string
			calls    int
			data     string
		}{{"other", 1, "{}"}, {"hello", api.CallsMax + 1, "{}"}, {"hello", 2, `{"a":"` + strings.Repeat("x", 200_000) + `"}`}, {"hello", 1, `{"current_user":1}`}} {
			r.claim()
			r.call(c.function, c.calls, c.data)
		}
		r.tell(`run.get {"id":"$r"} => {"waiting":null,"steps":[{"error":{"message":"there is no function…"}},{"error":{"message":"these are 1001 calls…"}},` +
			`{"error":{"message":"the data of the calls…"}},{"error":{"message":"call 0: current_user…"}}]}`)
		for range api.CallDepthMax {
			r.claim()
			r.call("hello", 1, "null")
			r = r.called()[0]
		}
		r.claim()
		r.call("hello", 1, "{}")
		r.tell(`run.get {"id":"$r"} => {"steps":[{"error":{"message":"calls are nested 20 deep…"}}]}`)
	})
}

func TestKeepStepsDropsOnlyTheFailureAtTheEnd(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.fail()
		r.claim()
		_ = r.store(1)
		r.fail()
		r.claim()
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "StepFailed"}})
		shortPause() // runs of the same millisecond have no order
		r.tell(`run.retry_many {"function":"hello","keep_steps":true} => {"retried":1}`)
		r.tell(`run.get {"id":"` + r.newest() + `"} => {"retry_of":"$r","steps":[{"name":"1"},{"name":"2","result":"x"}]}`)
		r.tell(`run.cancel {"id":"` + r.newest() + `"}`)
		r.tell(`run.retry {"id":"$r","keep_steps":true,"repeat":true} => {"steps":[{"name":"1","status":"Failed"},{"name":"2","result":"x"}]}`)
		r.tell(`run.retry {"id":"$r","repeat":true} => {"steps":null}`)
	})
}

func TestARepeatedRunWithStepsTakesSignalsByItsKey(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.id = r.must("a", "function.run", "", `{"id":"hello","key":"ann"}`)
		r.claim()
		r.sleep()
		r.tell(`run.cancel {"id":"$r"} => {"status":"Canceled"}`)
		r.tell(`run.retry {"id":"$r","keep_steps":true} => {"key":"ann"}`)
		r.tell(`run.retry {"id":"$r","repeat":true} => {"key":null}`) // it is taken
		r.tell(`run.signal {"key":"ann","name":"yes"} => {"status":"Queued"}`)
	})
}

func TestARepeatedResolveFindsItsRunByTheKey(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.id = r.must("a", "function.run", "", `{"id":"hello","key":"ann"}`)
		r.claim()
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "Error"}})
		for range 2 {
			r.must("a", "run.resolve", "once", `{"key":"ann"}`)
		}
	})
}

func TestASignalAfterTheTimeoutCountsUntilTheRunGoesOn(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: "w", Kind: eventlog.StepWaitFor, After: "1s", Signals: []string{"yes"}}})
		time.Sleep(time.Minute)
		r.tell(`run.signal {"id":"$r","name":"yes"} => {"steps":[{"signal":"yes"}]}`)
	})
}

// The log writes this result in another way. The caller keeps it, as its other call has not ended.
func TestAllNodesKeepTheResultOfACallAlike(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.call("hello", 2, "{}")
		call := r.called()[0]
		call.claim()
		call.end(command.EndedCompleted, command.Reported{Result: jsontext.Value(`[ "\u0064one" ]`)})
		r.tell(`run.get {"id":"$r"} => {"waiting":{"calls":2,"calls_left":1}}`)
	})
}

func TestARunKeepsAThousandSignals(t *testing.T) {
	setting.Long(t)
	withRunByHand(t, func(r *byHand) {
		signal := command.SignalRun{By: command.By{User: api.Admin, Now: bySystem().Now, CauseIndex: -1}, Request: api.Signal{ID: r.id, Name: "s"}}
		for range api.KeptSignalsMax {
			if err := r.do(signal); err != nil {
				t.Fatal(err)
			}
		}
		r.tell(`run.signal {"id":"$r","name":"s"} => too_large`)
	})
}

// Otherwise run.retry_many would do the work of a call twice: by itself, and for its caller.
func TestTheFailureOfACallIsThatOfItsCaller(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.call("hello", 1, "{}")
		call := r.called()[0]
		call.claim()
		call.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "KeyError"}})
		r.claim()
		r.tell(`run.failures {} => {"failures":[]}`)
		r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "StepFailed"}})
		r.tell(`run.failures {} => {"failures":[{"run":"$r"}]}`)
		r.tell(`run.retry_many {"function":"hello","restart":true} => {"retried":1,"settled":1}`)
	})
}

func TestARunWithStepsTakesAsLongAsAllItsAttempts(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.claim()
		time.Sleep(2 * time.Second)
		r.end(command.EndedWaiting, command.Reported{Finished: time.Now(), Wait: command.WaitRequest{Name: "w", Kind: eventlog.StepSleep, After: "5s"}})
		time.Sleep(5 * time.Second)
		r.claim()
		time.Sleep(time.Second)
		r.end(command.EndedCompleted, command.Reported{Finished: time.Now(), Result: jsontext.Value("1")})
		r.tell(`run.stats {} => {"completed":1,"typical_ms":3000}`)
	})
}

// callFor calls hello once for each letter, and returns the letters for which a run was made. That for "x" fails.
func (r *byHand) callFor(letters string) (ran string) {
	r.t.Helper()
	wait := command.WaitRequest{Name: "each", Kind: eventlog.StepCallEach, Calls: eventlog.Calls{Function: eventlog.Ref{Name: "hello"}}}
	for _, letter := range letters {
		wait.Calls.List = append(wait.Calls.List, eventlog.Call{Data: fmt.Appendf(nil, `{ "of": "\u%04x" }`, letter)})
	}
	r.claim()
	r.end(command.EndedWaiting, command.Reported{Wait: wait})
	shortPause()
	var all []string
	for _, call := range r.called() {
		var run struct {
			Data map[string]string `json:"data"`
		}
		answer, _ := r.ask("a", "run.get", "", `{"id":"`+call.id+`"}`)
		_ = json.Unmarshal(answer, &run) // else the letter is missing
		how := command.EndedCompleted
		if all = append(all, run.Data["of"]); run.Data["of"] == "x" {
			how = command.EndedFailed
		}
		call.claim()
		call.end(how, command.Reported{Result: jsontext.Value(`"` + run.Data["of"] + `"`), Error: eventlog.Error{Type: "KeyError"}})
	}
	slices.Sort(all)
	r.claim()
	return strings.Join(all, "")
}

func TestKeepStepsKnowsCallsByTheirData(t *testing.T) {
	type turn struct{ letters, ran, step string }
	for name, turns := range map[string][]turn{
		"the failed one is left out": {{"abc", "", `{"result":["a","b","c"]}`}},
		"the failed one is mended":   {{"adbc", "d", `{"result":["a","d","b","c"]}`}},
		"another order, twice":       {{"cbxa", "x", `{"result":["c","b",null,"a"]}`}, {"bca", "", `{"result":["b","c","a"]}`}},
		"one comes twice":            {{"aabc", "a", `{"result":["a","a","b","c"]}`}},
		"a completed one has changed, and is put back": {
			{"axbe", "", `{"error":{"message":"1 of the calls that had completed…"}}`}, {"adbc", "d", `{"result":["a","d","b","c"]}`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.callFor("axbc")
				for _, turn := range turns {
					r.end(command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "CallsFailed"}})
					r = &byHand{testCluster: r.testCluster, id: r.must("a", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true}`)}
					if ran := r.callFor(turn.letters); ran != turn.ran {
						t.Errorf("of %q, the calls %q ran, want %q", turn.letters, ran, turn.ran)
					}
					r.tell(`run.get {"id":"$r"} => {"steps":[` + turn.step + `]}`)
				}
			})
		})
	}
}
