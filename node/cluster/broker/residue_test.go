package broker

import (
	"errors"
	"testing"

	js "github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/testing/wait"
)

func TestCheckPurgedReadsTheFiles(t *testing.T) {
	b := start(t, nil)
	jet := must(js.New(must(b.NodeConn("n1"))(t)))(t)
	stream := must(jet.CreateStream(t.Context(), js.StreamConfig{Name: "S"}))(t)
	for range 3 {
		must(jet.Publish(t.Context(), "S", nil))(t)
	}
	check := func() error { return b.Streams.CheckPurged(t.Context(), "S", 2) }
	if err := check(); err == nil || errors.Is(err, ErrResidue) {
		t.Errorf("before the purge: got %v, want that it is not purged yet", err)
	}
	if err := errors.Join(stream.Purge(t.Context(), js.WithPurgeSequence(3)), check()); !errors.Is(err, ErrResidue) {
		t.Errorf("after a purge within a block: got %v, want ErrResidue", err)
	}
	if err := stream.Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "a whole purge leaves nothing", func() bool { return check() == nil })
}
