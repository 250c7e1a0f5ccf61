package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
)

// pausedExecutors returns the failures of a world in which executors with long runs pause.
func pausedExecutors(t *testing.T, timeout time.Duration) []string {
	t.Helper()
	w, v := run(t, 1, func(w *World) {
		w.plan.scale = time.Second
		w.plan.length = 6 * time.Minute
		w.plan.kinds = []string{faultExecPause}
		w.plan.long = true
		w.planted.executorTimeout = timeout
	})

	if err := v.Enough(leastActivity()); err != nil {
		t.Error(err)
	}
	return w.failures
}

func isR10(failure string) bool { return strings.HasPrefix(failure, "R10:") }

func TestAPausedExecutorKeepsItsRuns(t *testing.T) {
	setting.Long(t)
	if failures := pausedExecutors(t, 0); slices.ContainsFunc(failures, isR10) {
		t.Error(strings.Join(failures, "\n"))
	}
}

// The negative control has the timeout of release 0.6.0.
func TestARunThatIsTakenFromAPausedExecutorIsFound(t *testing.T) {
	setting.Long(t)
	if failures := pausedExecutors(t, 5*time.Second); !slices.ContainsFunc(failures, isR10) {
		t.Errorf("the simulation reports %q, want a violation of R10", failures)
	}
}
