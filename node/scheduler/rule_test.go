package scheduler_test

import (
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

// ruleID is the id of the rule that newRule has given a name.
func ruleID(name string) string { return eventlog.PrefixRule + name }

// newRule returns a command that creates a rule, whose name and id suffix are name. It runs the function slack.
func (h *harness) newRule(name, fields string) command.Create {
	h.t.Helper()
	c, err := command.NewCreate(h.by("admin"), eventlog.EntityRule, []byte(`{"name":"`+name+`","function":"slack",`+fields+`}`), ruleID(name))
	if err != nil {
		h.t.Fatal(err)
	}
	return c
}

func (h *harness) send(subject string) {
	h.t.Helper()
	c, err := command.NewSendMessage(h.by("admin"), h.Rulebook(), request(api.Message{Subject: subject}), h.NewID(eventlog.PrefixMessage))
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c)
}

func (h *harness) tally(rule string) (did projection.Tally) {
	h.t.Helper()
	synctest.Wait()
	if err := h.Read(h.t.Context(), func(s *projection.State) { did = s.Tally(ruleID(rule)) }); err != nil {
		h.t.Fatal(err)
	}
	return did
}

// withRules runs a test with the functions ok, bad and slack. Each run takes a second. Those of bad fail, and those of slack
// if it is down.
func withRules(t *testing.T, slackIsDown bool, test func(h *harness, e *executor)) {
	t.Helper()
	withScheduler(t, func(_ *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 4, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.FunctionName == "bad" || slackIsDown && r.FunctionName == "slack" {
				return fail(time.Second)(r)
			}
			return succeed(time.Second)(r)
		})
		defer e.kill()
		for _, name := range []string{"ok", "bad", "slack"} {
			h.createFunction(name, "code")
		}
		test(h, e)
		h.judge()
	})
}

// told returns the runs that rules have made, in the order of their start.
func (e *executor) told() []wire.Run {
	synctest.Wait()
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(e.received), func(r wire.Run) bool { return r.Rule == "" })
}

// wantTold compares the runs of rules, each written as the second for which it was due, "x" and its count.
func (h *harness) wantTold(e *executor, want string) {
	h.t.Helper()
	var got []string
	for _, r := range e.told() {
		got = append(got, fmt.Sprint(r.ScheduledFor.Unix()%86400, "x", r.Count))
	}
	if strings.Join(got, " ") != want {
		h.t.Errorf("the rules have started %q, want %q", got, want)
	}
}

func TestAtMostEveryDelaysAndDropsNothing(t *testing.T) {
	for fields, want := range map[string]string{
		`"again":"keep"`:              "1x1 21x3",
		`"again":"replace","key":"k"`: "1x1 21x3",
		`"again":"add","key":"k"`:     "1x1 21x1 41x1 61x1",
	} {
		t.Run(fields, func(t *testing.T) {
			withRules(t, false, func(h *harness, e *executor) {
				h.do(h.newRule("r", `"subject":"a","at_most_every":"20s",`+fields))
				for _, pause := range []time.Duration{1000, 500, 2000, 5000} { // the second message comes while the first run lasts
					time.Sleep(pause * time.Millisecond)
					h.send("a")
				}
				time.Sleep(70 * time.Second)
				h.wantTold(e, want)
				for _, r := range e.told() {
					if strings.Contains(r.Key, "~") || r.Key == "" || r.Rule != "r" {
						t.Errorf("the code sees the key %q and the rule %q, want the key without its number, and r", r.Key, r.Rule)
					}
				}
			})
		})
	}
}

func TestAPauseHoldsTheItemsOfARule(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newRule("r", `"subject":"a","after":"2s"`))
		h.send("a")
		pause := api.Pause{ID: ruleID("r"), KeepMessages: new(false)}
		h.do(command.PauseRule{By: h.by("admin"), Request: pause})
		h.send("a")
		time.Sleep(5 * time.Second)
		h.wantTold(e, "")
		h.do(command.ResumeRule{By: h.by("admin"), Request: pause})
		time.Sleep(5 * time.Second)
		h.wantTold(e, "2x1")
	})
}

func TestACancelThatAnswersAnAlarmDoesNotWithholdTheNextOne(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newRule("r", `"subject":"down","key":"k","after":"2s","cancel_on":[{"subject":"up"}]`))
		for range 3 {
			h.send("down")
			time.Sleep(4 * time.Second)
			h.send("up")
			h.send("up") // delivered twice
		}
		h.wantTold(e, "2x1 6x1 10x1")
	})
}

func TestAConditionCanLeaveOutCalledRuns(t *testing.T) {
	withPlayer(t, func(h *harness, _ *player, _ *executor) {
		h.createFunction("slack", "code")
		h.createFunction("callee", "1s")
		const subject = `"subject":"belfry.feed.*.*.completed","after":"1d",`
		h.do(h.newRule("own", subject+`"when":"event.called_by == nil"`), h.newRule("called", subject+`"when":"event.called_by.run startsWith 'run_'"`))
		h.begin("valstorm.call_each callee 3")
		time.Sleep(time.Minute)
		if own, called := h.tally("own"), h.tally("called"); own.Created != 1 || called.Created != 3 || own.Failed+called.Failed != 0 {
			h.t.Errorf("the rules have done %+v and %+v, want an item for the caller, and one for each of 3 calls", own, called)
		}
	})
}

func TestOnlyTheFirstSuccessAfterFailuresHasRecovered(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 4, func(r wire.Run) (wire.Outcome, time.Duration) {
			if at := r.ScheduledFor.Unix() % 86400; r.Rule == "" && (at == 20 || at == 30 || at == 60) {
				return fail(time.Second)(r)
			}
			return succeed(time.Second)(r)
		})
		defer e.kill()
		h.createFunction("slack", "code")
		h.do(h.newTrigger("t", "*/10 * * * * *", "slack"), h.newRule("r", `"subject":"belfry.feed.run.>","when":"event.recovered"`))
		time.Sleep(85 * time.Second)
		h.wantTold(e, "41x1 71x1")
	})
}

// A repetition may have other data, and says nothing of the next occurrence.
func TestARepetitionOfAFailedRunHasNotRecovered(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 4, func(r wire.Run) (wire.Outcome, time.Duration) {
			if r.Source.Kind == "trigger" && r.ScheduledFor.Unix()%86400 == 10 {
				return fail(time.Second)(r)
			}
			return succeed(time.Second)(r)
		})
		defer e.kill()
		h.createFunction("slack", "code")
		h.do(h.newTrigger("t", "*/10 * * * * *", "slack"), h.newRule("r", `"subject":"belfry.feed.*.*.completed","when":"event.recovered"`))
		time.Sleep(10500 * time.Millisecond)
		var whole *projection.Job
		for run := range e.runs() {
			whole = h.job(run)
		}
		time.Sleep(2 * time.Second)
		whole.Status = projection.Failed
		retry, _ := command.NewRetry(h.by("admin"), api.Call{Repeat: true}, whole, h.NewRunID(eventlog.PartitionOf(eventlog.EntityRun, whole.ID)))
		h.do(retry)
		time.Sleep(25 * time.Second)
		h.wantTold(e, "21x1")
	})
}

func TestCancelOnLeavesARunAlone(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newRule("r", `"subject":"a","key":"k","again":"replace","cancel_on":[{"subject":"b"}]`))
		time.Sleep(time.Second)
		h.send("a")
		time.Sleep(500 * time.Millisecond)
		h.send("b")
		time.Sleep(time.Second)
		if job := h.job(e.told()[0].Source.ID); job.Status != projection.Completed {
			t.Errorf("the item is %s, want Completed", job.Status)
		}
	})
}

// The cancel is stored, so it holds through a restart.
func TestNoAttemptFollowsTheOneThatARuleHasCanceled(t *testing.T) {
	setting.Long(t)
	const cancelOn, replace = `"subject":"a","key":"k","again":"replace","cancel_on":[{"subject":"b"}]`, `"subject":"b","key":"k","after":"1d"`
	for name, c := range map[string]struct{ rule, script, want string }{
		"it would wait":           {cancelOn, "valstorm.step hello 5s\nvalstorm.sleep 1s\nvalstorm.step reminder", "Canceled: hello Completed, wait 2 Canceled"},
		"it would be tried again": {cancelOn, "5s\nvalstorm.step hello raises", "Canceled:"},
		"it is replaced":          {replace, "valstorm.step hello 5s\nvalstorm.call_each f 2", "Canceled: hello Completed, wait 2 Canceled"},
		"it completes":            {cancelOn, "valstorm.step hello 5s", "Completed: hello Completed"},
	} {
		t.Run(name, func(t *testing.T) {
			withPlayer(t, func(h *harness, _ *player, _ *executor) {
				h.createFunction("slack", "code")
				h.do(h.newRule("r", c.rule))
				h.begin(c.script, func(in *api.ItemInput) { in.Key, in.Retry = new("k"), &api.RetryInput{MaxAttempts: new(3)} })
				time.Sleep(3 * time.Second)
				h.send("b")
				h.send("b")
				h.Stop()
				h.boot()
				h.after(time.Minute, c.want)
			})
		})
	}
}

func TestARuleNeverMatchesWhatItHasStarted(t *testing.T) {
	for name, test := range map[string]struct {
		rules, want int
		subject     string
	}{
		"alone":                         {1, 1, "belfry.feed.*.*.failed"},
		"through another rule":          {2, 2, "belfry.feed.*.*.failed"}, // one for the item, and one for that of the other rule
		"through others, in one commit": {3, 5, "belfry.feed.item.*.created"},
	} {
		t.Run(name, func(t *testing.T) {
			withRules(t, true, func(h *harness, _ *executor) {
				for n := range test.rules {
					h.do(h.newRule(fmt.Sprint(n), `"subject":"`+test.subject+`"`))
				}
				h.do(h.newItem("first", "bad", 0))
				time.Sleep(10 * time.Second)
				if did := h.tally("0"); did.Created != test.want || did.Failed != 0 {
					t.Errorf("a rule has done %+v, want %d items", did, test.want)
				}
			})
		})
	}
}

func TestARuleKnowsWhatItsRunsHaveStarted(t *testing.T) {
	withRules(t, true, func(h *harness, e *executor) {
		h.do(h.newRule("r", `"subject":["a","belfry.feed.*.*.failed"]`))
		time.Sleep(time.Second)
		h.send("a")
		time.Sleep(100 * time.Millisecond)
		run := e.told()[0]
		whole := h.job(run.Source.ID)
		if answer := h.scheduleClient("local").schedule(run, "local", wire.Item{Name: "next", Function: []byte(`"bad"`), After: "0s"}); answer.Answer.Error != nil {
			h.t.Fatal(answer.Answer.Error)
		}
		time.Sleep(2 * time.Second)
		whole.Status = projection.Failed
		retry, err := command.NewRetry(h.by("admin"), api.Call{Repeat: true}, whole, h.NewRunID(eventlog.PartitionOf(eventlog.EntityItem, whole.ID)))
		if err != nil {
			h.t.Fatal(err)
		}
		h.do(retry)
		time.Sleep(5 * time.Second)
		if did := h.tally("r"); did.Matched != 1 || len(e.runs()) != 3 {
			t.Errorf("the rule has done %+v, and %d runs have failed; want one match and 3 runs", did, len(e.runs()))
		}
	})
}

// The rules of the manual, with seconds in place of hours.
func TestRulesOnTheEventsOfBelfry(t *testing.T) {
	const late = `"subject":["belfry.feed.trigger.*.created","belfry.feed.run.*.completed"],"when":"event.trigger.name == '0000000000000001'","key":"backup","after":"12s"`
	for name, test := range map[string]struct{ function, rule, want, data string }{
		"failures": {
			"bad", `"subject":"belfry.feed.run.*.failed","when":"event.source.kind == 'trigger'","key":"failures","again":"keep","at_most_every":"25s",` +
				`"data":{"n":"{{ event.failures_in_a_row }}","what":"{{ event.status }} {{ event.error.type }} {{ event.attempt }} {{ event.link == '/runs/' + event.run }}"}`,
			"11x1 36x2", `{"n":2,"what":"Failed ValueError 1 true"}`,
		},
		"a backup that succeeds sets no alarm off":  {"ok", late, "", ""},
		"a backup that never succeeds sets one off": {"bad", late, "12x1", ""},
		"A then B": {
			"ok", `"subject":"belfry.feed.*.*.completed","when":"event.function.name == 'ok'","data":{"was":"{{ event.result.status }}"}`,
			"11x1 21x1 31x1", `{"was":"success"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRules(t, false, func(h *harness, e *executor) {
				h.do(h.newTrigger(eventlog.Suffix(triggerID), "*/10 * * * * *", test.function))
				h.do(h.newRule("r", test.rule))
				time.Sleep(39 * time.Second)
				h.wantTold(e, test.want)
				if runs := e.told(); test.data != "" && len(runs) > 0 && string(runs[len(runs)-1].Data) != test.data {
					t.Errorf("the last run has the data %s, want %s", runs[len(runs)-1].Data, test.data)
				}
			})
		})
	}
}

func TestRulesDoNotSeeTries(t *testing.T) {
	withRules(t, false, func(h *harness, _ *executor) {
		h.do(h.newRule("r", `"subject":"belfry.feed.run.>"`))
		try, _ := command.NewCall(h.by("admin"), api.Call{ID: "ok", Try: true}, eventlog.EntityFunction, h.NewRunID(0))
		h.do(try)
		time.Sleep(5 * time.Second)
		if did := h.tally("r"); did.Matched != 0 || h.job(try.Run).Status != projection.Completed {
			t.Errorf("the try is %s, and the rule has done %+v; want Completed, and nothing", h.job(try.Run).Status, did)
		}
	})
}

func TestARepeatedRunHasTheTriggerOfTheFirst(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newTrigger(eventlog.Suffix(triggerID), "10 0 0 * * *", "ok"))
		h.do(h.newRule("r", `"subject":"belfry.feed.run.*.completed","data":{"of":"{{ event.source.kind }} {{ event.trigger.id }}"}`))
		time.Sleep(10500 * time.Millisecond)
		var whole *projection.Job
		for run := range e.runs() {
			whole = h.job(run)
		}
		time.Sleep(5 * time.Second)
		whole.Status = projection.Completed
		retry, _ := command.NewRetry(h.by("admin"), api.Call{Repeat: true}, whole, h.NewRunID(eventlog.PartitionOf(eventlog.EntityRun, whole.ID)))
		h.do(retry)
		time.Sleep(5 * time.Second)
		if told, want := e.told(), `{"of":"call `+triggerID+`"}`; len(told) != 2 || string(told[1].Data) != want {
			t.Errorf("the rule has made the runs %+v, want two, the second with %s", told, want)
		}
	})
}

// The default arguments omit title, which only an expression reads.
func TestAnEventHasAllFieldsOfTheManual(t *testing.T) {
	withRules(t, false, func(h *harness, e *executor) {
		h.do(h.newRule("r", `"subject":"belfry.feed.user.*.created"`), h.newUser("ada"))
		time.Sleep(time.Second)
		var event map[string]any
		_ = json.Unmarshal(e.told()[0].Data, &event)
		for field := range strings.FieldsSeq("type time actor id name key trigger function automation source run attempt scheduled_for status result error reason failures_in_a_row recovered called_by link") {
			if _, there := event[field]; !there {
				t.Errorf("the event has no %s", field)
			}
		}
	})
}
