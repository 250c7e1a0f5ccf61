package health

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// A node that joins is reported as a problem only if it does not answer any more, or takes long.
func TestTheStatusTellsAJoiningNodeFromOneThatIsGone(t *testing.T) {
	const gone = "node n5 began to join and was never ready; the cluster does not count on it: see its log and start it again, or run \"belfry cluster remove n5\""
	for _, c := range []struct {
		name          string
		answers, then time.Duration // for how long the node answers, and how much later the status is asked for
		want          string
		problem       bool
	}{
		{"a new node", 0, 0, "node n5 is joining (for 0s)", false},
		{"a node that answers", 3 * time.Second, 0, "node n5 is joining (for 3s)", false},
		{"a node that has missed an answer", 3 * time.Second, 2 * time.Second, "node n5 is joining (for 5s)", false},
		{"a node that has ended", 3 * time.Second, 6 * time.Second, gone, true},
		{"a node that takes long", 2 * time.Minute, 0, "node n5 has been joining for 2m0s: its log says what it waits for", true},
	} {
		var known joiners
		begun := time.Now()
		asked := begun.Add(c.answers + c.then)
		for now := begun; !now.After(asked); now = now.Add(time.Second) {
			known = known.next([]membership.Peer{{Name: "n1", Vote: true, Answers: true}, {Name: "n5", Answers: now.Sub(begun) <= c.answers}}, now)
		}
		n5 := known.find("n5", asked)
		if got, problem := n5.describe("n5", n5.alive(asked), asked); got != c.want || problem != c.problem {
			t.Errorf("%s: got %q (a problem: %v), want %q (%v)", c.name, got, problem, c.want, c.problem)
		}
	}
	hour := time.Now().Add(-time.Hour)
	again := joiners{"n5": {since: hour, answered: hour}}.next([]membership.Peer{{Name: "n5", Answers: true}}, hour.Add(time.Hour))
	if got, _ := again["n5"].describe("n5", true, hour.Add(time.Hour)); got != "node n5 is joining (for 0s)" {
		t.Errorf("a node that was started again: got %q, want that it is joining", got)
	}
	if ready := (joiners{"n5": {}}).next([]membership.Peer{{Name: "n5", Vote: true}}, time.Now()); len(ready) > 0 {
		t.Errorf("a node that has a vote still counts as joining: %v", ready)
	}
}
