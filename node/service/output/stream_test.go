package output

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// startOn starts a Stream, and waits until NATS has it.
func startOn(t *testing.T, js jetstream.JetStream) *Stream {
	t.Helper()
	o := Start(t.Context(), js, Config{Replicas: 1, Capacity: 1 << 30, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(o.Stop)
	select {
	case <-o.ready:
	case <-time.After(wait.Timeout):
		t.Fatal("NATS has not created the stream")
	}
	return o
}

// startStream starts a Stream on a NATS server of its own. store stores a part of the output that an executor sends
// for the first attempt of run_1.
func startStream(t *testing.T) (o *Stream, store func(executor, chunk string)) {
	t.Helper()
	nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: t.TempDir()}))
	js := natstest.JetStream(t, nc)
	o = startOn(t, js)
	return o, func(executor, chunk string) {
		t.Helper()
		if _, err := js.Publish(t.Context(), wire.DefaultPrefix.LogsSubject(executor, "run_1", 1), []byte(chunk)); err != nil {
			t.Fatal(err)
		}
	}
}

// Start returns after some seconds even if NATS cannot create the stream. Until the stream exists, Read fails.
func TestReadFailsUntilTheStreamExists(t *testing.T) {
	o := &Stream{ready: make(chan struct{})}
	_, _, err := o.Read(t.Context(), query.Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, query.OutputPlace{}, func(wire.LogLine) bool { return true })
	if !errors.Is(err, errNotReady) {
		t.Errorf("error %v, want %v", err, errNotReady)
	}
}

// lineOf is a line of output as JSON. number is a field such as `"n":1,`, or empty if the line follows the one before.
func lineOf(text string, number string) string {
	return fmt.Sprintf(`{%s"time":"2026-11-24T12:00:00Z","stream":"stdout","text":%q}`, number, text)
}

// Lines that were sent twice are read once. After a gap, the numbers of the lines show how many were lost.
func TestLinesAreReadByTheirNumbers(t *testing.T) {
	o, store := startStream(t)
	read := func(from query.OutputPlace) (got string, at query.OutputPlace, end bool) {
		t.Helper()
		at, end, err := o.Read(t.Context(), query.Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, from, func(l wire.LogLine) bool {
			got += fmt.Sprint(l.N, l.Text, " ")
			return true
		})
		if err != nil {
			t.Fatal(err)
		}
		return got, at, end
	}
	store("e1", "["+lineOf("a", `"n":1,`)+","+lineOf("b", "")+"]")
	got, at, end := read(query.OutputPlace{})
	if got != "1a 2b " || end {
		t.Errorf("read %q, end %t, want the lines 1 and 2, and no end", got, end)
	}
	store("e1", "["+lineOf("b", `"n":2,`)+","+lineOf("c", "")+"]") // line 2 for the second time
	store("e1", "["+lineOf("e", `"n":5,`)+"]")                     // line 4 was lost
	store("e1", "[]")                                              // the end
	if got, _, end = read(at); got != "3c 5e " || !end {
		t.Errorf("then read %q, end %t, want the lines 3 and 5, and the end", got, end)
	}
	if got, _, end = read(query.OutputPlace{Line: 4, Seq: 1 << 62}); got != "" || end {
		t.Errorf("after the end of the stream read %q, end %t, want nothing", got, end)
	}
}

// Another executor sends output for the run. Read ignores it, and also skips invalid parts of the output.
func TestOnlyTheOutputOfTheClaimsExecutorIsRead(t *testing.T) {
	o, store := startStream(t)
	store("e2", "["+lineOf("forged", `"n":1,`)+"]")
	store("e2", "[]")
	store("e1", "["+lineOf("a", `"n":1,`)+"]")
	store("e2", "["+lineOf("forged", `"n":2,`)+"]")
	store("e1", "{nonsense")
	store("e1", "["+lineOf("far", `"n":2000000000,`)+"]")
	store("e1", "["+lineOf("b", `"n":2,`)+"]")
	store("e1", "[]")
	got := ""
	_, end, err := o.Read(t.Context(), query.Printed{Run: "run_1", Attempt: 1, Executor: "e1"}, query.OutputPlace{}, func(l wire.LogLine) bool {
		got += fmt.Sprint(l.N, l.Text, " ")
		return true
	})
	if got != "1a 2b " || !end || err != nil {
		t.Errorf("read %q, end %t, %v, want the lines a and b, and the end", got, end, err)
	}
}

func TestWatchersAreNotifiedOfNewOutput(t *testing.T) {
	o, store := startStream(t)
	notified := func(more <-chan struct{}) bool {
		select {
		case <-more:
			return true
		case <-time.After(wait.Timeout):
			return false
		}
	}
	one, stopOne := o.Watch("run_1")
	other, stopOther := o.Watch("run_2")
	if !notified(one) || !notified(other) {
		t.Fatal("a watcher was not notified when the consumer started, although output may have been stored before")
	}
	store("e1", "[]")
	if !notified(one) {
		t.Error("the watcher of run_1 was not notified of its new output")
	}
	if len(other) > 0 {
		t.Error("the watcher of run_2 was notified of the output of run_1")
	}
	stopOne()
	stopOther()
	again, stop := o.Watch("run_1")
	defer stop()
	store("e1", "[]")
	if !notified(again) {
		t.Error("a later watcher of run_1 was not notified of its new output")
	}
}

// A message with lines that may still change replaces the one before. It wakes the watchers of the run.
func TestOnlyTheNewestLiveLinesAreKept(t *testing.T) {
	nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: t.TempDir()}))
	js := natstest.JetStream(t, nc)
	o := startOn(t, js)
	of := query.Printed{Run: "run_1", Attempt: 1, Executor: "e1"}
	if lines, seq, err := o.ReadLive(t.Context(), of); len(lines) > 0 || seq != 0 || err != nil {
		t.Errorf("got %v at %d before there is any, want nothing: %v", lines, seq, err)
	}
	more, stop := o.Watch("run_1")
	defer stop()
	<-more // the consumer has started
	for _, text := range []string{"10 %", "20 %", "30 %"} {
		m := nats.NewMsg(wire.DefaultPrefix.LiveSubject("e1", "run_1", 1))
		m.Data = []byte("[" + lineOf(text, `"n":4,`) + "," + lineOf("below", "") + "]")
		m.Header.Set(jetstream.MsgRollup, jetstream.MsgRollupSubject)
		if _, err := js.PublishMsg(t.Context(), m); err != nil {
			t.Fatal(err)
		}
		<-more
	}
	lines, seq, err := o.ReadLive(t.Context(), of)
	if err != nil || seq != 3 || len(lines) != 2 || lines[0].Text != "30 %" || lines[1].N != 5 {
		t.Errorf("got %+v at %d, want the lines 4 and 5 of the third message: %v", lines, seq, err)
	}
	if info, err := o.stream.Info(t.Context()); err != nil || info.State.Msgs != 1 {
		t.Errorf("the stream has %d messages, want 1: %v", info.State.Msgs, err)
	}
}
