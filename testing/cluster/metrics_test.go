package cluster_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"
	"github.com/prometheus/common/expfmt"

	dto "github.com/prometheus/client_model/go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// scraped is the answer of /metrics, as the parser of Prometheus reads it.
type scraped []*dto.MetricFamily

// scrape reads the metrics of Belfry from a node, without those of Go and of the process.
func scrape(t testing.TB, p *cluster.Process) (families scraped) {
	t.Helper()
	answer, err := http.Get("http://" + p.HTTP + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	for d := expfmt.NewDecoder(answer.Body, expfmt.ResponseFormat(answer.Header)); ; {
		var f dto.MetricFamily
		switch err := d.Decode(&f); {
		case errors.Is(err, io.EOF):
			return families
		case err != nil:
			t.Fatal(err)
		}
		if strings.HasPrefix(f.GetName(), "belfry_") {
			families = append(families, &f)
		}
	}
}

// value returns the value of a series, such as
// belfry_runs_total{function="f",status="failed"}; of a histogram the number of observations.
// It is -1 if the series does not exist.
func (s scraped) value(series string) float64 {
	for _, f := range s {
		for _, m := range f.GetMetric() {
			var labels []string
			for _, l := range m.GetLabel() {
				labels = append(labels, fmt.Sprintf("%s=%q", l.GetName(), l.GetValue()))
			}
			name := f.GetName()
			if len(labels) > 0 {
				name += "{" + strings.Join(labels, ",") + "}"
			}
			if name == series {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
	}
	return -1
}

// A node's metrics count what ran, follow the conventions of Prometheus, and agree with the reference and the alert
// rules.
func TestMetricsCountWhatRan(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--slots", "3")
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "good", "def execute(current_user, **kwargs):\n    return 1\n")
	create(t, c, "bad", "class Timeout(Exception): pass\ndef execute(current_user, **kwargs):\n    raise Timeout('of the code')\n")
	create(t, c, "long", "import time\ndef execute(current_user, **kwargs):\n    print('begun')\n    time.sleep(60)\n")
	// The start of Python counts towards the timeout, and an attempt that ends before its code begins has no duration.
	if _, err := c.Functions().Update(t.Context(), api.FunctionInput{ID: create(t, c, "slow", "import time\ndef execute(current_user, **kwargs):\n    time.sleep(60)\n").ID, Timeout: new("5s")}); err != nil {
		t.Fatal(err)
	}
	if got := scrape(t, p).value(`belfry_runs_total{function="bad",status="failed"}`); got != 0 {
		t.Errorf("before its first run a function has %v failed runs, want 0, or rate() would miss the first one", got)
	}
	for _, name := range []string{"good", "good", "good", "bad", "bad", "slow"} {
		if _, err := c.RunFunction(t.Context(), api.Call{ID: name, Wait: "1m"}); err != nil {
			t.Fatal(err)
		}
	}
	never, err := c.Items().Create(t.Context(), api.ItemInput{Name: new("never"), RunDateTime: new("2100-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "good"}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.CancelItem(t.Context(), api.Cancel{ID: never.ID}); err != nil {
		t.Fatal(err)
	}
	x, err := c.Triggers().Create(t.Context(), api.TriggerInput{Name: new("overlaps"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: "long"}})
	if err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "an occurrence is skipped while a run goes on", func() bool {
		now := scrape(t, p)
		return now.value(`belfry_occurrences_skipped_total{reason="overlap"}`) >= 1 && now.value(`belfry_executor_slots_busy{pool="default"}`) == 1
	})
	if _, err := c.PauseTrigger(t.Context(), api.Pause{ID: x.ID}); err != nil {
		t.Fatal(err)
	}
	if x, err = c.Triggers().Get(t.Context(), x.ID); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the code of the run that goes on has begun", func() bool {
		logs, err := c.RunLogs(t.Context(), x.LastRun.ID)
		return err == nil && len(logs.Lines) > 0
	})
	if _, err := c.CancelRun(t.Context(), api.Cancel{ID: x.LastRun.ID}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.WaitRun(t.Context(), x.LastRun.ID); err != nil {
		t.Fatal(err)
	}

	if _, err := c.Rules().Create(t.Context(), api.RuleInput{Name: new("broken"), Subject: []string{"a"}, Key: new("{{ event.id }}"), Again: new("add"), Function: &api.RefInput{IDOrName: "good"}}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.SendMessage(t.Context(), api.Message{Subject: "a"}); err != nil {
		t.Fatal(err)
	}

	must[api.Limit](t)(c.Limits().Create(t.Context(), api.LimitInput{Name: new("api"), Functions: []api.RefInput{{IDOrName: "good"}}, GroupBy: new("user.id")}))
	must[api.Limit](t)(c.PauseLimit(t.Context(), api.LimitPause{ID: "api"}))
	must[api.Run](t)(c.RunFunction(t.Context(), api.Call{ID: "good"}))

	now := scrape(t, p)
	for series, want := range map[string]float64{
		`belfry_limit_running{limit="api"}`:                     0,
		`belfry_limit_waiting{limit="api"}`:                     1,
		`belfry_limit_groups{limit="api"}`:                      1,
		`belfry_rule_failures_total{rule="broken"}`:             1,
		`belfry_waiting_runs`:                                   0,
		`belfry_runs_total{function="good",status="completed"}`: 3,
		`belfry_runs_total{function="good",status="canceled"}`:  0,
		`belfry_runs_total{function="bad",status="failed"}`:     2,
		`belfry_runs_total{function="bad",status="timed_out"}`:  0,
		`belfry_runs_total{function="slow",status="timed_out"}`: 1,
		`belfry_runs_total{function="slow",status="failed"}`:    0,
		`belfry_runs_total{function="long",status="canceled"}`:  1,
		`belfry_runs_total{function="other",status="failed"}`:   0,
		`belfry_attempts_ended_total{how="completed"}`:          3,
		`belfry_attempts_ended_total{how="failed"}`:             2,
		`belfry_attempts_ended_total{how="timed_out"}`:          1,
		`belfry_attempts_ended_total{how="canceled"}`:           1,
		`belfry_claims_total`:                                   7,
		`belfry_run_lateness_seconds`:                           7,
		`belfry_attempt_duration_seconds`:                       7,
		`belfry_append_seconds`:                                 now.value("belfry_commits_total") - 1, // all but the one that opened the lane
		`belfry_executors{pool="default"}`:                      1,
		`belfry_executor_slots{pool="default"}`:                 3,
		`belfry_member_alive{member="local"}`:                   1,
		`belfry_member_leader{member="local"}`:                  1,
		`belfry_ready`:                                          1,
		`belfry_ready_items`:                                    0,
	} {
		if got := now.value(series); got != want {
			t.Errorf("%s is %v, want %v", series, got, want)
		}
	}
	for _, f := range now {
		if f.GetName() == "belfry_attempt_duration_seconds" {
			if sum := f.GetMetric()[0].GetHistogram().GetSampleSum(); sum < 1 || sum > 60 {
				t.Errorf("the seven attempts took %v s in total, want 1 to 60", sum)
			}
		}
	}
	if free := now.value("belfry_disk_free_bytes"); free < 1<<20 || free < now.value("belfry_disk_reserve_bytes") {
		t.Errorf("belfry_disk_free_bytes is %v, want at least 1 MiB and the reserve", free)
	}
	problems, err := promlint.NewWithMetricFamilies(now).Lint()
	if err != nil || len(problems) > 0 {
		t.Errorf("the linter of Prometheus finds %v, want nothing: %v", problems, err)
	}
	now.documented(t)
	now.matchesAlertTests(t)
	if log := p.Stderr(); strings.Contains(log, "level=ERROR") {
		t.Errorf("the node logged an error: %s", log)
	}
}

// documented checks that the reference describes each metric, and that the reference and the alert rules name no other
// metrics.
func (s scraped) documented(t *testing.T) {
	t.Helper()
	guide, err := os.ReadFile("../../node/manual/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range s {
		labels := ""
		for _, l := range f.GetMetric()[0].GetLabel() {
			labels += " `" + l.GetName() + "`"
		}

		row := fmt.Sprintf("| `%s` | %s |%s | %s |\n", f.GetName(), strings.ToLower(f.GetType().String()), labels, f.GetHelp())
		if !strings.Contains(string(guide), row) {
			t.Errorf("the reference of metrics is missing the row %s", row)
		}
	}
	rules, err := os.ReadFile("../../node/ops/metrics/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	for file, text := range map[string][]byte{"metrics.md": guide, "alerts.yml": rules} {
		named := regexp.MustCompile(`belfry_\w+`).FindAllString(string(text), -1)
		if len(named) == 0 {
			t.Errorf("%s names no metric, want some", file)
		}
		for _, name := range named {
			if !slices.ContainsFunc(s, func(f *dto.MetricFamily) bool { return f.GetName() == name }) {
				t.Errorf("%s names the metric %s, which does not exist", file, name)
			}
		}
	}
}
