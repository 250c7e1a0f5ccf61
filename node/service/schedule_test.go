package service

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
)

// Nodes and the judge of the log read every accepted schedule in the same way. Otherwise audit.verify would report a
// good log as broken.
func TestTheJudgeAgreesWithEveryAcceptedSchedule(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		accepted := 0
		for _, cron := range []string{
			"@every 2930d", "@every 3660d", "@every 1w3d12h", "@every 1.5d", "@every 0.5w", "@every 1d1s", "@every\t90s", "@YEARLY", "  0\t0 * * mon-FRI ",
			"0 0 29 2 */7", "0 0 */28 2 1", "0 0 1 1 7", "*/9223372036854775807 * * * *", "0 0 31 * *", "59 59 23 31 12 *", "0 0 * * 7/3",
		} {
			for _, bounds := range []string{
				``, `,"starts_at":"2000-02-29T00:00:00Z"`, `,"starts_at":"9999-12-31T23:59:59.999Z"`, `,"starts_at":"9990-01-01T00:00"`,
				`,"ends_at":"2000-01-01T00:00:00Z"`, `,"ends_at":"1971-01-01T00:00:00Z"`, `,"starts_at":"1971-01-01T00:00:00Z"`,
				`,"starts_at":"1971-01-01T00:00:00Z","catch_up_window":"7d"`, `,"starts_at":"2008-01-20T00:00:00Z","ends_at":"2008-01-21T00:00:00Z"`,
			} {
				if _, err := c.ask("a", "trigger.create", "", fmt.Sprintf(`{"name":"t","function":"hello","cron_schedule":%q%s}`, cron, bounds)); err == nil {
					accepted++
				}
			}
		}
		if accepted < 100 {
			t.Errorf("%d triggers were accepted, want at least 100", accepted)
		}
		time.Sleep(26 * time.Hour)
		c.checkLog()
	})
}
