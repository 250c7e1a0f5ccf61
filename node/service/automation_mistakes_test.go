package service

import (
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
