package python_test

import (
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/wait"
)

// open returns a runtime that is closed when the test ends.
func open(t *testing.T, cfg python.Config) *python.Runtime {
	t.Helper()
	r, err := python.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// launcher returns a program that starts Python through a command, such as env.
func launcher(t *testing.T, command string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "python")

	syscall.ForkLock.RLock() // else the child of another test may have the file open when it is executed
	defer syscall.ForkLock.RUnlock()

	if err := os.WriteFile(program, []byte("#!/bin/sh\nexec "+command+" python3 \"$@\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	return program
}

// runtimes are those that no test has borrowed at the moment.
type runtimes struct {
	mu   sync.Mutex
	idle []*python.Runtime
}

var spare runtimes

func (s *runtimes) take() (*python.Runtime, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if len(s.idle) == 0 {
		return python.New(python.Config{Secrets: map[string]string{"TOKEN": "hunter2-xyzzy"}})
	}
	r := s.idle[0]
	s.idle = s.idle[1:]
	return r, nil
}

func (s *runtimes) put(r *python.Runtime) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, r)
}

func (s *runtimes) close() {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, r := range s.idle {
		r.Close()
	}
	s.idle = nil
}

// borrow returns a runtime with the secret TOKEN and without workers, which later tests use again. Starting Python takes
// longer than most tests. A test that closes the runtime, checks code or harms the parent process calls open instead.
func borrow(t *testing.T) *python.Runtime {
	t.Helper()
	r, err := spare.take()
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		if t.Failed() { // a run may still be in progress
			r.Close()
			return
		}
		r.ForgetWorkers()
		spare.put(r)
	})
	return r
}

// testRun is an attempt, with the function that answers when its code schedules an item.
type testRun struct {
	wire.RunSpec
	Schedule func(context.Context, wire.Item) (wire.CallbackResult, error)
}

// job returns a valid attempt of a function with this code. Each test has a function of its own.
func job(t *testing.T, code string) *testRun {
	return &testRun{RunSpec: wire.RunSpec{
		Run: "run_1", Attempt: 1, Source: wire.Source{Kind: "item", ID: "sci_1"},
		ScheduledFor: time.Date(2026, 3, 1, 12, 0, 0, 250_000_000, time.UTC),
		Function:     "fun_" + t.Name(), FunctionName: "send mail", Version: 1, Code: code,
		User: jsontext.Value(`{"id":"ada","first_name":"Ada","last_name":"Lovelace"}`), UserID: "ada",
		Data:      jsontext.Value(`{}`),
		TimeoutMS: wait.Timeout.Milliseconds(), MemoryLimit: 512 << 20,
	}}
}

// logTo passes each line that a run prints to a function.
func logTo(line func(wire.LogLine)) exec.Callbacks { return exec.Callbacks{Log: line} }

// discardOutput drops the output of a run.
var discardOutput = logTo(func(wire.LogLine) {})

// execute returns the code of a function with this body.
func execute(body string) string {
	return "def execute(current_user, **kwargs):\n    " + strings.ReplaceAll(body, "\n", "\n    ") + "\n"
}

// warmJobs returns a function that makes a job from a body. All these jobs run the same function, so one worker serves
// them all.
func warmJobs(t *testing.T) func(body string) *testRun {
	j := job(t, "def execute(current_user, **kwargs):\n"+
		"    scope = {'__name__': 'body'}\n"+
		"    exec('def body():\\n    ' + kwargs['body'].replace('\\n', '\\n    '), scope)\n"+
		"    return scope['body']()\n")
	return func(body string) *testRun {
		data, err := json.Marshal(map[string]string{"body": body})
		if err != nil {
			t.Fatal(err)
		}
		j.Data = data
		return j
	}
}

// run runs a job and returns its outcome and output.
func run(t *testing.T, r *python.Runtime, j *testRun) (wire.Outcome, []wire.LogLine) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*wait.Timeout) // more than any job here has
	defer cancel()
	var lines []wire.LogLine
	outcome := r.Run(ctx, &j.RunSpec, exec.Callbacks{Log: func(l wire.LogLine) { lines = append(lines, l) }, Schedule: j.Schedule})
	if outcome.Finished.IsZero() && outcome.Kind != wire.Lost && outcome.Kind != wire.Canceled {
		t.Errorf("got outcome %s without the time of its end", outcome.Kind)
	}
	return outcome, lines
}

// completed runs a job that must complete and reads its result into v.
func completed(t *testing.T, r *python.Runtime, j *testRun, v any) []wire.LogLine {
	t.Helper()
	outcome, lines := run(t, r, j)
	if outcome.Kind != wire.Completed {
		t.Fatalf("got outcome %s, want completed: %+v", outcome.Kind, outcome.Error)
	}
	if err := json.Unmarshal(outcome.Result, v); err != nil {
		t.Fatal(err)
	}
	return lines
}

// failed runs a job that must fail with an error of this type.
func failed(t *testing.T, r *python.Runtime, j *testRun, kind string) *wire.Error {
	t.Helper()
	outcome, _ := run(t, r, j)
	if outcome.Kind != wire.Failed || outcome.Error == nil {
		t.Fatalf("got outcome %s with result %.200s, want failed", outcome.Kind, outcome.Result)
	}
	if outcome.Error.Type != kind {
		t.Fatalf("got error %s (%s), want %s", outcome.Error.Type, outcome.Error.Message, kind)
	}
	return outcome.Error
}

// pidOf runs a job that returns the process id of its worker.
func pidOf(t *testing.T, r *python.Runtime, j *testRun) int {
	t.Helper()
	var pid int
	completed(t, r, j, &pid)
	return pid
}

const getpid = "import os\ndef execute(current_user, **kwargs):\n    return os.getpid()\n"

// watchExit returns a function that waits until a process has ended. It returns false after wait.Timeout.
func watchExit(t *testing.T, pid int) func() bool {
	t.Helper()
	fd, err := unix.PidfdOpen(pid, 0)
	if err == unix.ESRCH {
		return func() bool { return true }
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(fd) })
	return func() bool {
		for {
			n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, int(wait.Timeout.Milliseconds()))
			if err != unix.EINTR {
				return n == 1
			}
		}
	}
}

// outputText returns each line of output as "stream|text".
func outputText(lines []wire.LogLine) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(l.Stream + "|" + l.Text + "\n")
	}
	return b.String()
}

func TestMain(m *testing.M) {
	if os.Getenv("BELFRY_TEST_ABANDON") != "" {
		abandon()
		return
	}
	code := m.Run()
	spare.close()

	if left := leaked(); code == 0 && left != "" {
		fmt.Fprintln(os.Stderr, "goroutines are left after all runtimes were closed:\n"+left)
		code = 1
	}
	os.Exit(code)
}

// leaked waits until no goroutine of the package is left. After wait.Timeout it returns the stacks of all goroutines.
func leaked() string {
	for begun := time.Now(); ; runtime.Gosched() {
		buf := make([]byte, 1<<20)
		all := string(buf[:runtime.Stack(buf, true)])
		if !strings.Contains(all, "exec/python.(") {
			return ""
		}
		if time.Since(begun) > wait.Timeout {
			return all
		}
	}
}

// descriptors returns how many files this process has open.
func descriptors(t *testing.T) int {
	t.Helper()
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	return len(open)
}
