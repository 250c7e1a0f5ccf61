package health_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/ops/health"
)

// A node that does not serve says what it does, and what its start waits for.
func TestThePhaseSaysWhyANodeDoesNotServe(t *testing.T) {
	p := health.NewPhase("n1", false)
	for _, step := range []struct {
		name string
		do   func()
		want string // "" if the node serves
	}{
		{"a new node", func() {}, "the node is starting"},
		{"an election", func() { p.Electing(true) }, "the node is starting and waits for the leader of the cluster"},
		{"other nodes are missing", func() { p.Waiting("start n2") }, "the node is starting and waits: start n2"},
		{"they run", func() { p.Waiting("") }, "the node is starting and waits for the leader of the cluster"},
		{"there is a leader", func() { p.Electing(false) }, "the node is starting"},
		{"the node serves", p.Serve, ""},
		{"the node stops", p.Stop, "the node is stopping: n1"},
	} {
		step.do()
		got := ""
		if err := p.Err(); err != nil {
			got = err.Error()
		}
		if got != step.want {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
		if problems := p.Status().Problems; len(problems) != min(1, len(step.want)) || len(problems) == 1 && problems[0] != step.want {
			t.Errorf("%s: the status has the problems %q, want %q", step.name, problems, step.want)
		}
	}
}
