package python

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Each start has a work directory with a new name. The parent process of a killed runtime may remove the old one after
// the next start.
func TestEachStartHasANewWorkDirectory(t *testing.T) {
	dir := t.TempDir()
	first, err := workDir(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(first); err != nil {
		t.Fatal(err)
	}
	next, err := workDir(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	if next == first {
		t.Errorf("two starts got the same directory %s", next)
	}
}

// A run gets the sandbox level that it asks for, or a higher one. If this machine offers neither, the run fails.
func TestAnUnavailableLevelIsRejected(t *testing.T) {
	why := map[Level]string{LevelNone: "", LevelProcess: "", LevelRestricted: "", LevelIsolated: "no namespaces"}
	s := sandboxes{why: why, level: LevelProcess}
	for want, c := range map[string]struct {
		level   Level
		message string
	}{
		"":           {level: LevelProcess},
		"none":       {level: LevelProcess},
		"process":    {level: LevelProcess},
		"restricted": {level: LevelRestricted},
		"isolated":   {message: "the function wants the sandbox isolated, and this executor reaches process (no namespaces)"},
		"airtight":   {message: "there is no sandbox"},
	} {
		level, err := s.levelFor(want)
		if level != c.level || (err == nil) != (c.message == "") || err != nil && !strings.Contains(err.Error(), c.message) {
			t.Errorf("level %q: got %q and error %v, want %q and error %q", want, level, err, c.level, c.message)
		}
	}
	// If the Config names an unavailable level, the start fails. If it names none, the highest available one is taken.
	cfg := Config{Sandbox: LevelIsolated, Logger: slog.New(slog.DiscardHandler)}
	if _, err := newSandboxes(cfg, hello{Levels: why}, false); err == nil || !strings.Contains(err.Error(), "is not available (no namespaces)") {
		t.Errorf("got error %v, want one because isolated is not available", err)
	}
	cfg.Sandbox, why[LevelRestricted] = "", "no Landlock"
	if s, err := newSandboxes(cfg, hello{Levels: why}, false); err != nil || s.level != LevelProcess {
		t.Errorf("got level %s and error %v without Landlock, want process", s.level, err)
	}
}

// When a runtime is killed, its parent process still kills and removes all that belongs to the users of its workers. No
// other runtime gets these users until the parent process has ended.
func TestUsersAreHeldUntilTheParentHasEnded(t *testing.T) {
	setting.Long(t)
	r, err := New(Config{})
	if err != nil {
		t.Fatal(err)
	}
	if r.resources.users == nil {
		_ = r.Close()
		t.Skip("workers have no users of their own, unless one is root")
	}
	// Other processes lock and free blocks meanwhile, so a search for a free block does not show when this one is free.
	// A connection to the lock does: it ends when the last holder closes the lock.
	name := fmt.Sprintf("@belfry-users-%d", (r.resources.users.first-usersFirst)/usersBlock)
	if err := r.resources.users.lock.Close(); err != nil { // as the end of our process does
		t.Fatal(err)
	}
	lock, err := net.Dial("unix", name)
	if err != nil {
		t.Fatalf("the users of a parent process that is still alive are not locked: %v", err)
	}
	defer func() { _ = lock.Close() }()
	next, err := newUsers()
	if err != nil {
		t.Fatal(err)
	}
	next.close()
	if next.first == r.resources.users.first {
		t.Error("another runtime got the users of a parent process that is still alive")
	}
	r.starter.parents.current.close()
	_ = lock.SetReadDeadline(time.Now().Add(wait.Timeout))
	if _, err := lock.Read(make([]byte, 1)); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the users are still locked after the end of the parent process")
	}
	_ = r.Close()
}
