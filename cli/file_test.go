package cli

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

// A file that is too large is refused without reading it. The error names the limit.
func TestTooLargeFilesAreRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(file, 200e6); err != nil { // it has no blocks, so it takes no space
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"large has 200 MB: create-many reads less than 200 MB at once": {"item", "create-many", file},
		"large has 200 MB: Belfry takes at most 256KiB":                {"function", "create", "--name", "f", "--file", file},
		"--data: " + file + " has 200 MB: Belfry takes at most 256KiB": {"function", "run", "f", "--data", "@" + file},
		"large has more than 1048576 bytes":                            {"up", "--data", filepath.Join(t.TempDir(), "d"), "--env-file", file},
	} {
		if status, _, errs := run(t, args...); status != cmdkit.ExitUsage || !strings.Contains(errs, want) || strings.Count(errs, "\n") != 1 {
			t.Errorf("%v: got status %d, %q, want %q", args, status, errs, want)
		}
	}
}

// A file that is small enough to read, but too large for a request, is refused by the same limit.
func TestTooLargeValuesAreRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "large.json")
	if err := os.WriteFile(file, []byte(`{"text":"`+strings.Repeat("x", 1<<20)+`"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"--data has 1024 KiB: Belfry takes at most 256KiB": {"function", "run", "f", "--data", "@" + file},
		"--file has 1024 KiB: Belfry takes at most 256KiB": {"function", "create", "--name", "f", "--file", file},
	} {
		if status, _, errs := run(t, args...); status != cmdkit.ExitUsage || !strings.Contains(errs, want) {
			t.Errorf("%v: got status %d, %q, want %q", args, status, errs, want)
		}
	}
}

// blocked is an input that says when somebody reads it, and never has anything.
type blocked struct{ onRead context.CancelFunc }

func (b blocked) Read([]byte) (int, error) {
	b.onRead()
	select {}
}

// An interrupt ends a command that waits for its input.
func TestAnInterruptedRead(t *testing.T) {
	for _, line := range []string{"item create-many -", "function create --name f --file -", "function run f --data @-"} {
		ctx, cancel := context.WithCancel(t.Context())
		var errs bytes.Buffer
		status := Main(ctx, words("belfry "+line), blocked{cancel}, io.Discard, &errs)
		if status == cmdkit.ExitDone || !strings.Contains(errs.String(), "interrupted: nothing was sent") {
			t.Errorf("%s: got status %d, %q, want that it was interrupted", line, status, &errs)
		}
	}
}

func TestAnInterruptedCheckOfABackup(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var errs bytes.Buffer

	status := Main(ctx, words("belfry backup --check -"), blocked{cancel}, io.Discard, &errs)

	if status != cmdkit.ExitFailed || !strings.Contains(errs.String(), "interrupted: the backup was not checked") {
		t.Errorf("got status %d, %q, want that it was interrupted", status, &errs)
	}
}

func TestAnInterruptEndsTheReadingOfARestore(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var errs bytes.Buffer

	status := Main(ctx, append(words("belfry restore - --data"), t.TempDir()), blocked{cancel}, io.Discard, &errs)

	if status != cmdkit.ExitFailed || !strings.Contains(errs.String(), "interrupted: nothing was restored") {
		t.Errorf("got status %d, %q, want that it was interrupted", status, &errs)
	}
}
