package cluster_test

import (
	"fmt"
	"testing"
	"time"
)

func TestApplyGivesADayNoSecondRun(t *testing.T) {
	r := shop(t)
	now := time.Now().UTC()
	zone := fmt.Sprintf("Etc/GMT%+d", now.Hour()-12) // it is noon there
	release := func(hour int) {
		r.manifest(fmt.Sprintf("trigger = [{name = 'pay', function = 'bill', cron_schedule = '0 %d * * *', time_zone = '%s'}]", hour, zone))
	}

	release(9)
	r.run(0, "apply .")
	r.run(0, "trigger backfill pay --from 6h --wait")

	next := now.Add(29 * time.Hour).Format(time.DateOnly) // 17:00 tomorrow
	release(17)
	r.run(0, "apply . --dry-run", "effect: its last run was due at", "the next is due at "+next, "gets no second one")
	r.run(0, "apply .")
	r.run(0, "trigger update pay --ends-at 2999-01-01T00:00:00Z", "last run before the change", "first after it: "+next)
}
