package cluster

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/internal/slowdisk"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// Process is a process of the belfry binary: a single node, a member of a cluster, or an executor.
type Process struct {
	t    testing.TB
	Dir  string // its data directory
	URL  string // of NATS
	HTTP string // host:port
	Raft string
	// Args are further flags, after those for the name, the addresses and the directory.
	Args []string
	// Program is the path of the binary. Defaults to Binary.
	Program string

	// Name is the name of a cluster member, else "".
	Name   string
	routes string // the address for the NATS routes between members

	slowDisk *slowdisk.Disk // nil until SlowDisk is called

	line   []string // of belfry exec and belfry node; nil for belfry up
	cmd    *exec.Cmd
	stderr *logged.Log
	ended  chan error
	begun  time.Time
	ready  <-chan string
	// Startup is how long the last start took, from exec to the line "ready".
	Startup time.Duration
}

// WriteProgram writes a script that can be run at once. Without the lock, a process that another test starts in this
// moment would still have the file open, and the kernel would refuse to run it: "text file busy".
func WriteProgram(t testing.TB, file, script string) {
	t.Helper()
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(file, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
}

// New prepares a process with addresses of its own and an empty directory.
func New(t testing.TB, args ...string) *Process {
	t.Helper()
	Binary(t)
	p := &Process{t: t, Dir: filepath.Join(t.TempDir(), "data"), Args: args}
	addrs := port.Free(t, 3)
	p.URL, p.HTTP, p.Raft = "nats://"+addrs[0], addrs[1], addrs[2]
	return p
}

// Executor prepares an executor of this node, as a process of its own.
func (p *Process) Executor(name string, args ...string) *Process {
	return &Process{
		t: p.t, Dir: p.Dir, URL: p.URL, HTTP: p.HTTP, Raft: p.Raft, Args: args, Program: p.Program,
		line: []string{"exec", "--nats", p.URL, "--data", p.Dir, "--name", name, "--sandbox", "process"},
	}
}

// AppExecutor prepares an executor of an application.
func (p *Process) AppExecutor(name, module string, args ...string) *Process {
	e := p.Executor(name, args...)
	e.line = []string{"exec", "--nats", p.URL, "--data", p.Dir, "--name", name, "--app", module}
	return e
}

// ExecutorAt prepares an executor that connects to another address of NATS.
func (p *Process) ExecutorAt(url, name string, args ...string) *Process {
	e := p.Executor(name, args...)
	e.URL, e.line = url, []string{"exec", "--nats", url, "--name", name, "--sandbox", "process"}
	return e
}

// command prepares the belfry process.
func (p *Process) command() *exec.Cmd {
	args := append(slices.Clone(p.line), p.Args...)
	if p.line == nil {
		args = p.up()
	}
	if p.Program != "" {
		return exec.Command(p.Program, args...)
	}
	return exec.Command(Binary(p.t), args...)
}

func (p *Process) up() []string {
	return append([]string{
		"up", "--data", p.Dir, "--sandbox", "process", // functions write a journal outside of their directory
		"--nats-addr", strings.TrimPrefix(p.URL, "nats://"),
		"--http-addr", p.HTTP, "--raft-addr", p.Raft,
	}, p.Args...)
}

// startTimeout bounds a start; a loaded machine with the race detector is slow.
const startTimeout = wait.Timeout

// Start runs the process and returns when it is ready. The end of the test stops it.
func (p *Process) Start() {
	p.t.Helper()
	if err := p.Try(); err != nil {
		p.t.Fatal(err)
	}
}

// Try is Start, but returns an error with the output of a process that does not start.
func (p *Process) Try() error {
	p.t.Helper()
	if err := p.Begin(); err != nil {
		return err
	}
	return p.Ready()
}

// Begin runs the process and returns at once. Call Ready next.
func (p *Process) Begin() error {
	p.t.Helper()
	p.cmd = p.command()
	p.stderr = &logged.Log{}
	p.cmd.Stderr = p.stderr
	stdout, err := p.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	p.begun = time.Now()
	if err := p.startCommand(); err != nil {
		return err
	}
	ready := make(chan string, 1)
	p.ready, p.ended = ready, make(chan error, 1)
	go func(cmd *exec.Cmd, ended chan<- error) {
		scanner := bufio.NewScanner(stdout)
		for scanner.Scan() {
			if strings.HasPrefix(scanner.Text(), "ready ") {
				ready <- scanner.Text()
			}
		}
		ended <- cmd.Wait()
	}(p.cmd, p.ended)
	stderr := p.stderr
	p.t.Cleanup(func() {
		p.Kill()
		if _, report, found := strings.Cut(stderr.String(), "WARNING: DATA RACE"); found { // a killed process has no exit status that tells
			p.t.Errorf("belfry has a data race:%s", report)
		}
	})
	return nil
}

// Ready waits until the process that Begin ran is ready. If it ends instead, the error has
// its output.
func (p *Process) Ready() error {
	p.t.Helper()
	select {
	case <-p.ready:
		p.Startup = time.Since(p.begun)
		return nil
	case err := <-p.ended:
		p.cmd = nil
		return fmt.Errorf("belfry ended with %w: %s", err, p.stderr)
	case <-time.After(startTimeout):
		return fmt.Errorf("belfry is not ready after %v: %s", startTimeout, p.stderr)
	}
}

// StartError runs a process that must refuse to start, with this exit status and one line on standard error, which it
// returns. A first start must leave the data directory as it was.
func (p *Process) StartError(status int) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	c := p.command()
	before := files(p.Dir)
	cmd := exec.CommandContext(ctx, c.Path, c.Args[1:]...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	if code := cmd.ProcessState.ExitCode(); code != status {
		p.t.Errorf("belfry ends with %d (%v), want %d; it printed %s%s", code, err, status, &stdout, &stderr)
	}
	var printed []string
	for line := range strings.Lines(stderr.String()) {
		if !strings.HasPrefix(line, "time=") { // else it is a line of the log
			printed = append(printed, strings.TrimSuffix(line, "\n"))
		}
	}
	if len(printed) != 1 || stdout.Len() > 0 {
		p.t.Errorf("belfry prints %q on standard error and %q on standard output, want one line and nothing", printed, &stdout)
	}
	if after := files(p.Dir); !slices.Equal(before, after) && !slices.Contains(before, datadir.IdentityFile) {
		p.t.Errorf("the data directory had the files %q before the refused start, and has %q now", before, after)
	}
	return strings.Join(printed, "\n")
}

// files returns the names of the files in a directory; none if it is missing.
func files(dir string) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// KillAfterOutput runs the process and kills it some time after it has printed a text on standard error.
func (p *Process) KillAfterOutput(text string, later time.Duration) {
	p.t.Helper()
	cmd, stderr := p.command(), new(logged.Log)
	cmd.Stderr = stderr
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for deadline := time.After(startTimeout); !strings.Contains(stderr.String(), text); {
		select {
		case err := <-ended:
			p.t.Fatalf("belfry ended with %v before it printed %q: %s", err, text, stderr)
		case <-deadline:
			_ = cmd.Process.Kill() // it may have ended by itself
			p.t.Fatalf("belfry has not printed %q after %v: %s", text, startTimeout, stderr)
		case <-time.After(time.Millisecond):
		}
	}
	time.Sleep(later)      // real processes, real time
	_ = cmd.Process.Kill() // it may have ended by itself
	if err := <-ended; err == nil {
		p.t.Fatalf("belfry ended by itself after %q, want it to run until it is killed: %s", text, stderr)
	}
}

// Kill ends the process with SIGKILL. It may be called again.
func (p *Process) Kill() { _ = p.end(syscall.SIGKILL) } // a killed process always returns an error

// Stop ends the process with SIGTERM. The error has its exit status.
func (p *Process) Stop() error { return p.end(syscall.SIGTERM) }

func (p *Process) end(sig syscall.Signal) error {
	if p.cmd == nil || p.cmd.Process == nil {
		return nil
	}
	_ = p.cmd.Process.Signal(sig) // it may have ended by itself
	defer func() { p.cmd = nil }()
	select {
	case err := <-p.ended:
		return err
	case <-time.After(startTimeout):
		_ = p.cmd.Process.Kill()
		return fmt.Errorf("belfry had not ended %v after the signal %v, and was killed: %w", startTimeout, sig, <-p.ended)
	}
}

// Freeze pauses the process with SIGSTOP until Thaw is called.
func (p *Process) Freeze() { _ = p.cmd.Process.Signal(syscall.SIGSTOP) } // it may have ended by itself

// Thaw resumes a frozen process.
func (p *Process) Thaw() { _ = p.cmd.Process.Signal(syscall.SIGCONT) } // likewise

// Wait waits until the process ends by itself.
func (p *Process) Wait(timeout time.Duration) error {
	p.t.Helper()
	select {
	case err := <-p.ended:
		p.cmd = nil
		return err
	case <-time.After(timeout):
		p.t.Fatalf("belfry has not ended after %v", timeout)
		return nil
	}
}

// Runs reports whether the process was started and has not ended.
func (p *Process) Runs() bool {
	if p.cmd == nil {
		return false
	}
	select {
	case err := <-p.ended:
		p.ended <- err
		return false
	default:
		return true
	}
}

// Pid returns the id of the process.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Stderr returns what the process has printed on standard error.
func (p *Process) Stderr() string { return p.stderr.String() }

// Conn connects to NATS as any program on this machine does.
func (p *Process) Conn() *nats.Conn {
	p.t.Helper()
	nc, err := nats.Connect(p.URL, nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond), nats.RetryOnFailedConnect(true))
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(nc.Close)
	return nc
}

// Client returns a client of a user.
func (p *Process) Client(user string) *client.Client {
	p.t.Helper()
	return client.New(p.Conn(), user)
}

// Belfry runs a client command of the binary and returns what it printed and
// its exit status.
func (p *Process) Belfry(args ...string) (stdout, stderr string, status int) {
	p.t.Helper()
	cmd := exec.Command(Binary(p.t), args...)
	cmd.Env = append(os.Environ(), "BELFRY_NATS="+p.URL)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil && cmd.ProcessState == nil {
		p.t.Fatal(err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}
