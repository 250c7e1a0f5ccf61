package membership

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The releases e03f9a2 and 1c2c33a write and read events of level 34. This release writes level 35.
const oldLevel, newLevel = 34, 35

// withRelease sets the release of a config: its version, and the level of the events that it writes and reads.
func withRelease(cfg Config, version string, events int) Config {
	cfg.Self.Version, cfg.Formats = version, Formats{Events: Both(events), Executors: Both(1)}
	return cfg
}

// startOldRelease starts three members of the old release, and stops n3.
func startOldRelease(t *testing.T) *setup {
	s := newSetup(t, 3)
	for name, cfg := range s.cfgs {
		s.cfgs[name] = withRelease(cfg, "old", oldLevel)
	}
	s.start("n1", "n2", "n3")
	s.waitMembers("n1", "n2", "n3")
	s.kill("n3")
	return s
}

// wantMixed wants an ErrMixed in one line that names both releases and says what to do.
func wantMixed(t *testing.T, err error) {
	t.Helper()
	if !errors.Is(err, ErrMixed) || errors.Is(err, ErrRefused) || strings.Contains(err.Error(), "\n") ||
		!strings.Contains(err.Error(), "(new) writes events of level 35, node") || !strings.Contains(err.Error(), "(old) reads up to 34: ") ||
		!strings.Contains(err.Error(), "stop all nodes, copy their data directories, and start all with the newer release") {
		t.Fatalf("got error %v, want ErrMixed in one line that names both releases and says what to do", err)
	}
}

// Beside old nodes, a new release refuses to start before it changes the data directory. So the old one can still
// start the node.
func TestANewReleaseDoesNotStartBesideAnOldOne(t *testing.T) {
	t.Parallel()
	s := startOldRelease(t)
	member, joining := withRelease(s.config("n3"), "new", newLevel), withRelease(s.addNode("n4"), "new", newLevel)
	member.Join = nil // the directory has the addresses of the others
	joining.Join = s.join
	for _, cfg := range []Config{member, joining} {
		before, _ := os.ReadFile(filepath.Join(cfg.Dir, raftDir, logFile))
		wantMixed(t, CheckReleases(wait.Context(t), cfg))
		after, _ := os.ReadFile(filepath.Join(cfg.Dir, raftDir, logFile))
		if string(after) != string(before) {
			t.Errorf("CheckReleases changed the directory of %s", cfg.Name)
		}
	}
	_, err := s.tryStart(joining)
	wantMixed(t, err)
	s.start("n3")
	s.waitMembers("n1", "n2", "n3")
}

// An old release that starts beside new nodes learns that it cannot work with them. It does not take this for its
// removal from the cluster, and the new release can start the node.
func TestAnOldReleaseLearnsThatItCannotWorkWithNewOnes(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	s := startOldRelease(t)
	s.kill("n1", "n2")
	for name, cfg := range s.cfgs {
		s.cfgs[name] = withRelease(cfg, "new", newLevel)
	}
	s.start("n1", "n2")
	old, err := s.tryStart(withRelease(s.config("n3"), "old", oldLevel))
	noError(t, err)
	wantMixed(t, old.WaitLeader(wait.Context(t)))
	wantMixed(t, old.Expulsion())
	s.kill("n3")
	s.start("n3")
	wait.Until(t, "n1 knows the version of n3", func() bool { return s.node("n1").State().Members["n3"].Version == "new" })
}

// A node refuses Raft connections from a release that cannot read what it writes, and the other way round.
func TestRaftOfAnotherReleaseIsRefused(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 1)
	s.cfgs["n1"] = withRelease(s.cfgs["n1"], "old", oldLevel)
	s.start("n1")
	n1 := s.node("n1")
	compatible := greeting{V: wireVersion, From: "n2", Formats: n1.cfg.Formats, Cluster: n1.roster.id(), To: "n1", Instance: n1.cfg.Self.Instance}
	noError(t, n1.network.admits(compatible))
	for _, change := range []func(*Formats){
		func(f *Formats) { f.Events.Writes++ },
		func(f *Formats) { f.Events.Reads-- },
		func(f *Formats) { f.Commands.Writes++ },
		func(f *Formats) { f.State.Writes++ },
		func(f *Formats) { f.Executors.Writes++ },
	} {
		incompatible := compatible
		change(&incompatible.Formats)
		if err := n1.network.admits(incompatible); !errors.Is(err, ErrMixed) {
			t.Errorf("formats %+v: got %v, want ErrMixed", incompatible.Formats, err)
		}
	}
}
