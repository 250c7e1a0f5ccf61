package runfiles_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/service/runfiles"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestFilesOfOneNameKeepTheirBytes(t *testing.T) {
	l := newLeader(t)
	by := l.start(eventlog.RunCreated{Run: "run_a"})

	sizes := map[string]int{}
	for _, size := range []int{0, 1, wire.FileChunkBytes, wire.FileChunkBytes + 1} {
		sizes[l.attach(by, `Bericht "März" *.>`, threeChunks()[:size])] = size
	}
	for id, size := range sizes {
		l.wantContent(id, threeChunks()[:size])
	}
}

func TestAReplayGetsItsFileWithoutAnUpload(t *testing.T) {
	l := newLeader(t)
	id := l.attach(l.start(eventlog.RunCreated{Run: "run_a"}), "a", threeChunks())
	l.apply("run_a", &eventlog.Interrupted{})
	l.cfg.TotalBytes = 1
	l.restart()

	got := l.send(l.claim("run_a", 2), chunkOf("a", threeChunks(), 0))
	if files := l.state.Run("run_a").Live.Files; got.ID != id || len(files) != 1 {
		t.Errorf("got %+v and the files %v, want only %s", got, files, id)
	}
}

func TestAnUploadSurvives(t *testing.T) {
	for name, fault := range map[string]func(*leader, command.RunningAttempt){
		"a duplicate": func(l *leader, by command.RunningAttempt) { l.send(by, chunkOf("a", threeChunks(), 0)) },
		"a failover":  func(l *leader, _ command.RunningAttempt) { l.restart() },
		"a sweep":     func(l *leader, _ command.RunningAttempt) { l.wantAfterSweep(2) },
		"an erasure": func(l *leader, _ command.RunningAttempt) {
			stream, _ := l.cfg.Stream.Find(wait.Context(l.t))
			stream.Purge(wait.Context(l.t))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeader(t)
			by := l.start(eventlog.RunCreated{Run: "run_a"})
			l.send(by, chunkOf("a", threeChunks(), 0))
			l.send(by, chunkOf("a", threeChunks(), 1))

			fault(l, by)

			id := l.send(by, chunkOf("a", threeChunks(), 2)).ID
			if id == "" {
				id = l.attach(by, "a", threeChunks())
			}
			l.wantContent(id, threeChunks())
		})
	}
}

func TestOnlyTheOpenAttemptUsesFiles(t *testing.T) {
	l := newLeader(t)
	former := l.start(eventlog.RunCreated{Run: "run_a"})
	id := l.attach(former, "a", nil)
	l.apply("run_a", &eventlog.Interrupted{})
	elsewhere := l.claim("run_a", 2)
	elsewhere.Executor = "e2"

	for _, by := range []command.RunningAttempt{former, elsewhere, {Run: "run_b"}} {
		l.wantRefusal(by, chunkOf("b", nil, 0), api.IllegalTransition)
		l.wantRefusal(by, wire.FileRequest{ID: id}, api.IllegalTransition)
	}
}

func TestBadRequestsStoreNothing(t *testing.T) {
	l := newLeader(t)
	by := l.start(eventlog.RunCreated{Run: "run_a"})
	l.wantRefusal(by, wire.FileRequest{ID: eventlog.FileID("run_a", "a", "")}, api.NotFound)
	l.wantRefusal(by, wire.FileRequest{ID: "fil_*_*"}, api.Invalid)

	for _, name := range []string{"", ".", "..", "a/b", `a\b`, "a\r\nb", "\xff", strings.Repeat("ä", 128)} {
		l.wantRefusal(by, chunkOf(name, nil, 0), api.Invalid)
	}

	for _, data := range []string{"", "two", "three"} {
		changed := chunkOf("a", []byte("one"), 0)
		changed.Data = []byte(data)
		l.wantRefusal(by, changed, api.Invalid)
	}

	l.attach(by, "a", nil)
	longer := chunkOf("a", threeChunks(), 0)
	longer.SHA256 = chunkOf("a", nil, 0).SHA256
	l.wantRefusal(by, longer, api.Invalid)
}

func TestLimitsRefuseTheFirstChunk(t *testing.T) {
	for name, prepare := range map[string]func(*leader, command.RunningAttempt){
		"stored files":        func(l *leader, by command.RunningAttempt) { l.attach(by, "b", threeChunks()) },
		"uploads in progress": func(l *leader, by command.RunningAttempt) { l.send(by, chunkOf("b", threeChunks(), 0)) },
		"the size of a file": func(l *leader, _ command.RunningAttempt) {
			l.cfg.FileBytes = int64(len(threeChunks())) - 1
			l.restart()
		},
		"the disk": func(l *leader, _ command.RunningAttempt) {
			l.cfg.Room = func() int64 { return 1 << 20 }
			l.restart()
		},
		"the files of a run": func(l *leader, by command.RunningAttempt) {
			for range api.RunFilesMax {
				l.apply(by.Run, &eventlog.FileAttached{})
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeader(t)
			l.cfg.TotalBytes = 2 << 20
			l.restart()
			by := l.start(eventlog.RunCreated{Run: "run_a"})

			prepare(l, by)
			l.wantRefusal(by, chunkOf("a", threeChunks(), 0), api.TooLarge)
		})
	}
}

func TestARerunListsTheFilesOfItsKeptSteps(t *testing.T) {
	l := newLeader(t)
	kept := l.attach(l.start(eventlog.RunCreated{Run: "run_a"}), "kept", nil)
	result := fmt.Appendf(nil, `[{"belfry_file":%q},{"belfry_file":%[1]q},{"belfry_file":"other"}]`, kept)
	own := l.attach(l.start(eventlog.RunCreated{Run: "run_b", Steps: []eventlog.RunStep{{Name: "build", Result: result}}}), "own", nil)

	files, _ := runfiles.Of(l.state, l.state.Run("run_b"))
	if len(files) != 2 || files[0].ID != own || files[1].ID != kept {
		t.Errorf("got %v, want its own file and the kept one", files)
	}
}

func TestTheLimitThatAWorkerGetsAllowsItsReplay(t *testing.T) {
	l := newLeader(t)
	replayed := l.start(eventlog.RunCreated{Run: "run_a"})
	other := l.start(eventlog.RunCreated{Run: "run_b"})
	l.attach(replayed, "a", threeChunks())

	l.cfg.FileBytes = 1000
	l.restart()

	for by, want := range map[command.RunningAttempt]int{replayed: len(threeChunks()), other: 1000} {
		if got := l.send(by, wire.FileRequest{}).SizeMax; got != int64(want) {
			t.Errorf("%s gets the limit %d, want %d", by.Run, got, want)
		}
	}
}
