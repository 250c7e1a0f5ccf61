package cluster_test

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check/crontab"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// reportCode returns the code of the guide's function. It also returns this version number.
func reportCode(version int) *string {
	return new(fmt.Sprintf(`from valstorm.models import User

def execute(current_user: User, **kwargs):
    print(f"Hello {current_user.name}")
    return {"report": kwargs.get("report_type"), "version": %d}
`, version))
}

// report is the result of reportCode.
type report struct {
	Report  *string
	Version int
}

// reportOf returns the result of a run of reportCode, which must be completed.
func reportOf(t *testing.T, r api.Run) (got report) {
	t.Helper()
	if r.Status != api.Completed {
		t.Fatalf("run %s is %s, want Completed: %+v", r.ID, r.Status, r.Error)
	}
	if err := json.Unmarshal(r.Result, &got, json.MatchCaseInsensitiveNames(true)); err != nil {
		t.Fatalf("run %s returned %s: %v", r.ID, r.Result, err)
	}
	return got
}

// guide runs the steps of the guide on one node.
type guide struct {
	*testing.T
	c      *client.Client
	weekly api.Trigger // the trigger of the guide
}

// must returns a function that takes the results of a request. It returns the answer, and fails the test on an error.
func must[R any](t *testing.T) func(R, error) R {
	return func(r R, err error) R {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
}

// nextFriday returns the next Friday, 12:00 UTC, after a moment.
func nextFriday(t *testing.T, after time.Time) eventlog.Time {
	t.Helper()
	at, err := crontab.Occurrences("0 12 * * 5", time.UTC, time.Time{}, after, after.AddDate(0, 0, 8))
	if err != nil || len(at) == 0 {
		t.Fatal(err)
	}
	return eventlog.TimeOf(at[0])
}

// The guide's examples of triggers work as printed.
func TestGuideTriggers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	g := guide{T: t, c: p.Client(api.Admin)}
	create(t, g.c, "Generate Report Script", *reportCode(1))
	g.schedule()
	g.pausing()
	g.newestCode()
	g.newestCodeEachSecond()
	g.canceling(p)
	g.calling()
	g.deleting()
	cluster.WaitRuns(t, p, 0)
	v := cluster.Judge(t, p.Conn())
	v.Violations = nil // reported by Judge
	v.AllDecided(time.Time{})
	v.AllEnded()
	cluster.Report(t, v)
}

// schedule creates the trigger of the guide, and checks its fields and its next occurrences.
func (g *guide) schedule() {
	var err error
	g.weekly, err = g.c.Triggers().Create(g.Context(), api.TriggerInput{
		Name: new("Weekly Report"), CronSchedule: new("0 12 * * 5"),
		Function: &api.RefInput{IDOrName: "Generate Report Script"}, Data: []byte(`{"report_type": "summary"}`),
	})
	if err != nil {
		g.Fatal(err)
	}
	w := g.weekly
	if !w.Active || w.CronSchedule != "0 12 * * 5" || w.NextRun != nextFriday(g.T, w.CreatedDate.Std()) || w.Function.ID == "" || w.Function.Name != "Generate Report Script" ||
		w.RunningUser.ID != api.Admin || w.Overlap != "skip" || w.CatchUp != "latest" || time.Duration(w.CatchUpWindow) != 24*time.Hour || w.Revision != 1 || w.LastRun != nil {
		g.Errorf("the new trigger is %+v, want the fields of the guide, the defaults and next_run on Friday at 12:00", w)
	}
	count := 3
	seen, err := g.c.PreviewTrigger(g.Context(), api.Preview{ID: w.ID, Count: &count})
	if err != nil || len(seen.Times) != 3 || seen.Times[0] != w.NextRun || seen.Times[2].Std() != w.NextRun.Std().AddDate(0, 0, 14) {
		g.Errorf("trigger.preview returns %v, want the next three Fridays: %v", seen.Times, err)
	}
}

// pausing sets active to false and back to true. A paused trigger can still be run by hand.
func (g *guide) pausing() {
	off, on := false, true
	paused := must[api.Trigger](g.T)(g.c.Triggers().Update(g.Context(), api.TriggerInput{ID: g.weekly.ID, Active: &off}))
	if paused.Active || paused.NextRun != 0 || paused.CronSchedule != g.weekly.CronSchedule {
		g.Errorf("after active was set to false, the trigger is %+v, want it inactive and without next_run", paused)
	}
	if got := must[api.Trigger](g.T)(g.c.Triggers().Get(g.Context(), "Weekly Report")); got.Active || got.Revision != paused.Revision {
		g.Errorf("trigger.get returns %+v, want the inactive trigger", got)
	}
	page := must[api.Page[api.Trigger]](g.T)(g.c.Triggers().List(g.Context(), api.TriggerList{Active: &off}))
	if len(page.Records) != 1 || page.Records[0].ID != g.weekly.ID {
		g.Errorf("the list of inactive triggers is %+v, want the weekly one", page.Records)
	}
	run := must[api.Run](g.T)(g.c.RunTrigger(g.Context(), api.TriggerRun{ID: g.weekly.ID, Wait: "1m"}))
	if reportOf(g.T, run); !run.Manual {
		g.Errorf("the run by hand of a paused trigger is %+v, want manual", run)
	}
	resumed := must[api.Trigger](g.T)(g.c.Triggers().Update(g.Context(), api.TriggerInput{ID: g.weekly.ID, Active: &on}))
	if !resumed.Active || resumed.NextRun != nextFriday(g.T, resumed.ModifiedDate.Std()) || resumed.LastRun == nil || resumed.LastRun.ID != run.ID {
		g.Errorf("after active was set to true, the trigger is %+v, want it active with next_run on Friday and the last run", resumed)
	}
	var was api.Trigger
	raw, err := g.c.AuditAt(g.Context(), api.AuditAt{Entity: "trigger", ID: g.weekly.ID, Seq: paused.Seq})
	if err == nil {
		err = json.Unmarshal(raw, &was)
	}
	if err != nil || was.Active || was.Revision != paused.Revision || was.LastRun != nil {
		g.Errorf("audit.at returns %s for sequence %d, want the inactive trigger: %v", raw, paused.Seq, err)
	}
}

// newestCode changes the code of the function. The next run of the trigger uses it, and the schedule stays the same.
func (g *guide) newestCode() {
	run := func() api.Run {
		g.Helper()
		return must[api.Run](g.T)(g.c.RunTrigger(g.Context(), api.TriggerRun{ID: g.weekly.ID, Wait: "1m"}))
	}
	before := run()
	if got := reportOf(g.T, before); got.Version != 1 || got.Report == nil || *got.Report != "summary" {
		g.Errorf("a run before the change returned %s, want version 1 and the report summary", before.Result)
	}
	must[api.Function](g.T)(g.c.Functions().Update(g.Context(), api.FunctionInput{ID: g.weekly.Function.ID, Code: reportCode(2)}))
	after := run()
	if got := reportOf(g.T, after); got.Version != 2 || after.FunctionVersion != 2 || after.Source.Kind != "trigger" || after.Source.ID != g.weekly.ID || !after.Manual {
		g.Errorf("a run after the change is %+v, want version 2", after)
	}
	if got := must[api.Run](g.T)(g.c.GetRun(g.Context(), after.ID)); got.Status != api.Completed || len(got.Logs) != 1 || got.Logs[0].Text != "Hello admin" || got.LatenessMS == nil {
		g.Errorf("run.get returns %+v, want a completed run with one line of output and its lateness", got)
	}
	if now := must[api.Trigger](g.T)(g.c.Triggers().Get(g.Context(), g.weekly.ID)); now.CronSchedule != g.weekly.CronSchedule || now.NextRun == 0 || now.LastRun == nil || now.LastRun.ID != after.ID || now.LastRun.Status != api.Completed {
		g.Errorf("the trigger is %+v, want the same schedule and the completed run as the last one", now)
	}
}

// newestCodeEachSecond changes the code while a trigger fires each second. All runs after the change use the new
// code.
func (g *guide) newestCodeEachSecond() {
	each := must[api.Trigger](g.T)(g.c.Triggers().Create(g.Context(), api.TriggerInput{
		Name: new("Each second"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: g.weekly.Function.ID},
	}))
	g.await(each.ID, func(r api.Run) bool { return r.FunctionVersion == 2 })
	must[api.Function](g.T)(g.c.Functions().Update(g.Context(), api.FunctionInput{ID: g.weekly.Function.ID, Code: reportCode(3)}))
	changed := time.Now()
	g.await(each.ID, func(r api.Run) bool { return r.ScheduledFor.Std().After(changed) })
	must[api.Trigger](g.T)(g.c.PauseTrigger(g.Context(), api.Pause{ID: each.ID}))
	runs := must[api.Page[api.Run]](g.T)(g.c.ListRuns(g.Context(), api.RunList{Trigger: each.ID, Status: api.Completed})).Records
	if !slices.IsSortedFunc(runs, func(a, b api.Run) int { return int(b.ScheduledFor - a.ScheduledFor) }) {
		g.Error("run.list does not return the newest run first")
	}
	versions := map[int]int{}
	for _, listed := range runs {
		r := must[api.Run](g.T)(g.c.GetRun(g.Context(), listed.ID))
		got := reportOf(g.T, r)
		versions[got.Version]++
		if r.Source != (api.Source{Kind: "trigger", ID: each.ID}) || r.Manual || r.ScheduledFor%1000 != 0 || r.Attempt != 1 ||
			r.LatenessMS == nil || *r.LatenessMS < 0 || got.Report != nil || got.Version != r.FunctionVersion {
			g.Errorf("run.get returns %+v, want the first attempt of a scheduled run at a full second", r)
		}
		if r.ScheduledFor.Std().After(changed) && got.Version != 3 {
			g.Errorf("the run of %v used version %d, want 3, which was acknowledged at %v", r.ScheduledFor, got.Version, changed)
		}
	}
	if versions[2] == 0 || versions[3] == 0 {
		g.Errorf("inconclusive: the runs by version are %v, want some of 2 and of 3", versions)
	}
	g.Logf("runs by version: %v", versions)
}

// await waits until the trigger has a completed run that meets a condition.
func (g *guide) await(trigger string, wanted func(api.Run) bool) {
	g.Helper()
	ctx, cancel := context.WithTimeout(g.Context(), wait.Timeout)
	defer cancel()
	for {
		page, err := g.c.ListRuns(ctx, api.RunList{Trigger: trigger, Status: api.Completed})
		if err != nil {
			g.Fatal(err)
		}
		if slices.ContainsFunc(page.Records, wanted) {
			return
		}
		time.Sleep(50 * time.Millisecond) // real processes, real time
	}
}

// canceling cancels runs that hang: one of a schedule, one by hand and one of a call.
func (g *guide) canceling(p *cluster.Process) {
	f := create(g.T, g.c, "hang", "import time\ndef execute(current_user, **kwargs):\n    time.sleep(3600)\n")
	x := must[api.Trigger](g.T)(g.c.Triggers().Create(g.Context(), api.TriggerInput{Name: new("hangs"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: f.ID}}))
	var scheduled string
	for deadline := time.Now().Add(wait.Timeout); scheduled == "" && time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if page := must[api.Page[api.Run]](g.T)(g.c.ListRuns(g.Context(), api.RunList{Trigger: x.ID, Status: api.Processing})); len(page.Records) > 0 {
			scheduled = page.Records[0].ID
		}
	}
	must[api.Trigger](g.T)(g.c.PauseTrigger(g.Context(), api.Pause{ID: x.ID, Reason: "it hangs"}))
	call := must[api.Run](g.T)(g.c.RunFunction(g.Context(), api.Call{ID: "hang", Wait: "500ms"}))
	if call.Status.Final() || call.Source.Kind != "call" {
		g.Errorf("function.run returns %+v after its wait, want a run that has not ended", call)
	}
	if _, errs, status := p.Belfry("trigger", "run", "hangs"); status != 1 || !strings.Contains(errs, scheduled+" of this schedule has not ended") {
		g.Errorf("trigger run beside a run that has not ended: got status %d and %s, want 1 and the id of that run", status, errs)
	}
	out, errs, status := p.Belfry("trigger", "run", "hangs", "--overlap", "allow", "-o", "json")
	var manual api.Run
	if err := json.Unmarshal([]byte(out), &manual); err != nil || status != 0 {
		g.Fatalf("trigger run --overlap allow: got status %d and %s%s, want 0 and the new run", status, out, errs)
	}
	for _, id := range []string{scheduled, call.ID, manual.ID} {
		if r := must[api.Run](g.T)(g.c.CancelRun(g.Context(), api.Cancel{ID: id, Reason: "enough"})); r.Status != api.Canceled {
			g.Errorf("run.cancel returns %s as %s, want Canceled", id, r.Status)
		}
		if r := must[api.Run](g.T)(g.c.GetRun(g.Context(), id)); r.Status != api.Canceled || r.Finished == 0 {
			g.Errorf("run.get returns %+v, want Canceled and the time of its end", r)
		}
	}
	if got := must[api.Trigger](g.T)(g.c.Triggers().Get(g.Context(), x.ID)); got.PauseReason != "it hangs" {
		g.Errorf("the pause has the reason %q, want %q", got.PauseReason, "it hangs")
	}
}

// calling runs a function at once, with and without a wait for its result.
func (g *guide) calling() {
	r := must[api.Run](g.T)(g.c.RunFunction(g.Context(), api.Call{ID: "Generate Report Script", Data: []byte(`{"report_type":"full"}`), Wait: "1m"}))
	if got := reportOf(g.T, r); *got.Report != "full" || r.Source.Kind != "call" || r.RunningUser.ID != api.Admin || r.Function.ID == "" || r.Function.Name != "Generate Report Script" {
		g.Errorf("function.run returns %+v, want a run of a call with the full report", r)
	}
	if now := must[api.Run](g.T)(g.c.RunFunction(g.Context(), api.Call{ID: g.weekly.Function.ID})); now.ID == "" || now.ID == r.ID {
		g.Errorf("function.run without wait returns %+v, want a new run", now)
	}
}

// deleting deletes the trigger. Its past runs can still be read.
func (g *guide) deleting() {
	runs := must[api.Page[api.Run]](g.T)(g.c.ListRuns(g.Context(), api.RunList{Trigger: g.weekly.ID})).Records
	if len(runs) != 3 {
		g.Errorf("the weekly report has %d runs, want 3", len(runs))
	}
	if d := must[api.Deleted](g.T)(g.c.Triggers().Delete(g.Context(), api.Delete{ID: g.weekly.ID})); !d.Deleted || d.ID != g.weekly.ID {
		g.Errorf("trigger.delete returns %+v, want the deleted trigger", d)
	}
	if _, err := g.c.Triggers().Get(g.Context(), g.weekly.ID); err == nil {
		g.Error("trigger.get returns a deleted trigger, want an error")
	}
	for _, r := range runs {
		if again := must[api.Run](g.T)(g.c.GetRun(g.Context(), r.ID)); again.Status != api.Completed || again.Source.ID != g.weekly.ID {
			g.Errorf("run.get returns %+v for a run of a deleted trigger, want it unchanged", again)
		}
	}
}
