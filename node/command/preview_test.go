package command_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
)

// An interval does not run at its start, and does not follow the clocks. The note says both, before and after it is stored.
func TestTheNoteOfAnInterval(t *testing.T) {
	const (
		first = "the first run is one interval after the start: on "
		moves = "@every counts real time, so it moves when the clocks change: it runs on "
	)
	caller := by("admin") // in January 2027
	caller.Zones = new(zone.Database).Load
	for _, test := range []struct{ schedule, zone, starts, want string }{
		{"@every 14d", "America/Los_Angeles", "2027-03-01 09:00", first + "15 March 2027 at 10:00 in America/Los_Angeles; " + moves + "15 March 2027 at 10:00, not at 09:00"},
		{"@every 12h", "Europe/Berlin", "2026-12-01 09:00", moves + "28 March 2027 at 10:00, not at 09:00"},
		{"@every 1d", "Europe/Berlin", "2040-12-01 09:00", first + "2 December 2040 at 09:00 in Europe/Berlin; " + moves + "31 March 2041 at 10:00, not at 09:00"},
		{"@every 14d", "", "2027-03-01 09:00", first + "15 March 2027 at 09:00 in UTC"},
		{"@every 1d", "Asia/Kolkata", "2026-12-01 09:00", ""},
		{"@every 7h", "Europe/Berlin", "2026-12-01 09:00", ""},
		{"@every 5m", "Europe/Berlin", "2026-12-01 09:00", ""},
		{"0 9 * * *", "Europe/Berlin", "2027-03-01 09:00", ""},
	} {
		starts, _, _ := caller.Zones.LocalTime("", test.starts, test.zone)
		spec := eventlog.TriggerSpec{CronSchedule: test.schedule, TimeZone: test.zone, StartsAt: starts, Anchor: starts}
		if _, note := command.Describe(&spec, nil, caller.Now, caller.Zones); note != test.want {
			t.Errorf("%s in %q from %s: got the note %q, want %q", test.schedule, test.zone, test.starts, note, test.want)
		}
		preview, err := command.NewPreview(caller, api.Preview{CronSchedule: test.schedule, TimeZone: test.zone, From: test.starts})
		if err != nil {
			t.Fatal(err)
		}
		if note := preview.Answer().Note; note != test.want {
			t.Errorf("%s in %q from %s: the preview has the note %q, want %q", test.schedule, test.zone, test.starts, note, test.want)
		}
	}
}

func TestAPreviewFromADateHasThatWholeDay(t *testing.T) {
	caller := by("admin")
	caller.Zones = new(zone.Database).Load
	for _, test := range []struct{ schedule, from, want string }{
		{"0 0 * * *", "2027-03-01", "2027-02-28T23:00:00.000Z"},
		{"0 0 * * *", "2027-03-01 00:00", "2027-03-01T23:00:00.000Z"},
		{"@every 1h", "2027-03-01", "2027-03-01T00:00:00.000Z"},
	} {
		preview, err := command.NewPreview(caller, api.Preview{CronSchedule: test.schedule, TimeZone: "Europe/Berlin", From: test.from})
		if err != nil {
			t.Fatal(err)
		}
		if first := preview.Answer().Times[0].String(); first != test.want {
			t.Errorf("%s from %s: the first time is %s, want %s", test.schedule, test.from, first, test.want)
		}
	}
}

// Earlier releases and the judge read the stored schedule, so it has no words.
func TestAnIntervalInWordsIsStoredShort(t *testing.T) {
	c, err := command.NewCreate(by("admin"), eventlog.EntityTrigger, []byte(`{"name": "t", "function": "f", "cron_schedule": "@every 1 day and 4 hours"}`), triggerID)
	if err != nil {
		t.Fatal(err)
	}
	events, err := command.Decide(given(functionID, function()).State, c)
	if err != nil || events[0].Data.(*eventlog.TriggerCreated).CronSchedule != "@every 1d4h" {
		t.Errorf("got %+v and the error %v, want @every 1d4h", events, err)
	}
}
