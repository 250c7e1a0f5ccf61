package project

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const chicago = "America/Chicago"

// inDjango returns a schedule of a project whose TIME_ZONE is that of Chicago.
func inDjango(schedule, field, value string) *pair {
	e := &entry{entity: eventlog.EntityTrigger, name: "report", fields: api.Fields{"cron_schedule": api.JSON(schedule)}}
	if field != "" {
		e.fields[field] = api.JSON(value)
	}

	p := new(Project)
	p.addOfApp(e)
	p.inheritZone(chicago)
	return &pair{entry: e, wanted: e.fields}
}

// appliedIn returns a schedule that an apply has stored without naming a zone.
func appliedIn(zoneName string) *record {
	return &record{
		entity: eventlog.EntityTrigger, fields: api.Fields{zoneKey: api.JSON(zoneName)},
		Applied: &api.Applied{Sent: map[string]string{}},
	}
}

func TestAScheduleWithoutAZoneTakesDjangos(t *testing.T) {
	for _, c := range []struct{ schedule, field, value, want string }{
		{"0 7 * * *", "", "", chicago},
		{"0 7 * * *", zoneKey, "UTC", "UTC"},
		{"CRON_TZ=Europe/Berlin 0 7 * * *", "", "", ""},
		{"@every 5m", "", "", ""},
		{"@every 1d", "starts_at", "2099-01-05 09:00", chicago},
		{"@every 1d", "starts_at", "2099-01-05 09:00Z", ""},
	} {
		if got := textOf(inDjango(c.schedule, c.field, c.value).wanted[zoneKey]); got != c.want {
			t.Errorf("%+v: time_zone is %q", c, got)
		}
	}
}

func TestDjangosZoneMovesNoStoredScheduleUnasked(t *testing.T) {
	namedBefore := appliedIn("UTC")
	namedBefore.Applied.Sent[zoneKey] = hashOf("UTC")

	for name, c := range map[string]struct {
		schedule  string
		stored    *record
		isRefused bool
	}{
		"a new schedule":          {"0 7 * * *", nil, false},
		"a time of day":           {"0 7 * * *", appliedIn("UTC"), true},
		"a weekday":               {"*/5 * * * MON", appliedIn("UTC"), true},
		"every five minutes":      {"*/5 * * * *", appliedIn("UTC"), false},
		"every hour":              {"@hourly", appliedIn("UTC"), false},
		"already in that zone":    {"0 7 * * *", appliedIn(chicago), false},
		"the file drops its zone": {"0 7 * * *", namedBefore, false},
	} {
		x := inDjango(c.schedule, "", "")
		x.record = c.stored
		m := new(pairing)

		m.checkInheritedZone(x)

		isRefused := len(m.faults) > 0 && strings.Contains(m.faults.Error(), `"time_zone": "America/Chicago"`)
		if isRefused != c.isRefused {
			t.Errorf("%s: the faults are %v", name, m.faults)
		}
	}
}

func TestAZoneThatWasChosenByHandStaysUnderDjango(t *testing.T) {
	x := inDjango("0 7 * * *", "", "")
	x.record = appliedIn("Asia/Tokyo")
	x.record.ChangedByHand = []string{zoneKey}
	m := new(pairing)

	m.checkInheritedZone(x)
	change := x.compare("shop", false)

	if len(m.faults) > 0 || change.request[zoneKey] != nil {
		t.Errorf("the faults are %v, and the request has the zone %s", m.faults, change.request[zoneKey])
	}
}
