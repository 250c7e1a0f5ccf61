package page_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

func TestFormsWarnOfChangesThatAffectPlannedWork(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	atNoon := fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12)
	createTriggers(t, c, []api.TriggerInput{{Name: new("Payroll"), CronSchedule: new("0 20 * * *"), TimeZone: &atNoon}})

	u := visit(t, p, "/schedules/"+must(c.Triggers().Get(patient(t), "Payroll"))(t).ID+"?edit=1")
	u.fill("When, as cron", "0 3 * * *")
	u.sees("First run after it", "The schedule does not run on")
	u.screenshot("seam")

	createRule(t, c, `{"name": "Follow up", "subject": "lead", "key": "old", "cancel_on": [{"subject": "won"}], "after": "1d", "function": "greets"}`)
	must(c.Ask(patient(t), "message", "send", map[string]string{"subject": "lead"}))(t)
	u.click("Rules")
	u.click("Follow up")
	u.click("Change")
	u.fill("Key", "new")
	u.click("Save")
	u.sees("“Unless this comes first” no longer finds the items")
	u.screenshot("key")
	u.click("Change the key")
	u.hears("Saved")
}
