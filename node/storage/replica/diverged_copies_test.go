package replica

import (
	"strings"
	"testing"
)

// Two copies have the same history if they hold the same event where the shorter one ends.
func TestDivergedCopiesAreFound(t *testing.T) {
	own := func(seq uint64) string { return map[uint64]string{7: "g", 9: "i"}[seq] }
	at := map[string]uint64{"n1": 7, "n2": 9}
	for _, test := range []struct {
		name   string
		named  map[string]string
		same   int
		others string
	}{
		{"both members have the same history, and one is behind", map[string]string{"n1": "g", "n2": "i"}, 2, ""},
		{"one member went on from an older copy", map[string]string{"n1": "g", "n2": "x"}, 1, "n2"},
		{"both members went on from older copies", map[string]string{"n1": "x", "n2": "y"}, 0, "n1 n2"},
		{"one member does not answer", map[string]string{"n2": "i"}, 1, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			if _, same, others := compareIDs(at, test.named, own); same != test.same || strings.Join(others, " ") != test.others {
				t.Errorf("got %d members with the same history and %v with another, want %d and [%s]", same, others, test.same, test.others)
			}
		})
	}
}

// Else a member whose history begins after the others' copies would advise to wait for itself.
func TestACopyFromBeforeACutIsNotWaitedFor(t *testing.T) {
	own := func(seq uint64) string { return map[uint64]string{7: purged, 9: "i"}[seq] }
	at := map[string]uint64{"n1": 7, "n2": 9, "n3": 9}
	if asked, same, others := compareIDs(at, map[string]string{"n1": "g", "n2": purged, "n3": "i"}, own); asked != 1 || same != 1 || others != nil {
		t.Errorf("got %d of %d members with the same history and %v with another, want only n3 to count", same, asked, others)
	}
}
