package membership

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Two of three expected founders form no cluster.
func TestFewerNodesThanExpectedFormNoCluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3)
	ctx, cancel := context.WithTimeoutCause(t.Context(), 4*formPause, errors.New("waited enough"))
	defer cancel()
	failed := make(chan error, 2)
	for _, name := range []string{"n1", "n2"} { // the port of n3 is open, and nothing answers there
		go func() {
			c, err := Start(ctx, s.config(name))
			if err == nil {
				c.Stop()
			}
			failed <- err
		}()
	}
	for range 2 {
		if err := <-failed; err == nil || !strings.Contains(err.Error(), "belongs to no cluster yet") || !strings.Contains(err.Error(), "waited enough") {
			t.Fatalf("got error %v, want one that names the missing cluster and the cause of the context", err)
		}
	}
	s.start("n1", "n2", "n3") // the first attempt does not prevent a second
	s.waitMembers("n1", "n2", "n3")
}

// A founder logs which nodes it waits for, once for each change.
func TestAFounderLogsWhatItWaitsFor(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := newSetup(t, 3)
	cfg := s.config("n2")
	noError(t, s.config("n1").listener.Close()) // nothing listens at the address of n1
	silent := s.config("n3").listener
	var log logged.Log
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	started := make(chan error, 1)
	go func() {
		_, err := s.tryStart(cfg)
		started <- err
	}()
	wait.Until(t, "n2 logs that it waits for n3", func() bool { return strings.Contains(log.String(), cfg.Join[2]) })
	noError(t, silent.Close())
	s.expect = 3
	s.start("n1", "n3")
	noError(t, <-started)
	last, changes := "", 0
	for line := range strings.Lines(log.String()) {
		_, note, found := strings.Cut(line, "waits_for=")
		if !found {
			continue
		}
		if note == last || !strings.Contains(line, "level=INFO") {
			t.Errorf("got the line %q, want level INFO and another waits_for than before", line)
		}
		last, changes = note, changes+1
	}
	if !strings.Contains(log.String(), "no answer from") || changes < 2 {
		t.Errorf("got the log %q, want \"no answer from\" and at least 2 different waits_for", log.String())
	}
}

// Three nodes form a cluster although the founder crashed before. Each case is a state that a crash can leave on
// disk.
func TestACrashDoesNotPreventForming(t *testing.T) {
	setting.Long(t)
	storeFounding := func(t *testing.T, s *setup, onlyTerm bool) {
		cfg := s.cfgs["n1"]
		noError(t, os.MkdirAll(filepath.Join(cfg.Dir, raftDir), 0o700))
		store, err := openLog(filepath.Join(cfg.Dir, raftDir))
		noError(t, err)
		defer store.Close()
		if onlyTerm {
			noError(t, store.SetUint64([]byte("CurrentTerm"), 1))
			return
		}
		var members []Member
		var group raft.Configuration
		for _, name := range []string{"n1", "n2", "n3"} {
			m := s.cfgs[name].Self
			m.Name, m.Raft = name, s.cfgs[name].Addr
			members = append(members, m)
			group.Servers = append(group.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(m.Raft)})
		}
		data, err := encode(founding(members))
		noError(t, err)
		config := raft.DefaultConfig()
		config.LocalID = "n1"
		noError(t, raft.BootstrapCluster(config, foundingStore{store, data}, store, raft.NewInmemSnapshotStore(), nil, group))
	}
	for _, test := range []struct {
		name  string
		crash func(*testing.T, *setup)
	}{
		{"the founder stored only the term", func(t *testing.T, s *setup) { storeFounding(t, s, true) }},
		{"the founder stored the cluster and told no other node", func(t *testing.T, s *setup) { storeFounding(t, s, false) }},
		{"the founder stored the cluster and was down while the others waited", func(t *testing.T, s *setup) {
			storeFounding(t, s, false)
			ctx, cancel := context.WithTimeout(t.Context(), 3*formPause)
			defer cancel()
			var both sync.WaitGroup
			for _, name := range []string{"n2", "n3"} {
				both.Go(func() {
					if c, err := Start(ctx, s.config(name)); err == nil {
						c.shut(false)
						t.Errorf("%s started without the founder", name)
					}
				})
			}
			both.Wait()
		}},
		{"all nodes stored the cluster, and the founder starts last", func(t *testing.T, s *setup) {
			storeFounding(t, s, false)
			s.start("n1", "n2", "n3")
			s.leader()
			s.kill("n1", "n2", "n3")
			s.start("n2", "n3")
			s.leader()
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s := newSetup(t, 3)
			test.crash(t, s)
			names := []string{"n1", "n2", "n3"}
			for name := range s.nodes {
				names = slices.DeleteFunc(names, func(n string) bool { return n == name })
			}
			s.start(names...)
			s.waitMembers("n1", "n2", "n3")
		})
	}
}

func founding(members []Member) command { return foundCluster{ID: "formed-before", Members: members} }
