package server_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// threeNodes are the members of a cluster in this process. Their tests are not parallel: under the race detector all nodes
// share one processor, and on a busy machine several clusters would miss their heartbeats.
type threeNodes struct {
	t     *testing.T
	cfgs  []server.Config
	runs  []*server.Node
	log   logged.Log
	users int // created so far
}

func newThreeNodes(t *testing.T) *threeNodes {
	t.Helper()
	m := &threeNodes{t: t, runs: make([]*server.Node, 3)}
	var join []string
	for n := range 3 {
		addrs := port.Free(t, 4)
		cfg := server.Config{
			DataDir: filepath.Join(t.TempDir(), "data"), NATSAddr: addrs[0], HTTPAddr: addrs[1], RaftAddr: addrs[2], NoExec: true,
			Cluster: &server.ClusterConfig{Name: fmt.Sprint("n", n+1), Addr: addrs[3], Expect: 3}, Logger: slog.New(slog.NewTextHandler(&m.log, nil)),
		}
		join = append(join, cfg.RaftAddr)
		m.cfgs = append(m.cfgs, cfg)
	}
	for n := range m.cfgs {
		m.cfgs[n].Cluster.Join = join
	}
	t.Cleanup(func() {
		m.stop(2, 1, 0)
		if t.Failed() {
			t.Logf("the members logged:\n%s", m.log.String())
		}
	})
	return m
}

// start starts nodes at the same time. It returns how many serve when all have started, or failed, or ctx has
// ended.
func (m *threeNodes) start(ctx context.Context, which ...int) (serving int) {
	m.t.Helper()
	ended := make(chan error, len(which))
	for _, k := range which {
		n, err := server.New(m.cfgs[k])
		if err != nil {
			m.t.Fatal(err)
		}
		m.runs[k] = n
		go func() { ended <- n.Start(ctx) }()
	}
	for range which {
		if err := <-ended; err != nil {
			m.t.Log(err)
			continue
		}
		serving++
	}
	return serving
}

func (m *threeNodes) stop(which ...int) {
	for _, k := range which {
		if n := m.runs[k]; n != nil {
			_ = n.Stop(context.Background())
		}
		m.runs[k] = nil
	}
}

func (m *threeNodes) client(k int) *client.Client {
	m.t.Helper()
	conn, err := m.runs[k].CallerConn("caller")
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(conn.Close)
	return client.New(conn, api.Admin)
}

// createUsers creates n more users.
func (m *threeNodes) createUsers(n int) {
	m.t.Helper()
	c := m.client(0)
	for range n {
		m.users++
		wait.Until(m.t, "a user is created", func() bool {
			_, err := c.Users().Create(m.t.Context(), api.UserInput{ID: fmt.Sprint("u", m.users)})
			return err == nil || strings.Contains(err.Error(), string(api.AlreadyExists))
		})
	}
}

// waitProgress waits until the Raft state holds how far the log of each member is, and that includes the last
// user.
func (m *threeNodes) waitProgress() {
	m.t.Helper()
	wait.Until(m.t, "the members know how far each of them is", func() bool {
		dir := m.t.TempDir()
		if err := os.CopyFS(filepath.Join(dir, "raft"), os.DirFS(filepath.Join(m.cfgs[0].DataDir, "raft"))); err != nil {
			return false // a file has changed during the copy
		}
		state, err := membership.StoredState(dir)
		known := 0
		for _, had := range state.Progress {
			if had.Log != "" && had.Entry >= uint64(m.users) { // the log has an entry for each user, and others
				known++
			}
		}
		return err == nil && known == len(m.cfgs)
	})
}

// A rolling backup stops and copies one member after the other, so its copies are from three moments. Members
// restored from it serve with the newest copy, or name it and say what to do. They never serve with an older one.
func TestARollingBackupCanBeRestored(t *testing.T) {
	setting.Long(t)
	m := newThreeNodes(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if m.start(ctx, 0, 1, 2) != 3 {
		t.Fatal("the three nodes do not start")
	}
	backups := make([]string, 3)
	for k := range 3 {
		m.createUsers(5)
		m.waitProgress()
		m.stop(k)
		backups[k] = t.TempDir()
		if err := os.CopyFS(backups[k], os.DirFS(m.cfgs[k].DataDir)); err != nil {
			t.Fatal(err)
		}
		if m.start(ctx, k) != 1 {
			t.Fatalf("n%d does not start after its backup", k+1)
		}
	}
	m.stop(2, 1, 0)
	for k, backup := range backups {
		m.cfgs[k].DataDir = backup
	}
	restoring, enough := context.WithCancel(ctx)
	defer enough()
	go func() {
		for restoring.Err() == nil && !strings.Contains(m.log.String(), "stop all nodes, n3 last") {
			time.Sleep(50 * time.Millisecond) // real servers, real time
		}
		enough()
	}()
	switch serving := m.start(restoring, 0, 1, 2); serving {
	case 3: // n1 knows that its copy is outdated, so n2 and n3 have elected the newest copy
	case 0:
		if ctx.Err() != nil {
			t.Fatal("no member serves, and none advises a rescue from n3")
		}
		return // testing/cluster carries out that advice
	default:
		t.Fatalf("%d members serve with older copies, want 3 with the newest one or none", serving)
	}
	for k := range 3 {
		if _, err := m.client(k).Users().Get(ctx, fmt.Sprint("u", m.users)); err != nil {
			t.Errorf("n%d lacks the last user: %v", k+1, err)
		}
	}
}

// Two members go on from older copies, and store more than the newest copy has. When the member with the newest
// copy comes back, it joins them and keeps its copy in another directory.
func TestTheNewestCopyIsKeptWhenTheOthersWentOn(t *testing.T) {
	setting.Long(t)
	m := newThreeNodes(t)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if m.start(ctx, 0, 1, 2) != 3 {
		t.Fatal("the three nodes do not start")
	}
	m.createUsers(5)
	m.waitProgress()
	older := make([]string, 2)
	for k := range older {
		older[k] = t.TempDir()
		cluster.CopyRunning(t, older[k], m.cfgs[k].DataDir)
	}
	m.createUsers(20)
	m.stop(2, 1, 0)
	events := func(store string) blocks.Report {
		found, err := blocks.Check(ctx, filepath.Join(store, "jetstream", "BELFRY", "streams", "BELFRY_EVENTS"))
		if err != nil || found.Fault != nil {
			t.Fatal(err, found.Fault)
		}
		return found
	}
	newest := m.cfgs[2].DataDir
	before := events(filepath.Join(newest, "nats"))
	for k, dir := range older {
		m.cfgs[k].DataDir = dir
	}
	if m.start(ctx, 0, 1) != 2 {
		t.Fatal("n1 and n2 do not serve with the older copies")
	}
	m.createUsers(60)
	if m.start(ctx, 2) != 1 {
		t.Fatal("n3 does not serve with the newest copy")
	}
	kept, err := filepath.Glob(filepath.Join(newest, "nats.parted-*"))
	if err != nil || len(kept) != 1 || !strings.Contains(m.log.String(), kept[0]) {
		t.Fatalf("got the kept copies %v and error %v, want one that the log names", kept, err)
	}
	if log := m.log.String(); !strings.Contains(log, "keep the old one") || strings.Contains(log, "delete the old one") {
		t.Errorf("the log does not say to keep the old copy: %s", log)
	}
	if after := events(kept[0]); after.LastSeq != before.LastSeq || !bytes.Equal(after.Last, before.Last) {
		t.Errorf("the kept copy ends at sequence %d, want the same events up to %d", after.LastSeq, before.LastSeq)
	}
	if _, err := m.client(2).Users().Get(ctx, fmt.Sprint("u", m.users)); err != nil {
		t.Errorf("n3 lacks the last user: %v", err)
	}
}
