package service

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
)

// restore begins a hold, and has node b lead.
func (c *testCluster) restore(backup time.Time) {
	c.t.Helper()
	c.depose()
	id, body, err := scheduler.Restored("a", time.Now(), eventlog.ClusterRestored{Stream: "01STREAM", Reason: eventlog.RestoredFromBackup, BackupTime: eventlog.TimeOf(backup)})
	if err == nil {
		err = c.log.Append(c.t.Context(), "a", c.leader.cfg.Scheduler.LastSeq(), id, body)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	shortPause()
	c.elect("b")
	shortPause()
}

func TestAHoldExplainsItselfUntilItsResume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		function := c.createFunction()
		c.must("a", "user.create", "", `{"id":"ann"}`)
		backup := time.Now().Add(-time.Hour)
		run := c.must("a", "function.run", "", `{"id":"`+function+`"}`)
		c.restore(backup)
		for verb, id := range map[string]string{"function.run": function, "run.get": run, "run.logs": run} {
			if _, err := c.ask("a", verb, "", `{"id":"`+id+`","wait":"30s"}`); !api.Is(err, api.IllegalTransition) || !strings.Contains(err.Error(), "cluster resume") {
				t.Errorf("%s with wait: %v, want a refusal that names the command", verb, err)
			}
		}
		if !c.setHistory(`{"keep":"90d","dry_run":true}`).Held {
			t.Error("the preview of history.set lacks the hold")
		}
		if status := c.nodes["a"].Status(t.Context()); status.Hold == nil || status.Hold.Runs != 1 || status.LastBackup != eventlog.TimeOf(backup) {
			t.Errorf("the status has the hold %+v and the backup %v, want one overdue run and %v", status.Hold, status.LastBackup, backup)
		}
		if _, _, err := c.nodes["a"].Ask(t.Context(), "cluster.resume", "ann", "", []byte(`{"overdue":"run"}`)); !api.Is(err, api.Forbidden) {
			t.Errorf("a resume of ann: %v, want forbidden", err)
		}
		if _, err := c.ask("a", "cluster.resume", "", `{}`); !api.Is(err, api.Invalid) {
			t.Errorf("a resume without a choice: %v, want invalid", err)
		}
		for range 2 { // the second one is a repetition, and goes to another leader
			if answer, err := c.ask("b", "cluster.resume", "once", `{"overdue":"skip"}`); err != nil || string(answer) != `{"overdue":"skip","runs":1,"triggers":0}` {
				t.Errorf("the resume answers %s, %v", answer, err)
			}
			c.elect("a")
		}
		if answer, err := c.ask("b", "run.get", "", `{"id":"`+run+`","wait":"30s"}`); err != nil || field(t, answer, "status") != "Canceled" {
			t.Errorf("after the skip the run is %s, %v", answer, err)
		}
		if hold := c.nodes["b"].Status(t.Context()).Hold; hold != nil {
			t.Errorf("after the resume the status has the hold %+v", hold)
		}
		c.checkLog()
	})
}

func TestTheStatusTellsTheLastBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.must("a", "user.create", "", `{"id":"ann"}`)
		if _, _, err := c.nodes["b"].Ask(t.Context(), "cluster.record_backup", "ann", "", []byte(`{"seq":1}`)); !api.Is(err, api.Forbidden) {
			t.Errorf("a backup of ann: %v, want forbidden", err)
		}
		if _, err := c.ask("b", "cluster.record_backup", "", `{"seq":99}`); !api.Is(err, api.Invalid) {
			t.Errorf("a backup beyond the log: %v, want invalid", err)
		}
		if at := c.nodes["a"].Status(t.Context()).LastBackup; at != 0 {
			t.Errorf("without a backup the status has one at %v", at)
		}
		now := eventlog.TimeOf(time.Now())
		for range 2 { // a repetition stores nothing
			c.must("b", "cluster.record_backup", "once", `{"seq":1,"bytes":9}`)
			time.Sleep(time.Second)
		}
		if at := c.nodes["b"].Status(t.Context()).LastBackup; at != now {
			t.Errorf("the last backup is at %v, want %v", at, now)
		}
		c.checkLog()
	})
}

func TestAWaitThatIsOverCountsAsOverdue(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "automation.create", "", `{"name":"ask","steps":[{"name":"w","wait":{"signal":["go"],"timeout":"10s"}}]}`)
		ids := storyIDs{"$run": c.must("a", "automation.run", "", `{"id":"ask"}`)}
		shortPause()

		c.restore(time.Now())
		c.tellLine(`cluster.status {} => {"hold":{"runs":0,"waiting":null}}`, ids)

		time.Sleep(15 * time.Second)
		c.tellLine(`cluster.status {} => {"hold":{"runs":1,"waiting":{"count":1,"runs":["$run"]}}}`, ids)
		c.tellLine(`cluster.resume {"overdue":"skip"} => {"runs":1,"waiting":1}`, ids)

		shortPause()
		c.tellLine(`run.get {"id":"$run"} => {"status":"Canceled"}`, ids)
		c.checkLog()
	})
}

func TestASkipEndsTheBackfillsOfTheBackup(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		ids := storyIDs{}
		backfill := func(name string) {
			c.must("a", "trigger.create", "", `{"name":"`+name+`","function":"hello","cron_schedule":"0 9 * * *"}`)
			c.must("a", "trigger.backfill", "", `{"id":"`+name+`","from":"1999-12-29"}`)
			shortPause()
		}

		backfill("old")
		c.restore(time.Now())
		backfill("new")

		c.tellLine(`cluster.status {} => {"hold":{"backfills":{"count":1,"triggers":[{"name":"old"}]}}}`, ids)
		for range 2 {
			c.tellLine(`cluster.resume#once {"overdue":"skip"} => {"backfills":1}`, ids)
			shortPause()
		}

		c.tellLine(`trigger.get {"name":"old"} => {"backfill":{"started":1,"reason":"it may have continued…"}}`, ids)
		c.tellLine(`trigger.get {"name":"new"} => {"backfill":{"started":1,"reason":null}}`, ids)
		c.tellLine(`run.failures {} => {"attention":[{"kind":"backfill_ended","reason":"restored","count":2,"remedy":"belfry trigger ledger …"}]}`, ids)
		c.checkLog()
	})
}
