package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// runJournalCode writes one line to a file outside Belfry for each attempt: the run, the attempt and the time of its
// begin. Then it sleeps as many seconds as its data says.
const runJournalCode = `import os, time
import valstorm

def execute(current_user, **kwargs):
    began = time.time()
    line = "%s %s %.6f\n" % (valstorm.run.id, valstorm.run.attempt, began)
    fd = os.open(kwargs["journal"], os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    os.write(fd, line.encode())
    os.close(fd)
    time.sleep(kwargs.get("seconds", 0))
    return {"status": "success"}
`

// everySecond returns the fields of a trigger that fires each second. Its runs write to the journal, and take some
// seconds.
func everySecond(name, journal string, seconds float64) api.TriggerInput {
	data, err := json.Marshal(map[string]any{"journal": journal, "seconds": seconds})
	if err != nil {
		panic(err)
	}
	return api.TriggerInput{Name: &name, CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: "journal"}, Data: data}
}

// judgeTriggers judges the log after all runs have ended, and compares it with the journal.
func judgeTriggers(t testing.TB, p *cluster.Process, journal string) *check.Verdict {
	t.Helper()
	v := cluster.Judge(t, p.Conn())
	v.Violations = nil // reported by Judge
	v.AllDecided(time.Time{})
	v.AllEnded()
	wrote := cluster.Journal(t, journal)
	v.Journal(wrote)
	cluster.Report(t, v)
	claims, lines := 0, 0
	for _, r := range v.Runs {
		claims += len(r.Claims)
	}
	for _, n := range wrote {
		lines += n
	}
	t.Logf("%d triggers: %v; %d runs, %d claims, %d journal lines; %d events in %d commits",
		len(v.Triggers), cluster.Outcomes(v), len(v.Runs), claims, lines, v.Events, v.Commits)
	return v
}

// A node that is killed while triggers fire each second decides each occurrence exactly once. The functions' journal
// agrees with the log.
func TestTriggersKill9(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := setting.Number(t, "TRIGGERS", 10)
	over := time.Duration(setting.Number(t, "TRIGGER_SECONDS", 8)) * time.Second
	kills := setting.Number(t, "TRIGGER_KILLS", 1)
	const missed = 2200 * time.Millisecond
	p := cluster.New(t, "--slots", fmt.Sprint(8+n/3))
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "journal", runJournalCode)
	journal := filepath.Join(t.TempDir(), "journal")
	takes := []float64{1.9, 0.3, 0, 0, 0} // seconds: some runs overlap with the next occurrence, some run when the node is killed
	var ids []string
	for k := range n {
		x, err := c.Triggers().Create(wait.Context(t), everySecond(fmt.Sprint("each second ", k), journal, takes[k%len(takes)]))
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, x.ID)
	}
	begin := time.Now()
	for k := range kills {
		// Kill the node during the longer runs, or just when it decides occurrences.
		at := begin.Add(over * time.Duration(k+1) / time.Duration(kills+1)).Truncate(time.Second).Add(150 * time.Millisecond)
		if k%2 == 1 {
			at = at.Add(-148 * time.Millisecond)
		}
		time.Sleep(time.Until(at)) // real processes, real time
		if k%2 == 0 {
			wait.Until(t, "a long run has begun", func() bool { // it is late if the machine is busy
				runs, err := c.CountRuns(t.Context(), api.RunList{Trigger: ids[0], Status: api.Processing})
				return err == nil && runs.Count > 0
			})
		}
		p.Kill()
		if k%2 == 0 { // the triggers miss occurrences
			time.Sleep(missed)
		}
		p.Start()
		t.Logf("kill %d: ready again after %v", k+1, p.Startup.Round(time.Millisecond))
	}
	time.Sleep(time.Until(begin.Add(over)))
	for _, id := range ids { // a restart takes long on a busy machine
		wait.Until(t, "each trigger has fired twice", func() bool {
			runs, err := c.CountRuns(t.Context(), api.RunList{Trigger: id})
			return err == nil && runs.Count >= 2
		})
	}
	for _, id := range ids {
		if _, err := c.PauseTrigger(wait.Context(t), api.Pause{ID: id, Reason: "the end"}); err != nil {
			t.Fatal(err)
		}
	}
	cluster.WaitRuns(t, p, 0)
	v := judgeTriggers(t, p, journal)
	again := 0
	for _, r := range v.Runs {
		again += max(0, len(r.Claims)-1)
	}
	if counts := cluster.Outcomes(v); again == 0 || counts["overlap"] == 0 || counts["missed"] == 0 {
		t.Errorf("inconclusive: %d attempts were repeated and the outcomes are %v, want some repeated, some overlaps and some missed", again, counts)
	}
	if len(v.Triggers) != n || v.Openings != kills+1 {
		t.Fatalf("the log has %d triggers and %d openings, want %d and %d", len(v.Triggers), v.Openings, n, kills+1)
	}
	for _, id := range ids {
		if x := v.Triggers[id]; x.Fired < 2 || len(x.Skipped) == 0 || x.Pauses != 1 {
			t.Errorf("inconclusive: trigger %s fired %d times, skipped %v and was paused %d times, want at least 2, some and 1",
				id, x.Fired, x.Skipped, x.Pauses)
		}
	}
}

// Each of many triggers that are due at the same moment fires once, and all their runs complete.
func TestManyTriggersAtOneMoment(t *testing.T) {
	setting.Long(t)
	n := setting.Number(t, "MINUTE_TRIGGERS", 300)
	p := cluster.New(t)
	p.Start()
	v, moment := cluster.AtOneMoment(t, p, n)
	v.Violations = nil // reported by Judge
	v.AllDecided(time.Time{})
	v.AllEnded()
	cluster.Report(t, v)
	for id, x := range v.Triggers {
		if x.Fired != 1 || len(x.Skipped) > 0 || x.ByHand != 0 {
			t.Errorf("trigger %s fired %d times and skipped %v, want once and nothing", id, x.Fired, x.Skipped)
		}
	}
	for id, r := range v.Runs {
		if !r.ScheduledFor.Equal(moment) || r.Status != "Completed" || r.Started.Before(moment) {
			t.Errorf("run %s of %v started at %v and is %s, want a completed run of %v that did not start before", id, r.ScheduledFor, r.Started, r.Status, moment)
		}
	}
	after := cluster.Starts(v, moment)
	if len(after) != n {
		t.Fatalf("there are %d runs, want one for each of %d triggers", len(after), n)
	}
	last := after[n-1]
	t.Logf("%d triggers at one moment: the first run started after %v, the median after %v, the last after %v", n, after[0], after[n/2], last)
	if most := setting.Number(t, "MINUTE_LAST_MS", 0); most > 0 && last > time.Duration(most)*time.Millisecond {
		t.Errorf("the last run started after %v, want at most %d ms", last, most)
	}
}
