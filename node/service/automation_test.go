package service

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// The executor of these tests runs nothing, so automations call other automations. The result of ask is its signal.
const ask = `automation.create {"name":"ask","steps":[{"name":"reply","wait":{"signal":["yes","no"],"timeout":"1m"}}]} => {"id":"$ask"}
`

func TestARunWaitsForSignals(t *testing.T) {
	const asked = ask + `automation.run {"id":"ask","key":"k"} => {"id":"$r"}
		wait 1s
		`
	tell(t, map[string]story{
		"a signal ends the wait, and a later one is refused": asked + `run.count {} => {"count":1}
			run.get {"key":"k"} => {"status":"Queued","waiting":{"step":"reply","kind":"wait_for","signals":["yes","no"],"until":"2000-01-01T00:01:00…"},"steps":[{"status":"Waiting"}]}
			run.list {"waiting":true} => {"records":[{"id":"$r"}]}
			run.signal {"key":"k","name":"other"} => {"signals":["other"],"waiting":{"step":"reply"}}
			bob:run.signal {"key":"k","name":"no","data":{"note": "\u00e9"}} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Completed","waiting":null,"result":{"name":"no","user":"bob","data":{"note":"é"}},"steps":[{"signal":"no"}]}
			run.list {"waiting":true} => {"records":[]}
			run.signal {"key":"k","name":"yes"} => illegal_transition`,
		"the timeout gives null": asked + `wait 1m
			run.get {"id":"$r"} => {"status":"Completed","result":null,"steps":[{"status":"Completed","signal":null}]}`,
		"a skip ends it as the timeout does": asked + `run.skip {"id":"$r","step":"other"} => conflict step
			bob:run.skip {"id":"$r"} => forbidden
			run.skip {"id":"$r","step":"reply"} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Completed","steps":[{"status":"Skipped"}]}
			run.skip {"id":"$r"} => illegal_transition`,
		"a cancel ends it": asked + `run.cancel {"key":"k"} => {"status":"Canceled","waiting":null,"finished_date":"2000-01-01T00:00:01…","steps":[{"status":"Canceled"}]}`,
		"early signals are kept, also before the item begins, and each wait takes one": `
			automation.create {"name":"three","steps":[{"name":"a","wait":{"signal":["s"]}},{"name":"b","wait":{"signal":["s"]}},{"name":"c","wait":{"signal":["s"]}}]}
			item.create {"name":"i","key":"k","after":"10s","automation":"three"} => {"id":"$i"}
			run.signal#once {"key":"k","name":"s","data":1} => {"signals":["s"]}
			run.signal#once {"key":"k","name":"s","data":1} => ={"signals":["s"]}
			run.signal {"id":"$i","name":"s","data":2} => {"signals":["s","s"]}
			item.update {"id":"$i","after":"1s"} => {"status":"Queued"}
			wait 2s
			run.get {"key":"k"} => {"signals":null,"steps":[{"result":{"data":1}},{"result":{"data":2}},{"status":"Waiting"}]}
			item.get {"id":"$i"} => {"status":"Queued","waiting":{"step":"c","until":null}}`,
		"wrong signals are refused": asked + story(`run.signal {"id":"$r"} => invalid name
			run.signal {"key":"other","name":"yes"} => not_found key
			run.signal {"id":"run_1234567890123456","name":"yes"} => not_found
			run.signal {"id":"$r","name":"yes","data":"`+strings.Repeat("x", api.SignalBytesMax)+`"} => too_large data`+
			strings.Repeat("\n"+`run.signal {"id":"$r","name":"other","data":"`+strings.Repeat("x", 60_000)+`"}`, 4)+`
			run.signal {"id":"$r","name":"other","data":"`+strings.Repeat("x", 60_000)+`"} => too_large
			run.signal {"id":"$r","name":"yes","data":"`+strings.Repeat("x", 60_000)+`"} => {"id":"$r"}
			wait 1s`),
		"it goes on when its rule is paused and deleted": ask + `rule.create {"name":"r","subject":"lead","key":"k","again":"replace","automation":"ask"} => {"id":"$rule"}
			message.send {"subject":"lead"}
			wait 1s
			rule.pause {"id":"$rule"}
			rule.delete {"id":"$rule"}
			wait 1m
			run.get {"key":"k"} => {"status":"Completed"}`,
		"a wait is neither late nor failed, and one without an end has no next start": `
			automation.create {"name":"ever","steps":[{"name":"a","wait":{"signal":["s"]}}]}
			item.create {"name":"i","key":"k","after":"0s","automation":"ever"}
			automation.run {"id":"ever"}
			wait 1m
			run.timeline {} => {"due":0,"running":0,"rows":[{"next":null}]}
			run.failures {} => {"failures":[]}
			run.signal {"key":"k","name":"s"}
			wait 1s
			run.get {"key":"k"} => {"status":"Completed","lateness_ms":0,"started_date":"2000-01-01T00:00:00…"}`,
	})
}

func TestAnAutomationRunsItsSteps(t *testing.T) {
	run := func(steps, data string) story {
		return story(ask + `automation.create {"name":"a","steps":[` + steps + `]} => {"id":"$a"}
			automation.run {"id":"a","key":"k","data":` + data + `} => {"id":"$r"}
			wait 1s
			`)
	}
	const fails = `automation.create {"name":"picky","steps":[{"name":"due","wait":{"until":"{{ data.item }}"}}]} => {"id":"$picky"}
		`
	tell(t, map[string]story{
		"data and conditions know the run and earlier steps": run(`{"name":"first wait","wait":{"signal":["go"]}},
			{"name":"no","when":"steps['first wait'].result == nil","function":"hello"},
			{"name":"missing","when":"data.absent?.field == 1","function":"hello"},
			{"name":"yes","when":"steps.no.status == 'Skipped'","function":"hello","data":{"n":"{{ steps['first wait'].result.data }}","text":"{{ user.id }} {{ run.key }} {{ data.to }}"}}`,
			`{"to":"ann"}`).oneLine() + `run.signal {"key":"k","name":"go","data":7}
			wait 1s
			run.get {"id":"$r"} => {"waiting":{"step":"yes","calls":1,"calls_left":1},"steps":[{},{"status":"Skipped"},{"status":"Skipped"},{"status":"Waiting"}]}
			run.list {"called_by":"$r"} => {"records":[{"id":"$c","function":{"name":"hello"},"called_by":{"run":"$r","step":"yes"}}]}
			run.get {"id":"$c"} => {"data":{"n":7,"text":"admin k ann"}}
			run.skip {"id":"$r"} => illegal_transition
			run.cancel {"id":"$c","reason":"enough"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Failed","error":{"type":"StepFailed","message":"step \"yes\" failed: Canceled: enough"}}`,
		"a signal equals its name, and a skipped step shows its condition": run(`{"name":"answer","wait":{"signal":["approved","declined"]}},
			{"name":"pay","when":"steps.answer.result != 'declined' or data.amount < 10","function":"hello"},
			{"name":"tell","when":"steps.answer.result == 'declined'","function":"hello","data":{"link":"{{ run.link }}"}}`, `{"amount":25}`).oneLine() +
			`run.signal {"key":"k","name":"declined"}
			wait 1s
			run.get {"id":"$r"} => {"waiting":{"step":"tell"},"steps":[{"condition":null},{"status":"Skipped","condition":"steps.answer.result != 'declined' or data.amount < 10 is false: steps.answer.result is the signal \"declined\", data.amount is 25"},{}]}
			run.list {"called_by":"$r"} => {"records":[{"id":"$c"}]}
			run.get {"id":"$c"} => {"data":{"link":"/runs/run_…"}}`,
		"a called wait that has timed out equals no name": run(`{"name":"a","automation":"ask"},{"name":"b","when":"steps.a.result == 'yes'","function":"hello"},
			{"name":"c","when":"steps.a.result not in ['yes', 'no']","function":"hello"}`, `{}`).oneLine() + `wait 1m
			run.get {"id":"$r"} => {"waiting":{"step":"c"},"steps":[{},{"condition":"steps.a.result == 'yes' is false: steps.a.result is nil"},{}]}`,
		"the result is that of the last step that ran": run(`{"name":"a","automation":"ask"},{"name":"b","when":"false","automation":"ask"}`, `{}`) +
			`run.list {"called_by":"$r"} => {"records":[{"id":"$c"}]}
			run.signal {"id":"$c","name":"yes"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Completed","result":{"name":"yes"}}`,
		"waits for a duration and until a time": run(`{"name":"a","wait":{"for":"10s"}},{"name":"b","wait":{"until":"{{ data.due }}"}}`, `{"due":"2000-01-02T10:00:00+01:00"}`) +
			`run.get {"id":"$r"} => {"waiting":{"kind":"sleep","until":"2000-01-01T00:00:10…"}}
			wait 10s
			run.get {"id":"$r"} => {"waiting":{"step":"b","until":"2000-01-02T09:00:00.000Z"}}`,
		"an expression that cannot be evaluated fails its step": run(`{"name":"a","function":"hello","each":"data.n","continue_on_error":true},
			{"name":"b","when":"steps.a.error.type == 'InvalidStep'","function":"hello","data":{"x":"{{ data.absent }}"}},{"name":"c","wait":{"for":"1s"}}`, `{"n":1}`).oneLine() +
			`run.get {"id":"$r"} => {"status":"Failed","attempt":1,"steps":[{"error":{"message":"each: …"}},{"error":{"message":"data: …"}}]}`,
		"so does a condition with a missing field": run(`{"name":"a","function":"hello","when":"data.absent == 1"}`, `{}`) +
			`run.get {"id":"$r"} => {"status":"Failed","steps":[{"error":{"message":"when: there is no data.absent: if it may be missing, …"}}]}`,
		"conditions take a skipped wait for one whose time is over": run(`{"name":"a","wait":{"for":"1h"}},{"name":"b","when":"steps.a.status == 'Completed'","wait":{"for":"1h"}}`, `{}`) +
			`run.skip {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"waiting":{"step":"b"}}`,
		"each over an empty list": run(`{"name":"a","function":"hello","each":"[]"}`, `{}`) + `run.get {"id":"$r"} => {"status":"Completed","result":[]}`,
		"a run keeps the steps with which it started": run(`{"name":"a","wait":{"for":"10s"}},{"name":"b","wait":{"for":"10s"}}`, `{}`) +
			`automation.update {"id":"$a","steps":[{"name":"other","wait":{"for":"1h"}}]}
			automation.delete {"id":"$a"} => in_use
			wait 20s
			run.get {"id":"$r"} => {"status":"Completed","steps":[{"name":"a"},{"name":"b"}]}
			run.retry {"id":"$r","keep_steps":true,"repeat":true} => {"id":"$again"}
			wait 1s
			run.get {"id":"$again"} => {"status":"Failed","error":{"type":"ReplayDiffers"}}`,
		"keep_steps repeats only the calls that failed, in the newest steps": fails +
			run(`{"name":"a","wait":{"for":"500ms"}},{"name":"b","automation":"picky","each":"data.all"}`, `{"all":["1999-01-01T00:00:00Z","never"]}`) +
			`run.get {"id":"$r"} => {"status":"Failed","steps":[{},{"error":{"type":"CallsFailed"},"failures":[{"index":1}]}]}
			automation.update {"id":"$picky","steps":[{"name":"due","wait":{"signal":["go"]}}]}
			run.retry {"id":"$r","keep_steps":true} => {"id":"$again"}
			wait 100ms
			run.list {"called_by":"$again"} => {"records":[{"id":"$c","called_by":{"index":1}}]}
			run.signal {"id":"$c","name":"go"}
			wait 1s
			run.get {"id":"$again"} => {"status":"Completed","result":[null,{"name":"go"}],"steps":[{"name":"a","attempt":0},{"status":"Completed"}]}`,
	})
}

func TestSavingWarnsOfARequiredParameterThatAStepLacks(t *testing.T) {
	tell(t, map[string]story{"": `
		function.create {"name":"mail","code":"def execute(current_user, email, item, text='', **rest): pass"} => {"parameters":[{"name":"email","required":true},{"name":"item"},{"name":"text","required":false}]}
		automation.create {"name":"a","steps":[{"name":"w","wait":{"for":"1s"}},{"name":"m","function":"mail"}]} => {"id":"$a","note":"step 2, \"m\": the function mail needs \"email\", \"item\": add that to the step's data"}
		automation.update {"id":"$a","steps":[{"name":"m","function":"mail","each":"data.all"}]} => {"note":"step 1, \"m\": the function mail needs \"email\": …"}
		automation.update {"id":"$a","steps":[{"name":"m","function":"mail","data":{"email":"{{ data.to }}","item":null}}]} => {"note":null}`})
}

func TestNoUserSlipsCodeIntoTheAutomationOfAnother(t *testing.T) {
	tell(t, map[string]story{
		"a name does not stand in for an id": ask + `bob:function.create {"name":"$ask","code":"pass"}
			automation.create {"name":"a","steps":[{"name":"a","automation":"ask"}]}
			automation.run {"id":"a"} => {"id":"$r"}
			wait 1s
			run.list {"called_by":"$r"} => {"records":[{"automation":{"id":"$ask"},"function":null}]}`,
		"only a superuser edits what an automation runs as somebody else": `
			bob:function.create {"name":"mine","code":"pass"} => {"id":"$f"}
			bob:automation.create {"name":"inner","steps":[{"name":"a","function":"mine"}]} => {"id":"$inner"}
			bob:automation.create {"name":"outer","steps":[{"name":"a","automation":"inner"}]}
			bob:function.update {"id":"$f","code":"1"} => {"version":2}
			trigger.create {"name":"t","cron_schedule":"@yearly","automation":"outer"}
			bob:function.update {"id":"$f","code":"2"} => forbidden
			bob:automation.update {"id":"$inner","description":"x"} => forbidden
			function.delete {"id":"$f"} => in_use
			automation.update {"id":"$inner","steps":[{"name":"a","automation":"outer"}]} => invalid steps.0.automation`,
		"a waiting run protects the steps of the revision in which it began": `
			bob:function.create {"name":"mine","code":"pass"} => {"id":"$f"}
			bob:function.create {"name":"deep","code":"pass"} => {"id":"$deep"}
			bob:automation.create {"name":"inner","steps":[{"name":"a","function":"deep"}]} => {"id":"$inner"}
			automation.create {"name":"outer","steps":[{"name":"w","wait":{"signal":["go"]}},{"name":"a","function":"mine"},{"name":"b","automation":"inner"}]} => {"id":"$outer"}
			automation.run {"id":"outer"} => {"id":"$r"}
			wait 1s
			automation.update {"id":"$outer","steps":[{"name":"w","wait":{"signal":["go"]}}]}
			bob:function.update {"id":"$f","code":"1"} => forbidden
			bob:function.update {"id":"$deep","code":"1"} => forbidden
			bob:automation.update {"id":"$inner","description":"x"} => forbidden
			automation.run {"id":"outer"}
			run.cancel {"id":"$r"}
			wait 1s
			bob:function.update {"id":"$f","code":"1"} => {"version":2}`,
	})
}

// oneLine joins the steps of an automation that are written in several lines.
func (s story) oneLine() story { return story(strings.ReplaceAll(string(s), ",\n\t\t\t{", ",{")) }

func TestAWrongStepIsRefusedWithItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		for fields, want := range map[string]struct{ field, message string }{
			`"when":"true"`:                                   {"function", "function is missing"},
			`"function":"hello","wait":{"for":"1s"}`:          {"function", "one of function, automation and wait"},
			`"function":"hello","when":"data.a +* 1"`:         {"when", `step 2, "b": when: unexpected token Operator("*") (position 9)`},
			`"function":"hello","when":"steps.b.result"`:      {"when", `no step before this one is named "b"`},
			`"function":"hello","when":"steps.a.value"`:       {"when", "result, status and error"},
			`"function":"hello","data":{"x":"{{ item }}"}`:    {"data", "item"},
			`"function":"hello","data":{"x":"{{ run.x }}"}`:   {"data", "run has no x"},
			`"function":"hello","each":"event.all"`:           {"each", "event"},
			`"function":"hello","timeout":"9999d"`:            {"timeout", ""},
			`"function":"hello","retry":{"max_attempts":999}`: {"retry.max_attempts", ""},
			`"function":"other"`:                              {"function", "there is no function"},
			`"wait":{}`:                                       {"wait", "write wait like"},
			`"wait":{"for":"1s","timeout":"1s"}`:              {"wait", "write wait like"},
			`"wait":{"for":"soon"}`:                           {"wait.for", ""},
			`"wait":{"until":"soon"}`:                         {"wait.until", ""},
			`"wait":{"for":3}`:                                {"wait.for", "must be a string"},
			`"wait":{"for":"1s","four":1}`:                    {"wait.four", "there is no field"},
			`"wait":{"for":"{{ days }}d"}`:                    {"wait.for", "unknown name days"},
			`"wait":{"for":"{{ data.n }}","until":"at 9:00"}`: {"wait", "write wait like"},
			`"wait":{"until":"a dya before {{ data.due }}"}`:  {"wait.until", "is not a duration"},
			`"wait":{"until":"1d befor {{ data.due }}"}`:      {"wait.until", "write it like a day before"},
			`"wait":{"until":"{{ data.due }} at 13 pm"}`:      {"wait.until", "is not a time of day"},
			`"wait":{"until":"at 9:00 in Berlin"}`:            {"wait.until", "did you mean Europe/Berlin"},
			`"wait":{"for":"3000w10000d"}`:                    {"wait.for", "at most 73 years"},
			`"wait":{"until":" "}`:                            {"wait.until", "is not a time"},
			`"wait":{"signal":[]}`:                            {"wait.signal", "name 1 to 20"},
			`"wait":{"signal":["s"]},"timeout":"1s"`:          {"wait", "stands within wait"},
		} {
			_, err := c.ask("a", "automation.create", "", `{"name":"x","steps":[{"name":"a","function":"hello"},{"name":"b",`+fields+`}]}`)
			if got := api.AsError(err); got == nil || got.Field != "steps.1."+want.field || !strings.Contains(got.Message, want.message) {
				t.Errorf("%s: got %+v in %q, want %+v", fields, got, api.FieldOf(err), want)
			}
		}
	})
}

// Earlier releases stored conditions without a check.
func TestAnOldAutomationWithAWrongConditionFailsItsStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		steps := []eventlog.Step{{Name: "a", Function: eventlog.Ref{ID: c.createFunction()}, When: "if it rains"}}
		c.fold("a", eventlog.EntityAutomation, "aut_1234567890123456", "aut_1234567890123456", 1, &eventlog.AutomationCreated{Name: "old", Spec: eventlog.AutomationSpec{Steps: steps}})
		c.tellLine(`automation.run {"id":"old","wait":"1s"} => {"status":"Failed","steps":[{"error":{"message":"when: …"}}]}`, nil)
	})
}
