package cluster_test

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	dto "github.com/prometheus/client_model/go"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	alertRules = "../../node/ops/metrics/alerts.yml"
	alertTests = "../../node/ops/metrics/alerts_test.yml"
)

func TestAlertRules(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	tests, guide := readFile(t, alertTests), readFile(t, "../../node/manual/monitoring.md")
	for _, rule := range regexp.MustCompile(`alert: (\w+)`).FindAllSubmatch(readFile(t, alertRules), -1) {
		if !bytes.Contains(tests, fmt.Appendf(nil, "alertname=%q", rule[1])) {
			t.Errorf("%s fires in no test", rule[1])
		}
		if !bytes.Contains(guide, fmt.Appendf(nil, "`%s`", rule[1])) {
			t.Errorf("the guide does not list %s", rule[1])
		}
	}

	if _, err := exec.LookPath("promtool"); err != nil {
		cluster.Missing(t, errors.New("promtool is missing: install the package prometheus"))
	}
	if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", alertTests).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

// matchesAlertTests checks that a real node has each series that the tests of the alert rules invent, with the same labels.
func (s scraped) matchesAlertTests(t *testing.T) {
	t.Helper()
	ofPrometheus := []string{"job", "instance", "namespace"}
	fixedValues := []string{"status", "kind"} // users choose the values of the others
	labelPattern := regexp.MustCompile(`(\w+)="([^"]*)"`)

	for _, series := range regexp.MustCompile(`series: '(belfry_\w+)(.*)'`).FindAllStringSubmatch(string(readFile(t, alertTests)), -1) {
		want := map[string]string{}
		for _, label := range labelPattern.FindAllStringSubmatch(series[2], -1) {
			if !slices.Contains(ofPrometheus, label[1]) {
				want[label[1]] = label[2]
			}
		}

		differs := func(l *dto.LabelPair) bool {
			value, found := want[l.GetName()]
			isFixed := slices.Contains(fixedValues, l.GetName()) || l.GetName() == "reason" && want["hook"] == ""
			return !found || isFixed && value != l.GetValue()
		}
		matches := func(m *dto.Metric) bool {
			return len(m.GetLabel()) == len(want) && !slices.ContainsFunc(m.GetLabel(), differs)
		}
		if !slices.ContainsFunc(s, func(f *dto.MetricFamily) bool {
			return f.GetName() == series[1] && slices.ContainsFunc(f.GetMetric(), matches)
		}) {
			t.Errorf("a node has no series like %s%s", series[1], series[2])
		}
	}
}
