package python_test

import (
	"encoding/json/jsontext"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/wait"
)

// library writes a module named lib, and returns the line that puts it into sys.path. It needs the sandbox "process".
// testing/internal/libraries has tests with real libraries.
func library(t *testing.T, code string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "lib.py"), []byte(code), 0o644); err != nil {
		t.Fatal(err)
	}

	written := time.Now()
	wait.Until(t, "the file is older than any run, by the clock of the file system", func() bool {
		var now unix.Timespec
		return unix.ClockGettime(unix.CLOCK_REALTIME_COARSE, &now) == nil && now.Nano() > written.UnixNano()
	})
	return fmt.Sprintf("import sys; sys.path.append(%q)\n", dir)
}

// with returns a copy of a job with other data.
func (j testRun) with(data string) *testRun {
	j.Data = jsontext.Value(data)
	return &j
}

// coldReason returns why an attempt had a cold start, or "" if it had none.
func coldReason(o wire.Outcome) wire.ColdReason {
	if o.ColdStart == nil {
		return ""
	}
	return o.ColdStart.Reason
}

// wantRun runs a job that must complete with this result, after this kind of start. It returns the output.
func wantRun(t *testing.T, r *python.Runtime, j *testRun, result string, cold wire.ColdReason) string {
	t.Helper()
	o, lines := run(t, r, j)
	if string(o.Result) != result || coldReason(o) != cold {
		t.Fatalf("got %s after the cold start %q, want %s after %q: %+v\n%s", o.Result, coldReason(o), result, cold, o.Error, outputText(lines))
	}
	return outputText(lines)
}
