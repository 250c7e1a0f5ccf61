package runfiles_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// leader is a Keeper on a real stream, and stands in for its scheduler.
type leader struct {
	t      *testing.T
	cfg    runfiles.Config
	keeper *runfiles.Keeper
	state  *projection.State
	seq    uint64

	strongErr, leaderErr error
	afterRead            func()
}

func newLeader(t *testing.T) *leader {
	t.Parallel()
	nats := natstest.Start(t, server.Options{JetStream: true, StoreDir: t.TempDir()})
	js := natstest.JetStream(t, natstest.Connect(t, nats))
	if _, err := js.CreateStream(wait.Context(t), jetstream.StreamConfig{Name: "BELFRY_EVENTS"}); err != nil {
		t.Fatal(err)
	}

	l := &leader{t: t, state: projection.NewState(), afterRead: func() {}}
	l.cfg = runfiles.Config{
		Scheduler: l, Stream: filestream.New(js, "belfry"), FileBytes: 2 << 20, TotalBytes: 1 << 30, Keep: time.Hour, UploadGrace: time.Hour,
		Room: func() int64 { return 1 << 30 }, Logger: slog.New(slog.DiscardHandler),
	}
	l.restart()
	return l
}

// restart loses the uploads, as a failover does, and applies changes of cfg.
func (l *leader) restart() { l.keeper = runfiles.New(l.cfg) }

func (l *leader) CheckLeader() error               { return l.leaderErr }
func (l *leader) StrongRead(context.Context) error { return l.strongErr }

func (l *leader) Look(view scheduler.View) error {
	view(l.state)
	return nil
}

func (l *leader) Read(_ context.Context, view scheduler.View) error {
	view(l.state)
	l.afterRead()
	return nil
}

func (l *leader) Do(_ context.Context, r scheduler.Request) (scheduler.Answer, error) {
	events, err := command.Decide(l.state, r.Commands[0])
	for _, e := range events {
		l.apply(e.Subject, e.Data)
	}
	return scheduler.Answer{Results: []scheduler.Result{{Err: err}}}, nil
}

func (l *leader) apply(run string, data eventlog.Payload) {
	l.seq++
	e := eventlog.Event{Entity: eventlog.EntityRun, Subject: run, Time: eventlog.TimeOf(time.Now()), Revision: l.seq, Data: data}
	l.state.Evolve(&e, projection.At{Seq: l.seq})
}

func (l *leader) start(created eventlog.RunCreated) command.RunningAttempt {
	l.apply(created.Run, &created)
	return l.claim(created.Run, 1)
}

func (l *leader) claim(run string, attempt int) command.RunningAttempt {
	l.apply(run, &eventlog.Claimed{RunAttempt: eventlog.RunAttempt{Run: run, Attempt: attempt, Executor: "e1"}, Incarnation: "i1"})
	return command.RunningAttempt{Run: run, Attempt: attempt, Executor: "e1", Incarnation: "i1"}
}

// threeChunks returns the content of a file whose chunks all differ.
func threeChunks() []byte { return bytes.Repeat([]byte("abc"), 350_000) }

func chunkOf(name string, content []byte, index int) wire.FileRequest {
	rest := content[index*wire.FileChunkBytes:]
	return wire.FileRequest{
		Name: name, Size: int64(len(content)), SHA256: fmt.Sprintf("%x", sha256.Sum256(content)),
		Chunk: index, Data: rest[:min(len(rest), wire.FileChunkBytes)],
	}
}

func (l *leader) send(by command.RunningAttempt, in wire.FileRequest) wire.FileResult {
	l.t.Helper()
	result, err := l.keeper.Answer(wait.Context(l.t), by, in)
	if err != nil {
		l.t.Fatal(err)
	}
	return result
}

func (l *leader) wantRefusal(by command.RunningAttempt, in wire.FileRequest, code api.Code) {
	l.t.Helper()
	before := l.chunks()
	_, err := l.keeper.Answer(wait.Context(l.t), by, in)
	if !api.Is(err, code) || l.chunks() != before {
		l.t.Errorf("%q: got %v and %d new chunks, want %s and none", in.Name, err, l.chunks()-before, code)
	}
}

// attach sends the chunks that the leader asks for, and returns the id of the file.
func (l *leader) attach(by command.RunningAttempt, name string, content []byte) string {
	l.t.Helper()
	var result wire.FileResult
	for result.ID == "" {
		result = l.send(by, chunkOf(name, content, result.Next))
	}
	return result.ID
}

func (l *leader) wantContent(id string, want []byte) {
	l.t.Helper()
	file := l.state.Run(eventlog.RunOfFile(id)).File(id)

	var got []byte
	for more := true; more; {
		part, err := l.keeper.Read(wait.Context(l.t), *file, int64(len(got)))
		if err != nil {
			l.t.Fatal(err)
		}
		got = append(got, part.Data...)
		more = part.More
	}
	if !bytes.Equal(got, want) {
		l.t.Errorf("read %d bytes, which differ from the %d that were attached", len(got), len(want))
	}
}

func (l *leader) chunks() int {
	l.t.Helper()
	_, chunks, err := l.cfg.Stream.Usage(wait.Context(l.t))
	if err != nil {
		l.t.Fatal(err)
	}
	return chunks
}

func (l *leader) wantAfterSweep(chunks int) {
	l.t.Helper()
	if err := l.keeper.Sweep(wait.Context(l.t)); err != nil || l.chunks() != chunks {
		l.t.Fatalf("a sweep leaves %d chunks, want %d: %v", l.chunks(), chunks, err)
	}
}
