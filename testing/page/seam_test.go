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
}
