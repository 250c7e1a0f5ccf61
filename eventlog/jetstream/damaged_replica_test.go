package jetstream

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// cacheExpires is longer than a server keeps a block in memory after a read.
	cacheExpires = 11 * time.Second
	// blockBytes is more than a block of the stream holds.
	blockBytes = 9 << 20
)

// If the leader of the stream has a damaged message on its disk, another server that has the message takes over, and all
// messages can be read.
func TestADamagedReplicaOfTheLeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	servers, _ := startCluster(t)
	l := createReplicated(t, connect(t, servers[0]), forLargeCommits())
	last := put(t, l, "n1", 0, 60)
	// The server may keep the last block in memory, so there must be another one after the damaged message.
	for large := make([]byte, 500_000); last < 60+blockBytes/500_000+1; {
		last = store(t, l, "n1", last, fmt.Sprint("large-", last), large)
	}
	_, damagedServer := arrange(t, servers, l, false)
	flip(t, filepath.Dir(servers[damagedServer].JetStreamConfig().StoreDir), 30)
	for read := error(nil); !errors.Is(read, eventlog.ErrNotFound); _, read = l.Get(t.Context(), 30) {
		if _, stream := roles(servers); stream != damagedServer { // on a busy machine another server may have been elected
			_ = HandOn(t.Context(), l.nc, l.stream, servers[damagedServer].Name())
		}
		time.Sleep(cacheExpires) // each read keeps the block in memory for longer
	}

	var to uint64
	var err error
	wait.Until(t, "Scrub finds a leader with a majority", func() bool {
		to, err = l.Scrub(t.Context(), 1)
		return !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrNoMajority)
	})
	if to != last || err != nil {
		t.Errorf("scrub read up to %d, %v, want %d", to, err, last)
	}
	if _, stream := roles(servers); stream == damagedServer {
		t.Error("the server with the damaged replica still leads")
	}
	if err := integrity(t, l, 30); err != nil {
		t.Error(err)
	}
}
