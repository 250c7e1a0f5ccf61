package broker

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	js "github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/testing/setting"
)

// Reopen keeps the messages of a stream, even while connections send requests. The race detector finds requests
// that the server still reads.
func TestReopenKeepsMessages(t *testing.T) {
	b := start(t, nil)
	node := must(b.NodeConn("n1"))(t)
	stream := createStream(t, node)
	if err := node.Publish("$JS.API.INFO", nil); err != nil {
		t.Fatal(err)
	}
	if err := b.Streams.Reopen(func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	if info := must(stream.Info(t.Context()))(t); info.State.Msgs != 1 {
		t.Errorf("got %d messages after Reopen, want 1", info.State.Msgs)
	}
}

// A request waits while Reopen opens the streams. The answer "stream not found" would count as a lost stream.
func TestReopenHidesNoStream(t *testing.T) {
	setting.Long(t)
	b := start(t, nil)
	node := must(b.NodeConn("n1"))(t)
	stream := createStream(t, node)
	for n := range 200 { // the server opens these first
		if _, err := must(js.New(node))(t).CreateStream(t.Context(), js.StreamConfig{Name: fmt.Sprint("A", n)}); err != nil {
			t.Fatal(err)
		}
	}
	done := make(chan struct{})
	asked := make(chan error)
	go func() {
		for {
			select {
			case <-done:
				asked <- nil
				return
			default:
			}
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Millisecond)
			_, err := stream.Info(ctx)
			cancel()
			if errors.Is(err, js.ErrStreamNotFound) {
				asked <- err
				return
			}
		}
	}()
	err := b.Streams.Reopen(func() error { return nil })
	close(done)
	if err := errors.Join(err, <-asked); err != nil {
		t.Error(err)
	}
}
