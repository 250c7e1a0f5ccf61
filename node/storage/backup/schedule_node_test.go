//go:build !windows

package backup_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server/archive"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/backup"
)

const (
	day    = 24 * time.Hour
	commit = `[{"specversion":"1.0","id":"01JXS7E8000000000000000000-0","source":"/belfry/n1","type":"belfry.cluster.backed_up","subject":"x",` +
		`"time":"2025-06-15T15:06:40.000Z","datacontenttype":"application/json","entity":"cluster","revision":1,"actor":"belfry","data":{"seq":1,"bytes":1},"prev":0}]`
)

type dataDir string

func (d dataDir) Join(names ...string) string {
	return filepath.Join(string(d), filepath.Join(names...))
}

func (d dataDir) Replace(name string, content []byte) error {
	return os.WriteFile(d.Join(name), content, 0o600)
}

// testNode makes a daily backup and keeps two. Its bubble begins on 1 January 2000.
type testNode struct {
	t        *testing.T
	cfg      backup.ScheduleConfig
	schedule *backup.Schedule
	stop     func()

	clockOffset, recorded atomic.Int64
}

func withNode(t *testing.T, test func(*testNode)) {
	synctest.Test(t, func(t *testing.T) {
		n := &testNode{t: t, stop: func() {}}
		n.cfg = backup.ScheduleConfig{
			Dir: t.TempDir() + "/backups", Every: day, Keep: 2, Owner: "n1", Data: dataDir(t.TempDir()), Logger: slog.New(slog.DiscardHandler),
			Backup:   backup.Config{Source: sourceOf(commit), Prefix: "belfry"},
			Ready:    func(context.Context) bool { return true },
			Paused:   func() bool { return false },
			DiskSize: func(string) (int64, int64, error) { return 100 << 30, 50 << 30, nil },
			Clock:    func() time.Time { return time.Now().Add(time.Duration(n.clockOffset.Load())) },
			Record: func(context.Context, api.RecordBackup) error {
				n.recorded.Add(1)
				return nil
			},
		}
		defer func() { n.stop() }()

		test(n)
	})
}

// sourceOf has one message in each stream.
func sourceOf(body string) backup.Source {
	return func(_ context.Context, kind string, to io.Writer) (api.SavedStream, error) {
		packed := s2.NewWriter(to, s2.WriterConcurrency(1))
		entries := archive.NewWriter(packed)
		write := func(name string, seq uint64, body string) error {
			err := entries.WriteHeader(&archive.Header{Name: name, Sequence: seq, PayloadSize: int64(len(body))})
			entries.Write([]byte(body))
			return err
		}

		subject := map[string]string{api.BackupEvents: "belfry.events.n1", api.BackupOutput: "belfry.logs.n1"}[kind]
		return api.SavedStream{}, errors.Join(write("state.json", 0, `{"first_seq":1,"last_seq":1}`), write(subject, 1, body), write("", 0, ""), packed.Close())
	}
}

// restart starts the node with its present cfg, and lets some time pass.
func (n *testNode) restart(runFor time.Duration) {
	n.stop()

	ctx, cancel := context.WithCancel(n.t.Context())
	n.stop = func() {
		cancel()
		synctest.Wait()
	}
	n.schedule = backup.NewSchedule(n.cfg)
	go n.schedule.Run(ctx)

	n.pass(runFor)
}

func (n *testNode) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// wantFiles compares the directory with names, in which the date stands for a backup of the node.
func (n *testNode) wantFiles(want string) {
	n.t.Helper()
	var names []string
	entries, _ := os.ReadDir(n.cfg.Dir)
	for _, e := range entries {
		name := e.Name()
		if strings.HasSuffix(name, "-n1.tar") {
			name = strings.TrimPrefix(name, "belfry-")[:8]
		}
		names = append(names, name)
	}

	if got := strings.Join(names, " "); got != want {
		n.t.Errorf("the directory has %q, want %q; the problem is %v", got, want, n.schedule.Problem())
	}
}

func (n *testNode) wantProblem(want string) {
	n.t.Helper()
	if err := n.schedule.Problem(); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		n.t.Errorf("the problem is %v, want %q", err, want)
	}
}
