package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// withBank runs a test on Saturday, 1 January 2000, with the calendar "bank" and the trigger "report". The report is due on the
// last day of each month, or on the next bank day.
func withBank(t *testing.T, test func(*testing.T, *testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "calendar.create", "", `{"name":"bank","closed":["Sunday","SAT","sat"],"dates":["1999-12-31","1999-05-31","2000-01-03","1999-12-31"]}`)
		c.must("a", "trigger.create", "", `{"name":"report","function":"hello","cron_schedule":"0 18 L * *","time_zone":"Europe/Berlin","calendar":"bank","on_closed":"next","priority":3,"start_within":"1h"}`)
		test(t, c)
		c.checkLog()
	})
}

func TestCalendarsAndBackfillsAnswer(t *testing.T) {
	const hourly = `{"name":"x","function":"hello","cron_schedule":"@hourly",`
	withBank(t, func(t *testing.T, c *testCluster) {
		for _, test := range []struct{ verb, body, want string }{
			{"calendar.get", `{"name":"bank"}`, `"closed":["sat","sun"],"dates":["1999-05-31","1999-12-31","2000-01-03"]`},
			{"calendar.get", `{"name":"bank"}`, `has no dates after 2000-01-03`},
			{"calendar.create", `{"name":"x","closed":["so"]}`, `"so" is not a weekday`},
			{"calendar.create", `{"name":"x","dates":["2000-02-30"]}`, `"2000-02-30" is not a date`},
			{"calendar.create", `{"name":"x","dates":["0226-12-25"]}`, `"0226-12-25" is before 1970`},
			{"calendar.update", `{"id":"bank","closed":["mon","tue","wed","thu","fri","sat","sun"]}`, "all weekdays are closed"},
			{"calendar.update", `{"id":"bank","dates":["2000-12-25"]}`, `runs at 2000-01-04T17:00:00.000Z for 1999-12-31, and would lose that run`},
			{"calendar.delete", `{"id":"bank"}`, `the schedule "report"`},

			{"cluster.status", `{}`, `has no dates after 2000-01-03`},
			{"trigger.get", `{"name":"report"}`, `"next_run":"2000-01-04T17:00:00`},
			{"trigger.get", `{"name":"report"}`, `or on the next open day of the calendar`},
			{"trigger.get", `{"name":"report"}`, `has no dates after 2000-01-03`},
			{"trigger.update", `{"id":"report","catch_up":"all"}`, "change one of them"},
			{"trigger.update", `{"id":"report","cron_schedule":"@every 1h"}`, "no times of day to move"},
			{"trigger.update", `{"id":"report","priority":1000000000000}`, "out of range"},
			{"calendar.create", `{"name":"open"}`, `"name":"open"`},
			{"trigger.update", `{"id":"report","calendar":"open"}`, "would lose that run: change calendar after"},
			{"trigger.update", `{"id":"report","calendar":""}`, "would lose that run: change calendar after"},
			{"trigger.update", `{"id":"report","on_closed":"skip"}`, "would lose that run: change on_closed after"},
			{"trigger.create", hourly + `"on_closed":"next"}`, "calendar is missing"},
			{"trigger.create", hourly + `"calendar":"shop"}`, `there is no calendar "shop"`},
			{"trigger.create", hourly + `"calendar":"bank","on_closed":"before"}`, "not a valid value"},

			{"trigger.preview", `{"id":"report","from":"2000-04-01T00:00:00","count":1}`, `["2000-05-01T16:00:00`},
			{"trigger.preview", `{"id":"report","from":"2000-04-01T00:00:00","count":1,"on_closed":"skip"}`, `["2000-05-31T16:00:00`},
			{"trigger.preview", `{"id":"report","from":"2000-04-01T00:00:00","count":1,"calendar":""}`, `["2000-04-30T16:00:00`},
			{"trigger.preview", `{"cron_schedule":"@daily","time_zone":"Asia/Tokyo","calendar":"bank","count":1}`, `["2000-01-03T15:00:00`},
			{"trigger.preview", `{"cron_schedule":"0 9 * * sat","calendar":"bank"}`, "it never runs"},

			{"trigger.create", hourly + `"calendar":"bank"}`, `"on_closed":"skip"`},
			{"run.timeline", `{"trigger":"x","since":"2000-01-01T00:00:00Z","until":"2000-01-05T12:00:00Z"}`, `"due":36,`},
			{"trigger.backfill", `{"id":"x","from":"1999-12-24","to":"1999-12-27","dry_run":true}`, `"count":48,`},
			{"trigger.backfill", `{"id":"x","from":"1980-01-01"}`, "at most 100000"},
			{"trigger.backfill", `{"id":"x","from":"1999-12-25","to":"1999-12-26"}`, "no past due time"},
			{"trigger.backfill", `{"id":"x","from":"1999-12-25","to":"1999-12-01"}`, "to is before from"},
			{"trigger.backfill", `{"id":"report","from":"1999-02-01","to":"1999-07-31","dry_run":true}`, `"count":6,"first":"1999-03-01T17:00:00.000Z","last":"1999-08-02T16`},
			{"trigger.create", `{"name":"chile","function":"hello","cron_schedule":"0 * * * *","time_zone":"America/Santiago"}`, `"name":"chile"`},
			{"trigger.backfill", `{"id":"chile","from":"1999-04-03","to":"1999-04-03","dry_run":true}`, `"count":25,`},
			{"trigger.backfill", `{"id":"x"}`, "from is missing"},
			{"trigger.update", `{"id":"x","calendar":null}`, `"next_run":"2000-01-01T01:00:00`},

			{"trigger.pause", `{"id":"report","until":"1999-01-01"}`, "has passed"},
			{"trigger.pause", `{"id":"report","until":"2000-02-01"}`, `"paused_until":"2000-01-31T23:00:00`},
			{"trigger.backfill", `{"id":"report","from":"1999-01-01"}`, "resume it first"},
			{"trigger.resume", `{"id":"report","until":"2000-02-01"}`, "leave it out"},
		} {
			answer, err := c.ask("a", test.verb, "", test.body)
			if got := fmt.Sprint(string(answer), err); !strings.Contains(got, test.want) {
				t.Errorf("%s %s answers %s, want %s", test.verb, test.body, got, test.want)
			}
		}
	})
}

func TestAMonthlyReportIsBackfilledOnBankDays(t *testing.T) {
	withBank(t, func(t *testing.T, c *testCluster) {
		const request = `{"id":"report","from":"1999-01-01","to":"1999-12-31"}`
		for range 2 { // the second one repeats the request
			if answer, err := c.ask("a", "trigger.backfill", "once", request); err != nil || !strings.Contains(string(answer), `"count":11,`) {
				t.Fatalf("the answer is %s, %v; want 11 runs, as that of December is still to come", answer, err)
			}
		}
		if _, err := c.ask("a", "trigger.backfill", "", request); err == nil {
			t.Error("a second backfill starts beside the first")
		}
		for range 11 {
			shortPause()
			c.must("a", "run.cancel_many", "", `{"trigger":"report"}`)
		}
		if answer, _ := c.ask("a", "trigger.get", "", `{"name":"report"}`); strings.Contains(string(answer), "last_run") {
			t.Errorf("the trigger is %s, want no run of the backfill as its last one", answer)
		}
		c.must("a", "trigger.run", "", `{"id":"report"}`)
		var got []string
		c.eachCommit(func(m eventlog.Message) {
			events, _ := eventlog.Decode(m.Body)
			for _, e := range events {
				if d, ok := e.Data.(*eventlog.TriggerFired); ok {
					if got = append(got, d.ScheduledFor.Std().Format("Jan2")); d.MovedFrom != 0 {
						got = append(got, d.MovedFrom.Std().Format("(Jan2)"))
					}
					if d.Priority != 3 || (d.StartWithin == 0) != (d.Backfill != nil) {
						t.Errorf("%+v: want priority 3, and start_within outside of the backfill", d)
					}
				}
			}
		})
		want := "Feb1 (Jan31) Mar1 (Feb28) Mar31 Apr30 Jun1 (May31) Jun30 Aug2 (Jul31) Aug31 Sep30 Nov1 (Oct31) Nov30 Jan1"
		if strings.Join(got, " ") != want {
			t.Errorf("the runs are for %v, want %s", got, want)
		}
		if answer, _ := c.ask("a", "trigger.get", "", `{"name":"report"}`); !strings.Contains(string(answer), `"started":11,"ended":11,"failed":0,"canceled":11`) {
			t.Errorf("the trigger is %s, want 11 ended runs", answer)
		}
	})
}

func TestClosingADayDoesNotRepeatItsRun(t *testing.T) {
	setting.Long(t)
	withBank(t, func(t *testing.T, c *testCluster) {
		c.must("a", "calendar.create", "", `{"name":"shop"}`)
		c.must("a", "trigger.create", "", `{"name":"twice","function":"hello","cron_schedule":"10,20 0 1 * *","overlap":"allow","calendar":"shop","on_closed":"next"}`)
		time.Sleep(15 * time.Minute)
		c.must("a", "calendar.update", "", `{"id":"shop","dates":["2000-01-01"]}`)
		time.Sleep(25 * time.Hour)
		var got []string
		c.eachCommit(func(m eventlog.Message) {
			events, _ := eventlog.Decode(m.Body)
			for _, e := range events {
				switch d := e.Data.(type) {
				case *eventlog.TriggerFired:
					got = append(got, d.ScheduledFor.Std().Format("Jan2 15:04"))
				case *eventlog.TriggerSkipped:
					got = append(got, string(d.Reason))
				}
			}
		})
		if want := "Jan1 00:10, repeated, Jan2 00:20"; strings.Join(got, ", ") != want {
			t.Errorf("the outcomes are %q, want %s", got, want)
		}
	})
}

// The judge counts the occurrences of each backfill with its own evaluator. The clocks change on these weekends.
func TestTheJudgeAgreesOnClosedDays(t *testing.T) {
	withBank(t, func(t *testing.T, c *testCluster) {
		for _, zone := range []string{"UTC", "Europe/Berlin", "America/Sao_Paulo", "Asia/Tehran"} {
			for _, cron := range []string{"30 2 * * sun,tue", "0 0,23 * * *", "@hourly", "@monthly", "15 */6 28-31 * fri"} {
				for _, onClosed := range []string{"skip", "next", "previous"} {
					id := c.must("a", "trigger.create", "", fmt.Sprintf(`{"name":"t","function":"hello","cron_schedule":%q,"time_zone":%q,"calendar":"bank","on_closed":%q}`, cron, zone, onClosed))
					if _, err := c.ask("a", "trigger.backfill", "", fmt.Sprintf(`{"id":%q,"from":"1999-09-15"}`, id)); err != nil {
						t.Errorf("%s in %s: %v", cron, zone, err)
					}
				}
			}
		}
	})
}

// Else an editor could run code as another user.
func TestOnlyWhoActsForItsUserBackfillsATriggerOrEndsItsPause(t *testing.T) {
	withBank(t, func(t *testing.T, c *testCluster) {
		c.must("a", "user.create", "", `{"id":"ada"}`)
		for _, test := range []struct {
			verb, body string
			allowed    bool
		}{
			{"trigger.backfill", `{"id":"report","from":"1999-01-01"}`, false},
			{"trigger.backfill", `{"id":"report","cancel":true}`, true},
			{"trigger.pause", `{"id":"report"}`, true},
			{"trigger.pause", `{"id":"report","until":"2000-01-02"}`, false},
		} {
			if _, _, err := c.nodes["a"].Ask(t.Context(), test.verb, "ada", "", []byte(test.body)); (err == nil) != test.allowed || err != nil && !api.Is(err, api.Forbidden) {
				t.Errorf("%s %s: %v, want allowed: %t", test.verb, test.body, err, test.allowed)
			}
		}
		if _, _, err := c.nodes["a"].Ask(t.Context(), "trigger.pause", "ada", "", []byte(`{"id":"report","until":"2000-01-02"}`)); api.FieldOf(err) != "until" {
			t.Errorf("the error is %v, want that it names until", err)
		}
	})
}

func TestABackfillLeavesWaitingOccurrencesToTheSchedule(t *testing.T) {
	withBank(t, func(t *testing.T, c *testCluster) {
		c.must("a", "trigger.create", "", `{"name":"slow","function":"hello","cron_schedule":"* * * * * *","catch_up":"all"}`)
		time.Sleep(5 * time.Second)
		if _, err := c.ask("a", "trigger.backfill", "", `{"id":"slow","from":"2000-01-01T00:00:03"}`); !strings.Contains(fmt.Sprint(err), "the schedule itself") {
			t.Errorf("the error is %v, want that the schedule runs them", err)
		}
	})
}
