package prepared

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// Two releases with different logs. Both wrote stores of another form.
const (
	release060 = "20fb4002"
	release050 = "d231937d"
)

// stoppedNode returns the Config for the data directory that a release has left.
func stoppedNode(t *testing.T, release string) Config {
	t.Helper()
	dir := t.TempDir()
	archive := filepath.Join("../../../testing/golden/releases", release, "single.tar.gz")
	if out, err := exec.Command("tar", "-xzf", archive, "--no-same-owner", "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	return Config{
		StateDir:  filepath.Join(dir, "data1/state"),
		StreamDir: filepath.Join(dir, "data1/nats/jetstream/BELFRY/streams/BELFRY_EVENTS"),
		DiskSize:  func(string) (int64, int64, error) { return 100 << 30, 50 << 30, nil },
		Progress:  func(clock.Progress) {},
		Logger:    slog.New(slog.DiscardHandler),
	}
}

func mustBuild(t *testing.T, cfg Config) uint64 {
	t.Helper()
	seq, err := Build(t.Context(), cfg)
	if err != nil || seq == 0 {
		t.Fatalf("the preparation ends at %d with %v", seq, err)
	}
	return seq
}

func adoption(cfg Config) Adoption {
	return Adoption{StateDir: cfg.StateDir, Waits: func() {}, Replacing: func() error { return nil }, Logger: cfg.Logger}
}

// lastCommit returns the last commit of a store, or "" for one that this release cannot read.
func lastCommit(t *testing.T, path string) string {
	t.Helper()
	dir := store.OnDisk(path)
	dir.ReadOnly = true
	opened, err := dir.Open(slog.Default(), func() {})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()

	state, err := projection.Open(opened.Rows())
	if err != nil {
		return ""
	}
	return state.LastCommit
}

func wantPrepared(t *testing.T, cfg Config, want int) {
	t.Helper()
	if found, err := folders(cfg.StateDir); len(found) != want || err != nil {
		t.Errorf("the prepared stores are %v with %v, want %d", found, err, want)
	}
}

func damageTables(t *testing.T, path string) {
	t.Helper()
	tables, _ := filepath.Glob(filepath.Join(path, "*.sst"))
	for _, table := range tables {
		if err := os.Truncate(table, 10); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOnlyTheAdoptionReplacesTheStore(t *testing.T) {
	cfg := stoppedNode(t, release060)

	mustBuild(t, cfg)
	want := lastCommit(t, ownFolder(cfg.StateDir))
	if store.OnDisk(cfg.StateDir).IsCurrent() {
		t.Fatal("the preparation has replaced the node's store")
	}

	if err := adoption(cfg).Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := lastCommit(t, cfg.StateDir); got != want || got == "" {
		t.Errorf("the node's store ends at commit %q, want %q", got, want)
	}
	if _, err := Build(t.Context(), cfg); !errors.Is(err, ErrNotNeeded) {
		t.Errorf("a preparation after the upgrade ends with %v, want %v", err, ErrNotNeeded)
	}
	wantPrepared(t, cfg, 0)
}

func TestAnAdoptionContinuesAfterAKill(t *testing.T) {
	for _, lost := range []string{"marker.manifest.*", "marker.*", "[^p]*"} {
		cfg := stoppedNode(t, release060)
		mustBuild(t, cfg)
		want := lastCommit(t, ownFolder(cfg.StateDir))

		if err := store.OnDisk(cfg.StateDir).ReplaceWith(store.OnDisk(ownFolder(cfg.StateDir))); err != nil {
			t.Fatal(err)
		}
		files, _ := filepath.Glob(filepath.Join(cfg.StateDir, lost))
		for _, file := range files {
			_ = os.Remove(file)
		}

		if err := adoption(cfg).Run(t.Context()); err != nil || lastCommit(t, cfg.StateDir) != want {
			t.Errorf("without %s, the next adoption ends with %v, want the prepared store", lost, err)
		}
	}
}

func TestAPreparationBeginsAgainIfItCannotContinue(t *testing.T) {
	for name, spoil := range map[string]func(*testing.T, *Config){
		"the log is replaced":  func(t *testing.T, cfg *Config) { cfg.StreamDir = stoppedNode(t, release060).StreamDir },
		"the store is damaged": func(t *testing.T, cfg *Config) { damageTables(t, ownFolder(cfg.StateDir)) },
	} {
		t.Run(name, func(t *testing.T) {
			cfg := stoppedNode(t, release050)
			mustBuild(t, cfg)
			spoil(t, &cfg)

			mustBuild(t, cfg)

			fresh := cfg
			fresh.StateDir = t.TempDir()
			mustBuild(t, fresh)
			if got, want := lastCommit(t, ownFolder(cfg.StateDir)), lastCommit(t, ownFolder(fresh.StateDir)); got != want {
				t.Errorf("the prepared store ends at commit %q, want %q", got, want)
			}
		})
	}
}

func TestADamagedPreparedStoreIsNotAdopted(t *testing.T) {
	cfg := stoppedNode(t, release060)
	mustBuild(t, cfg)
	damageTables(t, ownFolder(cfg.StateDir))

	if err := adoption(cfg).Run(t.Context()); err == nil {
		t.Error("the adoption succeeds")
	}
	wantPrepared(t, cfg, 0)
}

func TestAPreparationLeavesTheNodeItsDisk(t *testing.T) {
	for name, roomy := range map[string]int{"the disk is full at first": 0, "the disk fills meanwhile": 1} {
		cfg := stoppedNode(t, release060)
		looks := 0
		cfg.DiskSize = func(string) (total, free int64, err error) {
			if looks++; looks <= roomy {
				return 100 << 30, 50 << 30, nil
			}
			return 100 << 30, headroomMax - 1, nil
		}

		if _, err := Build(t.Context(), cfg); err == nil || !strings.HasPrefix(err.Error(), "disk full") {
			t.Errorf("%s: got %v, want a full disk", name, err)
		}
		wantPrepared(t, cfg, 0)
	}
}

func TestARunningPreparationIsLeftAlone(t *testing.T) {
	cfg := stoppedNode(t, release060)
	mustBuild(t, cfg)
	unlock, err := lock(cfg.StateDir)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := Build(t.Context(), cfg); !errors.Is(err, ErrRunning) {
		t.Errorf("a second preparation ends with %v, want %v", err, ErrRunning)
	}
	if err := Discard(cfg.StateDir); !errors.Is(err, ErrRunning) {
		t.Errorf("Discard ends with %v, want %v", err, ErrRunning)
	}

	start := adoption(cfg)
	start.Waits = unlock
	if err := start.Run(t.Context()); err != nil || !store.OnDisk(cfg.StateDir).IsCurrent() {
		t.Errorf("a start that waits for the preparation ends with %v, want the prepared store", err)
	}
}

func TestAnInterruptedPreparationKeepsItsStore(t *testing.T) {
	cfg := stoppedNode(t, release060)
	mustBuild(t, cfg)
	interrupted, interrupt := context.WithCancel(t.Context())
	interrupt()

	_, _ = Build(interrupted, cfg)

	wantPrepared(t, cfg, 1)
}

func TestARestartKeepsTheStoreOfTheNextRelease(t *testing.T) {
	cfg := stoppedNode(t, release060)
	next := filepath.Join(cfg.StateDir, "prepared-0123456789abcdef")
	mustBuild(t, cfg)
	if err := errors.Join(adoption(cfg).Run(t.Context()), os.Mkdir(next, 0o700)); err != nil {
		t.Fatal(err)
	}

	if err := adoption(cfg).Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantPrepared(t, cfg, 1)

	if err := Discard(cfg.StateDir); err != nil {
		t.Fatal(err)
	}
	wantPrepared(t, cfg, 0)
}
