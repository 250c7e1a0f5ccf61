package health

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// The cluster refuses changes when the disks of most members are full, because the event log then cannot store them.
func TestAClusterIsFullWhenMostDisksAre(t *testing.T) {
	for _, c := range []struct {
		members string
		full    string // the nodes with a full disk; "gone" is not a member
		want    bool
	}{
		{"a b c", "", false}, {"a b c", "c", false}, {"a b c", "b c", true}, {"a b c", "a b c", true},
		{"a b c", "c gone", false}, {"a b c d e", "a e", false}, {"a b c d e", "a c e", true}, {"a b", "a", false}, {"a", "a", true},
	} {
		members := map[string]membership.Member{}
		var nodes []leader.NodeStatus
		for _, name := range strings.Fields(c.members + " gone") {
			if name != "gone" {
				members[name] = membership.Member{Name: name}
			}
			nodes = append(nodes, leader.NodeStatus{Name: name, Condition: leader.Condition{Full: slices.Contains(strings.Fields(c.full), name)}})
		}
		if why := mostFull(members, nodes); (why != "") != c.want {
			t.Errorf("of the members %s, the disks of %q are full: got the reason %q, want one: %v", c.members, c.full, why, c.want)
		}
	}
}

// The status names the node with a wrong clock, or both nodes if only two are alive.
func TestTheStatusNamesWrongClocks(t *testing.T) {
	const hour = time.Hour
	for _, c := range []struct {
		off  []time.Duration // of n1, n2 …
		want string
	}{
		{[]time.Duration{0, 0, 0}, ""},
		{[]time.Duration{0, 0, 2 * hour}, "the clock of node n3 is 2h0m0s ahead of the others, so it should not lead the cluster: set it"},
		{[]time.Duration{-hour, 0, 0}, "the clock of node n1 is 1h0m0s behind the others, so it should not lead the cluster: set it"},
		{[]time.Duration{0, hour}, "the clocks of nodes n1 and n2 differ by 1h0m0s, so runs may start at the wrong time: set both"},
	} {
		s := leader.Status{TwoClocks: len(c.off) == 2}
		for n, off := range c.off {
			s.Nodes = append(s.Nodes, leader.NodeStatus{Name: "n" + strconv.Itoa(n+1), Alive: true, ClockOff: off})
		}
		if got := strings.Join(wrongClocks("n1", s), "; "); got != c.want {
			t.Errorf("the clocks are off by %v: got %q, want %q", c.off, got, c.want)
		}
	}
}

// The status says what the loss of nodes means. Two of four nodes cannot elect a leader, but they may still store
// events, if they have most copies of the event log.
func TestTheStatusSaysWhatTheLossOfNodesMeans(t *testing.T) {
	for _, c := range []struct {
		votes   int
		dead    string
		leaving bool
		stores  bool
		want    string // the beginning of the text
	}{
		{4, "n3", true, true, "not alive, and being removed: n3; until then, if one more ends"},
		{4, "n3 n4", false, true, "2 of 4 nodes are alive and 3 are needed to elect a leader; events are still stored"},
		{4, "n3 n4", false, false, "2 of 4 nodes are alive and 3 are needed, so nothing is stored and nothing is run here: start n3, n4"},
		{3, "n3", false, true, "not alive: n3; if one more ends, the cluster may store and run nothing"},
		{5, "n3", false, true, "not alive: n3; the cluster can lose at most 1 more"},
	} {
		if got := missingVotes(c.votes, strings.Fields(c.dead), c.leaving, c.stores, api.StreamStatus{}, ""); !strings.HasPrefix(got, c.want) {
			t.Errorf("without %s of %d nodes the status says %q, want %q", c.dead, c.votes, got, c.want)
		}
	}
}
