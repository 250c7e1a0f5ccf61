package effects_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestCallsAndRerunsInheritTheContextOfABackfill(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("report", `note(f"{valstorm.run.first_scheduled_for.date()} {valstorm.run.time_zone}")`)
	n.function("outer", `valstorm.call("report")`)
	n.do("automation.create", fields{"name": "a", "steps": []fields{{"name": "s", "function": "outer"}}})
	n.do("trigger.create", fields{"name": "t", "automation": "a", "cron_schedule": "0 3 1-2 6 *", "time_zone": "Europe/Berlin", "priority": 7})

	n.do("trigger.backfill", fields{"id": "t", "from": "2025-06-01", "to": "2025-06-02"})
	wait.Until(t, "both days have a report", func() bool { return len(n.notes()) == 2 })

	for _, filter := range []fields{{"function": "report"}, {"trigger": "t"}} {
		newest := n.awaitEnd(ask[api.Page[api.Run]](n, "run.list", filter).Records[0].ID)
		n.awaitEnd(ask[api.Run](n, "run.retry", fields{"id": newest.ID, "repeat": true}).ID)
	}

	const first, second = "2025-06-01 Europe/Berlin", "2025-06-02 Europe/Berlin"
	if got, want := n.notes(), []string{first, second, second, second}; !slices.Equal(got, want) {
		t.Errorf("the reports are for %q, want %q", got, want)
	}
	for _, run := range ask[api.Page[fields]](n, "run.list", fields{}).Records {
		if got := ask[fields](n, "run.get", fields{"id": run["id"]})["priority"]; got != 7.0 {
			t.Errorf("the run of %s has the priority %v, want 7", run["name"], got)
		}
	}
}

func TestCodeOfAViewerSchedulesItems(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.do("user.create", fields{"id": "ann"})
	n.do("user.set_role", fields{"id": "ann", "role": "viewer"})
	n.function("mail", `note(current_user.id)`)
	n.function("plan", `return valstorm.schedule("mail", after=0).id`)

	plan := n.awaitEnd(n.item("plan", nil, fields{"running_user": "ann"}))
	if plan.Status != api.Completed {
		t.Fatalf("the run is %s: %+v", plan.Status, plan.Error)
	}

	n.awaitEnd(eventlog.RunOfItem(strings.Trim(string(plan.Result), `"`)))
	if got := n.notes(); !slices.Equal(got, []string{"ann"}) {
		t.Errorf("the item ran as %q, want ann", got)
	}

	_, err := n.process.Client("ann").Ask(wait.Context(t), "item", "create", fields{"name": "i", "function": "mail", "after": "0s"})
	if !api.Is(err, api.Forbidden) {
		t.Errorf("item.create as a viewer: %v, want forbidden", err)
	}
}

func TestCodeGivesAnItemItsTimeZone(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("mail", `note(valstorm.run.time_zone)`)
	n.function("plan", `for at, zone in ("2020-01-01T09:00Z", "Mars"), ("2020-01-01T09:00-06:00", valstorm.run.time_zone):
    try:
        valstorm.schedule("mail", at=at, time_zone=zone)
    except Exception as error:
        note(type(error).__name__)`)

	n.awaitEnd(n.item("plan", nil, fields{"time_zone": "America/Chicago"}))
	wait.Until(t, "each call has an outcome", func() bool { return len(n.notes()) == 2 })

	if got, want := n.notes(), []string{"ScheduleRefused", "America/Chicago"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
