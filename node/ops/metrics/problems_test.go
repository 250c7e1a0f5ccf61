package metrics_test

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/ops/metrics"
)

func TestEachKindOfProblemHasASeries(t *testing.T) {
	status := api.ClusterStatus{Partial: true}
	problem.Add(&status, problem.SecretsKey, "the key is missing")
	problem.Add(&status, problem.Drained, "")

	l := &testLog{Metrics: metrics.New(metrics.Config{
		Ready: func() error { return nil }, Members: func() []api.NodeStatus { return nil },
		Status: func(context.Context) api.ClusterStatus { return status },
	})}

	want := map[problem.Kind]float64{problem.SecretsKey: 1, problem.StatusIncomplete: 1}
	for _, kind := range problem.Kinds() {
		if got := l.value(t, "belfry_problem", kind.String()); got != want[kind] {
			t.Errorf("%s is %v, want %v", kind, got, want[kind])
		}
	}
}

func TestAlertRulesNameOnlyKindsThatExist(t *testing.T) {
	rules, err := os.ReadFile("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}

	selectors := regexp.MustCompile(`belfry_problem\{kind[!=~]+"([^"]+)"`).FindAllStringSubmatch(string(rules), -1)
	if len(selectors) == 0 {
		t.Fatal("no rule reads belfry_problem")
	}

	for _, selector := range selectors {
		for name := range strings.SplitSeq(selector[1], "|") {
			if !slices.ContainsFunc(problem.Kinds(), func(kind problem.Kind) bool { return kind.String() == name }) {
				t.Errorf("there is no kind %q", name)
			}
		}
	}
}
