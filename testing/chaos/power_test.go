//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// cutPowerDuringCreates cuts the power of a node while callers create items. It judges whether the disk has all that
// was acknowledged. It runs the given program, or the usual belfry if that is "".
func cutPowerDuringCreates(t *testing.T, program string) *check.Verdict {
	t.Helper()
	d, err := cluster.NewDisk(t, diskMegabytes)
	if err != nil {
		cluster.LeftOut("chaos: power loss", err)
		t.Skip(err)
	}
	p := cluster.New(t)
	p.Dir, p.Program = filepath.Join(d.Dir, "data"), program
	p.Start()
	var h answers
	file := filepath.Join(t.TempDir(), "journal")
	first := connect(t, p, &h, "first", file, 1)
	first.createJournal(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var load sync.WaitGroup
	for n := range callerCount {
		c := connect(t, p, &h, fmt.Sprint("caller", n), file, uint64(n))
		load.Go(func() {
			for ctx.Err() == nil {
				c.createItem(ctx, time.Now().AddDate(1, 0, 0))
			}
		})
	}
	wait.Until(t, "a hundred changes are acknowledged", func() bool { return h.Count(check.Acknowledged) >= 100 })
	if err := d.Cut(p); err != nil {
		t.Fatal(err)
	}
	stop()
	load.Wait()
	commits := readCommits(t, filepath.Join(p.Dir, "nats"))
	v := check.Log(commits)
	v.History(history.MarkReads(h.All(), commits))
	t.Logf("%d operations, %d commits on the disk", len(h.All()), len(commits))
	if err := v.Enough(check.Minimum{Ops: 50}); err != nil {
		t.Fatal(err)
	}
	return v
}

// readCommits reads the event stream from a directory of the NATS server. It returns nil if there is no event.
func readCommits(t *testing.T, dir string) []check.Commit {
	t.Helper()
	b, err := broker.Start(t.Context(), broker.Config{Addr: "127.0.0.1:0", StoreDir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Stop()
	nc, err := b.NodeConn("judge")
	if err != nil {
		t.Fatal(err)
	}
	if hasNoEvents(t, nc) {
		return nil
	}
	return cluster.Commits(t, nc)
}

// hasNoEvents reports whether the event stream is missing or empty.
func hasNoEvents(t *testing.T, nc *nats.Conn) bool {
	t.Helper()
	m, err := nc.Request("$JS.API.STREAM.INFO.BELFRY_EVENTS", nil, wait.Timeout)
	if err != nil {
		t.Fatal(err)
	}
	var info struct {
		State struct {
			Messages uint64 `json:"messages"`
		} `json:"state"`
	}
	if err := json.Unmarshal(m.Data, &info); err != nil {
		t.Fatal(err)
	}
	return info.State.Messages == 0
}

// TestPowerCut proves that all acknowledged changes survive a power cut.
func TestPowerCut(t *testing.T) {
	setting.Long(t)
	if report := cutPowerDuringCreates(t, "").Report("go test -run TestPowerCut ./testing/chaos"); report != "" {
		t.Error(report)
	}
}

// TestPowerCutControl proves that TestPowerCut finds lost changes: without fsync, a power cut loses some. Belfry has no
// setting for that, so the test builds it with one changed line.
func TestPowerCutControl(t *testing.T) {
	setting.Long(t)
	program := cluster.BuildChanged(t, cluster.Change{File: "node/cluster/broker/broker.go", Old: "SyncAlways:             !cfg.Unsynced,", New: "SyncAlways:             false,"})
	v := cutPowerDuringCreates(t, program)
	if !slices.ContainsFunc(v.Violations, func(x check.Violation) bool { return x.Property == "L1" }) {
		t.Errorf("the judge found %v, want a violation of L1", v.Violations)
		return
	}
	t.Log(v.Violations[0])
}
