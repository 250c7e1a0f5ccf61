package command_test

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// database has one zone, Test/City. Its clocks have these offsets in hours, each for half a year from March 2025 on.
// The last offset stays.
func database(t *testing.T, offsets ...int) command.Zones {
	t.Helper()
	var moments, kinds, types []byte
	for n, hours := range offsets {
		moments = binary.BigEndian.AppendUint32(moments, uint32(time.Date(2025, time.Month(3+6*n), 9, 10, 0, 0, 0, time.UTC).Unix()))
		kinds = append(kinds, byte(n))
		types = append(binary.BigEndian.AppendUint32(types, uint32(int32(hours*3600))), 0, 0)
	}
	header := append([]byte("TZif"), make([]byte, 16+3*4)...) // of a file as RFC 8536 describes it
	for _, count := range []int{len(offsets), len(offsets), 4} {
		header = binary.BigEndian.AppendUint32(header, uint32(count))
	}
	zone, err := time.LoadLocationFromTZData("Test/City", slices.Concat(header, moments, kinds, types, []byte("LMT\x00")))
	if err != nil {
		t.Fatal(err)
	}
	return func(string) *time.Location { return zone }
}

// A node gets another zone database while a trigger waits. Each time of the day still runs once.
func TestTimesOfOneDayUnderAnotherDatabase(t *testing.T) {
	winter, summer := database(t, -7, -8, -7, -8), database(t, -7, -8, -7) // as Vancouver before and after its last change
	for _, test := range []struct {
		what, schedule string
		zones          command.Zones
		want           string // day and time in UTC; the other database has named the first
	}{
		{"the clocks show more", "0 18,20 * * *", summer, "20T02:00 20T03:00 21T01:00"},
		{"the clocks show more, at the last time of the day", "0 18,20 * * *", summer, "20T04:00 21T01:00 21T03:00"},
		{"the clocks show less", "0 18,20 * * *", winter, "20T01:00 20T04:00 21T02:00"},
		{"the clocks show less, at the last time of the day", "0 18,20 * * *", winter, "20T03:00 21T02:00 21T04:00"},
		{"the clocks show less, and two times come again", "0,30 18 * * *", winter, "20T01:30 21T02:00 21T02:30"},
		{"the clocks show more than they ever did", "0 18,20 * * *", database(t, -7), "20T02:00 20T03:00 21T01:00"},
		{"the clocks show less than they ever did", "0 18,20 * * *", database(t, -8), "20T01:00 20T04:00 21T02:00"},
	} {
		first, _ := time.Parse("2006-01-02T15:04", "2027-01-"+strings.Fields(test.want)[0])
		s := given(functionID, function(), triggerID, hourly(func(c *eventlog.TriggerCreated) {
			c.CronSchedule, c.TimeZone, c.NextRun, c.Overlap = test.schedule, "Test/City", eventlog.TimeOf(first), eventlog.OverlapAllow
		}))
		var got []string
		for range strings.Fields(test.want) {
			c := fire(s.Trigger(triggerID).NextRun)
			c.Zones = test.zones
			events, err := command.Decide(s.State, c)
			if err != nil || len(events) != 1 {
				t.Fatalf("%s: got %d events and the error %v, want one run", test.what, len(events), err)
			}
			fired := events[0].Data.(*eventlog.TriggerFired)
			got = append(got, fired.ScheduledFor.Std().Format("02T15:04"))
			s.add(triggerID, &eventlog.TriggerSkipped{Span: eventlog.Span{From: c.Now, To: c.Now, Count: 1}, NextRun: fired.NextRun})
		}
		if !slices.Equal(got, strings.Fields(test.want)) {
			t.Errorf("%s: it runs at %s, want %s", test.what, got, test.want)
		}
	}
}
