package replica

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

func stateOf(members string) membership.State {
	state := membership.State{Members: map[string]membership.Member{}}
	for name := range strings.FieldsSeq(members) {
		state.Members[name] = membership.Member{Name: name}
	}
	return state
}

// A member may discard its copy only if every majority includes another member with a complete one.
func TestWhenACopyMayBeDiscarded(t *testing.T) {
	damaged, behind, complete := membership.Copy{Fault: "a record is cut off"}, membership.Copy{Current: true, Last: 8}, membership.Copy{Current: true, Last: 9}
	starting, empty := membership.Copy{Last: 9}, membership.Copy{Current: true}
	for _, test := range []struct {
		name    string
		members string
		copies  map[string]membership.Copy
		may     bool
	}{
		{"both other copies are complete", "n1 n2 n3", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": complete}, true},
		{"one member does not answer", "n1 n2 n3", map[string]membership.Copy{"n1": damaged, "n2": complete}, false},
		{"one member does not serve yet", "n1 n2 n3", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": starting}, false},
		{"one copy lacks the last event", "n1 n2 n3", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": behind}, false},
		{"another copy is damaged, too", "n1 n2 n3", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": damaged}, false},
		{"its own copy does not count", "n1 n2 n3", map[string]membership.Copy{"n1": complete, "n2": complete}, false},
		{"three of four others answer, and two hold the stream", "n1 n2 n3 n4 n5", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": complete, "n4": empty}, true},
		{"only two of four others answer", "n1 n2 n3 n4 n5", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": complete}, false},
		{"of five copies, three others are complete", "n1 n2 n3 n4 n5", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": complete, "n4": complete, "n5": behind}, true},
		{"of five copies, two others are complete", "n1 n2 n3 n4 n5", map[string]membership.Copy{"n1": damaged, "n2": complete, "n3": complete, "n4": behind, "n5": behind}, false},
		{"three of four others answer, and one holds the stream", "n1 n2 n3 n4 n5", map[string]membership.Copy{"n1": damaged, "n2": complete, "n4": empty, "n5": empty}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := newComparison("n1", stateOf(test.members), test.copies)
			if may := w.mayDiscard(9); may != test.may {
				t.Errorf("mayDiscard: got %t, want %t", may, test.may)
			}
		})
	}
}

// The advice never has an operator replace a good copy by a worse one.
func TestAdviceAboutDamagedCopies(t *testing.T) {
	damaged := membership.Copy{Fault: "a record is cut off", Entry: 40, Last: 4}
	good := membership.Copy{Entry: 100, Last: 90}
	for _, test := range []struct {
		name    string
		copies  map[string]membership.Copy
		reached uint64
		want    string
	}{
		{"the other copies are good", map[string]membership.Copy{"n1": damaged, "n2": good, "n3": good}, 100, "wait until n2 and n3 are ready"},
		{"the other members are down", map[string]membership.Copy{"n1": damaged}, 100, "start n2 and n3"},
		{"one copy is good", map[string]membership.Copy{"n1": damaged, "n2": good, "n3": damaged}, 100, "n2 has the most complete one, up to sequence 90: " + membership.RescueFrom("n2")},
		{"one copy is good but lacks the last events", map[string]membership.Copy{"n1": damaged, "n2": good, "n3": damaged}, 101, "no node can read all events; n2 has those up to sequence 90: put back"},
		{"two copies are damaged, and the third member is down", map[string]membership.Copy{"n1": damaged, "n2": damaged}, 100, "start n3: the copies of n1 and n2 cannot be used"},
		{"all copies are damaged", map[string]membership.Copy{"n1": damaged, "n2": damaged, "n3": damaged}, 100, "no node can read all events"},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := comparison{own: "n1", members: []string{"n1", "n2", "n3"}, copies: test.copies, entry: test.reached, quorum: 2}
			if got := w.advice(); !strings.Contains(got, test.want) || strings.Contains(got, "\n") {
				t.Errorf("got %q, want one line with %q", got, test.want)
			}
		})
	}
}
