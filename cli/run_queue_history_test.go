package cli

import (
	"strings"
	"testing"
)

// The history does not tell whether the pool still has an executor, so it cannot say that the queue keeps up.
func TestAQueueWithoutABacklogIsOnlySaidToHaveNone(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"since":"2026-11-24T11:59:00.000Z","steps":[{"from":"2026-11-24T11:59:00.000Z","arrived":3,"ended":3}]}`
	}

	got := transcribe(t, b, words("run queue-history --pool mail"))

	if !strings.Contains(got, "the queue is not backed up") {
		t.Errorf("run queue-history prints\n%s", got)
	}
}
