package datadir

import (
	"log/slog"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// Without the file of the last acknowledged sequence, the store tells how long its own stream once was.
func TestTheStoreTellsHowLongTheStreamWas(t *testing.T) {
	d := &Dir{Path: t.TempDir()}
	rows, err := store.OnDisk(d.Join(StoreDir)).Open(slog.Default(), func() {})
	if err != nil {
		t.Fatal(err)
	}
	state := projection.NewState()
	state.Evolve(&eventlog.Event{Entity: eventlog.EntityNode, Subject: "local", Data: &eventlog.NodeElected{Stream: "own"}}, projection.At{Seq: 7})
	_, err = rows.Save(state.Checkpoint(7, "commit"))
	if rows.Close(); err != nil {
		t.Fatal(err)
	}
	for stream, want := range map[string]uint64{"own": 7, "other": 0} {
		if got, err := d.ackedSeq(membership.Stream{ID: stream}); got != want || err != nil {
			t.Errorf("the stream %s has reached %d, want %d; error: %v", stream, got, want, err)
		}
	}
}
