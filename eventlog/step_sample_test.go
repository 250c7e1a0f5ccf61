package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// stepSamples are about steps, waits, signals and calls.
func stepSamples(function eventlog.Ref, head eventlog.RunAttempt, end eventlog.Ended, failure eventlog.Error, retry *eventlog.Retry) (all []payloadOf) {
	const hour = eventlog.Duration(3600e9)
	automation, data := eventlog.Ref{ID: "aut_01jxs7e8000000000000000007", Name: "welcome"}, jsontext.Value(`{"invoice":4711}`)
	end.Sandbox, end.Stopped = eventlog.SandboxRestricted, eventlog.StopAsked
	step := eventlog.RunStep{
		Name: "bill", Kind: eventlog.StepCallEach, Thread: true, Tries: 2, Started: noon, Finished: later, Result: jsontext.Value(`[1,null]`), Error: &failure,
		Failures: []eventlog.CallFailure{{Index: 1, Type: "ValueError", Message: "no such invoice"}}, Signal: "replied", Skipped: true, Logs: end.Logs,
	}
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.StepEnded{RunAttempt: head, Number: 2, Version: 3, RunStep: step}},
			payloadOf{entity, &eventlog.Suspended{
				RunAttempt: head, Ended: end, Wait: eventlog.Wait{Step: "wait for replied", Kind: eventlog.StepWaitFor, Until: later, Signals: []string{"replied"}},
				Calls: &eventlog.Calls{Function: function, Automation: automation, Retry: retry, Timeout: hour, List: []eventlog.Call{{Data: data}, {Result: jsontext.Value(`1`)}}},
			}},
			payloadOf{entity, &eventlog.Signaled{Name: "replied", Data: data}})
	}
	return append(all,
		payloadOf{eventlog.EntityRun, &eventlog.RunCreated{
			Run: "run_07", Name: "bill", Function: function, RetryOf: "run_06", Partial: &eventlog.Partial{RunStep: step}, Timeout: hour,
			Steps:    []eventlog.RunStep{{Name: "sleep", Kind: eventlog.StepSleep, Result: jsontext.Value(`null`)}},
			CalledBy: &eventlog.CalledBy{Run: "run_05", Step: "bill", Index: 1, Depth: 1},
		}},
		payloadOf{eventlog.EntityAutomation, &eventlog.AutomationCreated{Name: "drip", Spec: eventlog.AutomationSpec{Steps: []eventlog.Step{
			{Name: "greet", Automation: automation, Data: jsontext.Value(`{"to":"{{ item }}"}`), Each: "data.people", Retry: retry, Timeout: hour},
			{Name: "pause", Data: jsontext.Value(`{}`), Wait: &eventlog.StepWait{For: hour}},
			{Name: "due", Data: jsontext.Value(`{}`), Wait: &eventlog.StepWait{Until: "{{ data.due }}"}},
			{Name: "reply", Data: jsontext.Value(`{}`), Wait: &eventlog.StepWait{Signal: []string{"yes", "no"}, Timeout: hour}},
		}}}})
}

// keptWorkSamples are the answers of valstorm.schedule, and the calls that a rerun keeps.
func keptWorkSamples(head eventlog.RunAttempt) []payloadOf {
	head.UnstartedClaims = 1
	answer := eventlog.ScheduleAnswer{
		Step: "s", Name: "n", Item: "sci_01", RunDateTime: head.ScheduledFor,
		Refusal: &eventlog.ScheduleRefusal{Request: "r", Steps: 1, Code: "not_found", Message: "m", Field: "function"},
	}
	calls := []eventlog.Call{{Data: jsontext.Value(`{}`), Run: "run_08"}, {Result: jsontext.Value(`1`), Kept: "a"}}

	return []payloadOf{
		{eventlog.EntityItem, &eventlog.ScheduleAnswered{RunAttempt: head, Answer: answer}},
		{eventlog.EntityRun, &eventlog.ScheduleAnswered{RunAttempt: head, Answer: answer}},
		{eventlog.EntityItem, &eventlog.Suspended{Calls: &eventlog.Calls{List: calls}}},
		{eventlog.EntityRun, &eventlog.Suspended{Calls: &eventlog.Calls{List: calls}}},
		{eventlog.EntityRun, &eventlog.RunCreated{
			Run: "run_09", Continues: "run_07", KeptCalls: []eventlog.KeptCalls{{Step: "bill", List: calls}}, Answers: []eventlog.ScheduleAnswer{answer},
			FirstCaller: "run_06", CallerKey: &eventlog.RuleKey{Key: "k", Rule: "rul_01"},
		}},
	}
}

func fingerprintSamples(head eventlog.RunAttempt) (all []payloadOf) {
	step := eventlog.RunStep{Name: "order", Kind: eventlog.StepCall, Fingerprint: 7}
	calls := &eventlog.Calls{List: []eventlog.Call{}, Fingerprint: 7}
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.Suspended{RunAttempt: head, Calls: calls}},
			payloadOf{entity, &eventlog.StepEnded{RunAttempt: head, Number: 1, RunStep: step}})
	}
	return append(all, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: head.Run, Steps: []eventlog.RunStep{step}}})
}

func checksumSamples(head eventlog.RunAttempt) (all []payloadOf) {
	step := eventlog.RunStep{Name: "bill", Kind: eventlog.StepCall, Checksums: eventlog.Checksums{"customer": 7}}
	calls := &eventlog.Calls{List: []eventlog.Call{}, Checksums: step.Checksums}
	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.Suspended{RunAttempt: head, Calls: calls}},
			payloadOf{entity, &eventlog.StepEnded{RunAttempt: head, Number: 1, RunStep: step}})
	}
	return append(all, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: head.Run, Steps: []eventlog.RunStep{step}}})
}

func choiceSamples(head eventlog.RunAttempt) []payloadOf {
	step := eventlog.RunStep{Name: "choices\t1", Kind: eventlog.StepWork, Thread: true, Choices: true, Result: jsontext.Value(`{"q1":{"asked":1}}`)}
	return []payloadOf{
		{eventlog.EntityItem, &eventlog.StepEnded{RunAttempt: head, Number: 1, RunStep: step}},
		{eventlog.EntityRun, &eventlog.StepEnded{RunAttempt: head, Number: 1, RunStep: step}},
		{eventlog.EntityRun, &eventlog.RunCreated{Run: head.Run, Steps: []eventlog.RunStep{step}}},
	}
}
