package broker

import (
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

func TestTrackReportsOnlyMessagesWithoutASubscriber(t *testing.T) {
	b := start(t, nil)
	node := must(b.NodeConn("node"))(t)
	executor := must(b.ExecutorConn("e1"))(t)
	runs := must(executor.SubscribeSync("belfry.run.default.e1"))(t)
	flush(t, executor)

	undelivered := make(chan uint64, 3)
	publish, stop, err := Messenger{Conn: node}.Track(func(id uint64) { undelivered <- id })
	if err != nil {
		t.Fatal(err)
	}
	defer stop()

	publish("belfry.run.default.e1", nil, 1)
	must(runs.NextMsg(wait.Timeout))(t).Respond(nil) // as a stream that records the subject would
	runs.Unsubscribe()
	flush(t, executor)

	publish("belfry.run.default.e1", nil, 2)
	wait.Until(t, "the report", func() bool { return len(undelivered) > 0 })
	if id := <-undelivered; id != 2 {
		t.Errorf("message %d is reported, want 2", id)
	}
}
