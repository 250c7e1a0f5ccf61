package broker

import (
	"maps"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestCopiesHasTheCopyOfEachServer(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	b := threeBrokers(t, newSecret(t))[0]
	createReplicatedStream(t, must(b.NodeConn("test"))(t))

	for stream, want := range map[string]Copy{"BELFRY_EVENTS": {Messages: 1, LastSeq: 1}, "MISSING": {}} {
		wait.Until(t, "all servers report their copy of "+stream, func() bool {
			return maps.Equal(must(b.Peers.Copies(t.Context(), stream))(t), map[string]Copy{"n1": want, "n2": want, "n3": want})
		})
	}
}
