package replica

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// A member keeps its NATS server stopped only while members with older copies could elect a leader among
// themselves.
func TestAMajorityOfOlderCopiesIsFound(t *testing.T) {
	copyOf := func(held, agreed uint64) membership.Copy {
		return membership.Copy{Log: "g", Entry: agreed, Held: held, Agreed: agreed}
	}
	serves := func(c membership.Copy) membership.Copy { c.Current = true; return c }
	for _, test := range []struct {
		name   string
		copies map[string]membership.Copy
		older  string // the members with older copies, or "" if the server may start
	}{
		{"two copies were restored from a backup", map[string]membership.Copy{"n1": copyOf(180, 179), "n2": copyOf(180, 180), "n3": copyOf(267, 266)}, "n1 n2"},
		{"two copies were restored, and their members serve", map[string]membership.Copy{"n1": serves(copyOf(190, 190)), "n2": serves(copyOf(190, 190)), "n3": copyOf(267, 266)}, "n1 n2"},
		{"all copies were restored", map[string]membership.Copy{"n1": copyOf(180, 179), "n2": copyOf(180, 180), "n3": copyOf(180, 179)}, ""},
		{"one copy is behind", map[string]membership.Copy{"n1": copyOf(180, 179), "n2": copyOf(267, 260), "n3": copyOf(267, 266)}, ""},
		{"one copy is behind, and another member is down", map[string]membership.Copy{"n1": copyOf(180, 179), "n3": copyOf(267, 266)}, ""},
		{"the last events of one copy were never committed", map[string]membership.Copy{"n1": copyOf(180, 180), "n2": copyOf(180, 180), "n3": copyOf(267, 180)}, ""},
		{"two members serve, and store events between their answers", map[string]membership.Copy{"n1": copyOf(180, 179), "n2": serves(copyOf(266, 266)), "n3": serves(copyOf(267, 267))}, ""},
		{"two members run an earlier release", map[string]membership.Copy{"n1": {Log: "g", Entry: 300, Current: true}, "n2": {Log: "g", Entry: 300, Current: true}, "n3": copyOf(267, 266)}, ""},
		{"two members have no copy", map[string]membership.Copy{"n1": {}, "n2": {}, "n3": copyOf(267, 266)}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			newest, older := history{comparison: comparison{copies: test.copies, quorum: 2}}.older()
			if strings.Join(older, " ") != test.older || (newest == "n3") != (test.older != "") {
				t.Errorf("got the older copies %v and the newest one %q, want the older ones [%s]", older, newest, test.older)
			}
		})
	}
}

// No member advises a rescue that would drop what the members with older copies have stored since.
func TestWhatFollowsFromOlderCopies(t *testing.T) {
	waits, runs := membership.Copy{}, membership.Copy{Running: true}
	for _, test := range []struct {
		name, own  string
		n1, n2, n3 membership.Copy
		same       int
		differ     []string
		goneOn     bool
		rescue     bool
	}{
		{"all wait, and the newest has the events of the others", "n3", waits, waits, waits, 2, nil, false, true},
		{"one older member runs, and cannot store alone", "n3", runs, waits, waits, 2, nil, false, true},
		{"both older members run", "n3", runs, runs, waits, 1, nil, true, false},
		{"an older member has stored other events", "n3", waits, waits, waits, 1, []string{"n2"}, true, false},
		{"an older member has not named its event", "n3", waits, waits, waits, 1, nil, false, false},
		{"an older member leaves the advice to the newest", "n1", waits, waits, waits, 2, nil, false, false},
		{"an older member advises if the newest runs", "n1", waits, waits, runs, 2, nil, false, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			copies, older := map[string]membership.Copy{"n1": test.n1, "n2": test.n2, "n3": test.n3}, []string{"n1", "n2"}
			h := history{comparison: comparison{own: test.own, copies: copies, quorum: 2}, asked: 2, same: test.same, differ: test.differ}
			if got := h.haveGoneOn(older); got != test.goneOn {
				t.Errorf("haveGoneOn: got %t, want %t", got, test.goneOn)
			}
			if advice := h.olderAdvice("n3", older); strings.Contains(advice, membership.RescueFrom("n3")) != test.rescue {
				t.Errorf("got the advice %q, want a rescue: %t", advice, test.rescue)
			}
		})
	}
}
