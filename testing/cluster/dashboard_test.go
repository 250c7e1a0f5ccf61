package cluster_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Each query of the dashboard finds series of a real node in a real Prometheus, with the labels that its legend names.
func TestTheQueriesOfTheDashboard(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	var dashboard struct {
		Templating struct {
			List []struct{ Type, Query string }
		}
		Panels []struct {
			Title   string
			Targets []struct{ Expr, LegendFormat string }
		}
	}
	if err := json.Unmarshal(readFile(t, "../../node/ops/metrics/grafana-dashboard.json"), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("the dashboard has no panels: %v", err)
	}

	server := startPrometheus(t, startNodeForDashboard(t))
	var at string // of a scrape that has succeeded; a later one may time out
	wait.Until(t, "Prometheus has two scrapes", func() bool {
		series, _ := server.query("timestamp(belfry_ready) and count_over_time(belfry_ready[5m]) > 1", "")
		if len(series) > 0 {
			at = series[0].Value[1].(string)
		}
		return at != ""
	})

	variables := strings.NewReplacer("$job", "belfry", "$namespace", ".*", "$__rate_interval", "5m")
	check := func(title, expr, legend string) {
		series, err := server.query(variables.Replace(expr), at)
		if len(series) == 0 {
			t.Errorf("%s: %s finds nothing: %v", title, expr, err)
			return
		}

		for _, label := range regexp.MustCompile(`\{\{(\w+)\}\}`).FindAllStringSubmatch(legend, -1) {
			if series[0].Metric[label[1]] == "" {
				t.Errorf("%s: %s has no label %s", title, expr, label[1])
			}
		}
	}

	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			check(panel.Title, target.Expr, target.LegendFormat)
		}
	}
	for _, variable := range dashboard.Templating.List {
		if variable.Type == "query" {
			check("a variable", regexp.MustCompile(`^label_values\((.+), \w+\)$`).ReplaceAllString(variable.Query, "$1"), "")
		}
	}

	scaling := regexp.MustCompile("(?s)query: >-\n(.+?)\n```").FindSubmatch(readFile(t, "../../node/manual/kubernetes.md"))[1]
	for pool, want := range map[string]string{"app:mail": "2", "app:unused": "0"} {
		series, err := server.query(strings.ReplaceAll(string(scaling), "app:mail", pool), at)
		if len(series) != 1 || series[0].Value[1] != want {
			t.Errorf("the manual's query for scaling %s gives %v, %v; want %s", pool, series, err, want)
		}
	}
}

// startNodeForDashboard starts a node that has a forecast, a backup and a problem, so that no panel is rightly empty.
// Two tasks wait in the pool mail, which has no executor.
func startNodeForDashboard(t *testing.T) *cluster.Process {
	p := cluster.New(t)
	p.Start()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}

	growth := `{"periods":[{"seconds":86400,"files":100000000000,"logged":100000000000}]}`
	if err := os.WriteFile(filepath.Join(p.Dir, "belfry-growth.json"), []byte(growth), 0o600); err != nil {
		t.Fatal(err)
	}

	p.Start()
	for _, args := range [][]string{
		{"backup", filepath.Join(t.TempDir(), "b.tar")}, {"cluster", "drain", "local"},
		{"api", "function.create", `{"name":"mail","pool":"mail","task":{"name":"shop.mail"}}`}, {"function", "run", "mail"}, {"function", "run", "mail"},
	} {
		if _, notes, status := p.Belfry(args...); status != 0 {
			t.Fatalf("belfry %v: %s", args, notes)
		}
	}
	return p
}

// prometheusServer is the address of a Prometheus.
type prometheusServer string

func startPrometheus(t *testing.T, target *cluster.Process) prometheusServer {
	// A scrape may take no longer than its interval, and a busy machine would miss a short one. So Prometheus gets a copy.
	var page []byte
	wait.Until(t, "the node has all its metrics", func() bool {
		response := must[*http.Response](t)(http.Get("http://" + target.HTTP + "/metrics")) //nolint:bodyclose // the next line closes it
		defer response.Body.Close()

		page = must[[]byte](t)(io.ReadAll(response.Body))
		return regexp.MustCompile(`(?s)belfry_attention\{.*\nbelfry_disk_full_in_seconds \d.*belfry_executors\{.*belfry_pool_backlog\{`).Match(page)
	})
	copied := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(page) }))
	t.Cleanup(copied.Close)

	dir := t.TempDir()
	config := fmt.Sprintf("scrape_configs: [{job_name: belfry, scrape_interval: 500ms, static_configs: [{targets: [%q]}]}]", copied.Listener.Addr())
	if err := os.WriteFile(dir+"/prometheus.yml", []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}

	addr := port.Free(t, 1)[0]
	startListener(t, addr, "prometheus", "--config.file", dir+"/prometheus.yml", "--storage.tsdb.path", dir+"/data", "--web.listen-address", addr, "--log.level", "warn")
	return prometheusServer(addr)
}

type prometheusSeries struct {
	Metric map[string]string
	Value  [2]any // the time, and the value as a string
}

// query evaluates an expression at a Unix time, or now if at is "".
func (s prometheusServer) query(expr, at string) ([]prometheusSeries, error) {
	response, err := http.PostForm("http://"+string(s)+"/api/v1/query", url.Values{"query": {expr}, "time": {at}})
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	var answer struct {
		Error string
		Data  struct{ Result []prometheusSeries }
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return nil, err
	}
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return answer.Data.Result, nil
}
