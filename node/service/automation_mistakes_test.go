package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestAConditionThatCanNeverBeRightIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.tellLine(`automation.create {"name":"x","steps":[{"name":"a","function":"hello"}]}`, nil)
		for when, want := range map[string]string{ // "" for a condition that is accepted
			`steps.lead != 'declined'`:                                "write steps.lead.result",
			`data.n > 1 and 'approved' == steps.lead`:                 "write steps.lead.result",
			`any(data.all, # == 'x' or steps.lead == 'x')`:            "write steps.lead.result",
			`steps.mail in ['Failed']`:                                "write steps.mail.status",
			`steps['cool off'] == 'x'`:                                `write steps["cool off"].result`,
			`steps.lead.result == 'aproved'`:                          `does not wait for "aproved": write approved or declined`,
			`steps.lead.result?.name != 'Declined'`:                   "write approved or declined",
			`steps.lead.result not in ['approved', nil, 'no']`:        `does not wait for "no"`,
			`steps['cool off'].result == 'approved'`:                  "waits for a time",
			`not (steps.lead.status == 'completed')`:                  "write Completed, Failed or Skipped",
			`steps.mail.error != 'Timeout'`:                           "write steps.mail.error?.type",
			`steps.lead.result in ['approved', nil]`:                  "",
			`steps.lead.result.name != 'declined'`:                    "",
			`steps.lead.result.data.name == 'x'`:                      "",
			`lower(steps.lead.status) == 'completed'`:                 "",
			`steps.lead.status not in ['Failed', 'Skipped']`:          "",
			`steps.mail.result == 'x' or data.lead == 'x'`:            "",
			`'result' in steps.lead or steps.lead.result == data.who`: "",
			`steps.mail.error?.type == 'Timeout' or steps == 'x'`:     "",
		} {
			steps := `"steps":[{"name":"lead","wait":{"signal":["approved","declined"]}},{"name":"cool off","wait":{"for":"1h"}},
				{"name":"mail","function":"hello"},{"name":"pay","function":"hello","when":"` + when + `"}]}`
			for verb, record := range map[string]string{"automation.create": `{"name":"` + when + `",`, "automation.update": `{"id":"x",`} {
				_, err := c.ask("a", verb, "", record+steps)
				if (err == nil) != (want == "") || err != nil && (api.FieldOf(err) != "steps.3.when" || !strings.Contains(err.Error(), want)) {
					t.Errorf("%s with %s: got %v, want %q", verb, when, err, want)
				}
			}
		}
	})
}

func TestAnApprovalWhoseAnswerNoStepReadsIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.tellLine(`automation.create {"name":"x","steps":[{"name":"a","function":"hello"}]}`, nil)

		const approval = `{"name":"lead","wait":{"signal":["approved","declined"],"by":["ada"]}}`
		const pay = `,{"name":"pay","function":"hello"`
		for n, of := range []struct {
			steps   string
			refused bool
		}{
			{approval + pay + `}`, true},
			{approval + pay + `,"when":"data.amount > 5"}`, true},
			{approval + pay + `,"when":"not steps.lead.timed_out and steps.lead.status == 'Completed'"}`, true},
			{approval + pay + `,"data":{"note":"{{ steps.lead.result?.data?.note }}","text":"steps.lead.result"}}`, true},
			{approval + `,{"name":"boss","wait":{"signal":["yes","no"],"by":["bob"]}}` + pay + `,"when":"steps.boss.result == 'yes'"}`, true},
			{approval, false},
			{approval + pay + `,"when":"steps.lead.result == 'approved'"}`, false},
			{approval + pay + `,"when":"steps['lead'].result?.name in ['approved']"}`, false},
			{approval + pay + `,"when":"steps[data.step].result == 'approved'"}`, false},
			{approval + pay + `,"data":{"answer":"{{ steps.lead.result }}"}}`, false},
			{approval + pay + `,"data":{"all":["{{ steps.lead }}"]}}`, false},
			{approval + pay + `,"each":"steps.lead.result == 'approved' ? data.all : []"}`, false},
			{approval + `,{"name":"log","function":"hello"}` + pay + `,"when":"steps.lead.result != nil"}`, false},
			{`{"name":"lead","wait":{"signal":["approved"],"by":["ada"]}}` + pay + `}`, false},
			{`{"name":"lead","wait":{"signal":["paid","settled"]}}` + pay + `}`, false},
		} {
			for verb, record := range map[string]string{"automation.create": fmt.Sprintf(`{"name":"a%d",`, n), "automation.update": `{"id":"x",`} {
				_, err := c.ask("a", verb, "", record+`"steps":[`+of.steps+`]}`)
				if (err != nil) != of.refused || err != nil && (api.FieldOf(err) != "steps.1.when" || !strings.HasSuffix(err.Error(), `steps.lead.result == "approved"`)) {
					t.Errorf("%s with %s: got %v, want a refusal: %t", verb, of.steps, err, of.refused)
				}
			}
		}
	})
}

func TestAStoredApprovalWhoseAnswerNoStepReadsGoesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		approval := &eventlog.StepWait{Signal: []string{"yes", "no"}, By: []string{"ada"}, Timeout: 1}
		steps := []eventlog.Step{{Name: "a", Wait: approval}, {Name: "b", Wait: &eventlog.StepWait{For: 1}}}
		c.fold("a", eventlog.EntityAutomation, "aut_1234567890123456", "aut_1234567890123456", 1, &eventlog.AutomationCreated{Name: "old", Spec: eventlog.AutomationSpec{Steps: steps}})
		c.tellLine(`automation.update {"id":"old","name":"renamed"} => {"name":"renamed"}`, nil)
		c.tellLine(`automation.run {"id":"renamed","wait":"1s"} => {"status":"Completed","steps":[{},{"status":"Completed"}]}`, nil)
	})
}

func TestAStoredConditionThatIsNeverRightGoesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		wait := &eventlog.StepWait{For: 1}
		steps := []eventlog.Step{{Name: "a", Wait: wait, When: "false"}, {Name: "b", Wait: wait, When: "steps.a.status == 'skipped'"}}
		c.fold("a", eventlog.EntityAutomation, "aut_1234567890123456", "aut_1234567890123456", 1, &eventlog.AutomationCreated{Name: "old", Spec: eventlog.AutomationSpec{Steps: steps}})
		c.tellLine(`automation.update {"id":"old","name":"renamed"} => {"name":"renamed"}`, nil)
		c.tellLine(`automation.run {"id":"renamed","wait":"1s"} => {"status":"Completed","steps":[{},{"status":"Skipped"}]}`, nil)
	})
}
