package check_test

import (
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
)

// A node gets another database of time zones while a trigger waits for 18:00. The run at 20:00 must still follow.
func TestAnotherDatabaseWithinADay(t *testing.T) {
	const schedule = "0 18,20 * * *"
	winter, summer := zoneOf(t, berlin), stopped(t, berlin, "2026-07-01")
	for _, zones := range [][2]*time.Location{{winter, summer}, {summer, winter}} {
		before, after := occurrences(t, schedule, zones[0], "2026-12-01", 4), occurrences(t, schedule, zones[1], "2026-12-01", 4)
		for want, all := range map[string][]time.Time{"": slices.Concat(before[:3], after[3:]), "C4": slices.Concat(before[:3], after[4:])} {
			v := check.New()
			v.OtherZones, v.LoadZone = true, func(string) (*time.Location, error) { return zones[1], nil }
			judge(v, zoned(schedule, berlin, all, 0), all[len(all)-2])
			wantViolation(t, v, want)
		}
	}
}
