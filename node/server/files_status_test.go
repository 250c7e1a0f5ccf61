package server

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheStatusWarnsBeforeFilesReachTheirLimit(t *testing.T) {
	for bytes, notes := range map[int64]int{0: 0, 799: 0, 800: 1} {
		var usage fileUsage
		usage.limit.Store(1000)
		usage.bytes.Store(bytes)

		var st api.ClusterStatus
		usage.addTo(&st)

		if len(st.Notes) != notes || st.History.FileBytes != bytes {
			t.Errorf("with %d bytes, the status has %d and the notes %q", bytes, st.History.FileBytes, st.Notes)
		}
	}
}
