package health

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// The status counts what can be lost by the votes and by the current copies, whichever is less.
func TestWhatTheClusterCanLose(t *testing.T) {
	for _, test := range []struct {
		name                            string
		alive, votes, current, replicas int
		want                            string
	}{
		{"four of five nodes and copies", 4, 5, 4, 5, "can lose 1 more"},
		{"five nodes with three copies", 5, 5, 3, 3, "can lose 1 more"},
		{"four of five nodes, with two of three copies", 4, 5, 2, 3, "if one more ends"},
		{"two of five copies are being filled", 5, 5, 3, 5, "if one more ends"},
		{"three of four nodes, with all copies", 3, 4, 3, 3, "if one more ends"},
		{"the copies are unknown", 4, 5, 0, 0, "can lose at most 1 more"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := mayLose(test.alive, test.votes, api.StreamStatus{Replicas: test.replicas, CurrentReplicas: test.current}); !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
