package cluster_test

import (
	"fmt"
	"testing"
	"time"
)

func TestApplyAndUpdateWarnOfADayWithTwoRuns(t *testing.T) {
	r := shop(t)
	zone := fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12) // it is noon there
	release := func(hour int) {
		r.manifest(fmt.Sprintf("trigger = [{name = 'pay', function = 'bill', cron_schedule = '0 %d * * *', time_zone = '%s'}]", hour, zone))
	}

	release(9)
	r.run(0, "apply .")
	r.run(0, "trigger backfill pay --from 6h --wait")

	release(17)
	r.run(0, "apply . --dry-run", "effect: its last run was due at", "effect: the schedule runs twice on")
	r.run(0, "apply .")
	r.run(0, "trigger update pay --ends-at 2999-01-01T00:00:00Z", "last run before the change", "warning: the schedule runs twice on")
}
