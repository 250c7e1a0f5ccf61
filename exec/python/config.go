package python

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/sys/machine"
)

// Limits and times of the runtime, each with its reason.
const (
	// checkMax is how much processor time the parser may use for code.
	checkMax = 5 * time.Second
	// checkerIdle is how long the workers of checks wait for another one. It spans the pauses within a deploy.
	checkerIdle = 2 * time.Second
	// processesStandard and filesStandard are the limits of functions that set none.
	processesStandard = 64
	filesStandard     = 256
	// retryAfterMax is the longest delay before the next attempt that code can ask for. Nodes
	// accept the same.
	retryAfterMax = 30 * 24 * time.Hour
	// idleMax is how many warm workers can wait, however little memory they take. Each has open files in
	// this process.
	idleMax = 256
	// forkedBytes is what a worker shares with the process that forked it. The kernel counts it for both.
	forkedBytes = 10 << 20
	// A worker's memory is measured after each grownEvery runs, and after a run that takes grownAfter. The worker is retired
	// if it has leaked half of what its limit left after loading, at least grownBytesMin. Without a limit, that is grownBytes.
	grownEvery    = 64
	grownAfter    = 20 * time.Millisecond
	grownBytes    = 256 << 20
	grownBytesMin = 4 << 20
	// exitMax is how long a process may take to exit after it has closed its pipe.
	exitMax = time.Second
	// reapMax is how long a run waits for its killed process to end.
	reapMax = 5 * time.Second
	// responseBytesMax bounds a message of a worker. The longest ones are a result of 256 KiB, and
	// 32 Ki characters of output in their longest JSON form.
	responseBytesMax = 1 << 20
	// lineBytesMax bounds a line of output. Longer ones are cut into several lines.
	lineBytesMax = 16 << 10
	// liveBytesMax bounds what followers see of a line that has no end yet.
	liveBytesMax = 2 << 10
)

// Config of a Runtime.
type Config struct {
	// Python is the interpreter: a path, or a name to look up in PATH.
	// Defaults to "python3".
	Python string
	// Dir holds the shim and the workers' directories. New and Close remove those, and Close also Dir if it is empty
	// then. Only one runtime may use it at a time. Defaults to a new temporary directory. A standalone executor keeps
	// that default, because a second process of its name would delete a directory named after it.
	Dir string
	// Idle is how many warm workers can wait for their next run, whatever memory they take. Defaults to
	// four times the number of processors, at least 16.
	Idle int
	// IdleBytes is how much memory warm workers can take together if there are more than Idle. A worker
	// takes about 4 MB, and what its code keeps. Defaults to an eighth of the machine's memory.
	IdleBytes int64
	// IdleConnected is how many idle workers may keep a connection to a server, such as a database. Defaults to twice the
	// number of processors, at least 8.
	IdleConnected *int
	// IdleFor is how long a worker is kept without a run. Defaults to 5m.
	IdleFor time.Duration
	// RunsMax is how many runs a worker serves. Defaults to 10,000.
	RunsMax int
	// Sandbox is the level of functions that do not ask for a higher one. Defaults to restricted, or
	// to the next lower level that the machine supports.
	Sandbox Level
	// NewInstallation says that no function has run under a release up to 0.5.0. Without root and before Linux 6.12, those
	// fell back to the level process. That stays the default of Sandbox there, unless this is set. Defaults to false.
	NewInstallation bool
	// Protected are Belfry's own files and directories. Without root, Landlock keeps functions from them, unless Sandbox
	// is none or process, or they lie below a directory in which functions can create files. From restricted on,
	// those below a readable directory, such as /opt, stay readable.
	// Empty paths are ignored. Defaults to none.
	Protected []string
	// Read and Write are absolute paths outside of the workers' directories. In the levels
	// restricted and isolated, functions may read the former, and read and change the latter.
	Read  []string
	Write []string
	// OnDemand saves the memory of Python until the first run or check, which then waits for its start. Defaults to false.
	OnDemand bool
	// StartMax is how long Python may take to start. Defaults to 1m: a machine is slow while many
	// processes start at once.
	StartMax time.Duration
	// StopMax is how long code may take to end after it was asked to, unless its RunSpec has KillAfterMS. Then it is killed.
	// Defaults to 1s.
	StopMax time.Duration
	// ExitMax is how long a worker may take for sys.excepthook, threads and atexit handlers. Then it is killed. Defaults to 5s.
	ExitMax time.Duration
	// Env and Secrets are variables for functions. Each function gets those that its RunSpec names.
	// The values of Secrets are masked in output and errors, and the leader encrypts them in results and data.
	Env, Secrets map[string]string
	// MixedSecrets says that Secrets may also have plain settings. They are then only masked in output and errors.
	MixedSecrets bool
	// Packages says where the packages of functions come from, and where they are kept.
	Packages packages.Config
	// Logger gets warnings, such as that a worker ended by itself, and the output that belongs to no run.
	// Defaults to slog.Default().
	Logger *slog.Logger

	processors int // tests replace the machine's number
}

// SettingError is an error of New that lasts until somebody changes the Config, or what it names on this machine.
type SettingError struct{ Err error }

func (e *SettingError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *SettingError) Unwrap() error { return e.Err }

// WithDefaults returns c with its empty fields set. New chooses the defaults of Dir and Sandbox.
func (c Config) WithDefaults() Config {
	if c.Python == "" {
		c.Python = "python3"
	}
	if c.processors == 0 {
		c.processors = runtime.NumCPU()
	}
	if c.Idle == 0 {
		c.Idle = max(16, 4*runtime.NumCPU())
	}
	if c.IdleBytes == 0 {
		c.IdleBytes = machine.Memory() / 8
	}
	if c.IdleConnected == nil {
		c.IdleConnected = new(2 * max(4, runtime.NumCPU()))
	}
	if c.IdleFor == 0 {
		c.IdleFor = 5 * time.Minute
	}
	if c.RunsMax == 0 {
		c.RunsMax = 10_000
	}
	if c.StartMax == 0 {
		c.StartMax = time.Minute
	}
	if c.StopMax == 0 {
		c.StopMax = time.Second
	}
	if c.ExitMax == 0 {
		c.ExitMax = 5 * time.Second
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	return c
}

// Validate returns the first mistake in c. Call it after WithDefaults.
func (c Config) Validate() error {
	switch {
	case c.Idle < 0:
		return errors.New("python: idle must not be negative: give 1 or more, or 0 for the default")
	case c.IdleBytes < 0:
		return errors.New("python: memory of idle workers must not be negative: give 1 or more, or 0 for the default")
	case c.IdleConnected != nil && *c.IdleConnected < 0:
		return errors.New("python: idle workers with a connection must not be negative: give 0 or more")
	case c.ExitMax < 0:
		return errors.New("python: exit time must not be negative: give a duration, or 0 for the default")
	case c.IdleFor < 0:
		return errors.New("python: idle time must not be negative: give a duration, or 0 for the default")
	case c.StartMax < 0:
		return errors.New("python: start time must not be negative: give a duration, or 0 for the default")
	case c.StopMax < 0:
		return errors.New("python: stop time must not be negative: give a duration, or 0 for the default")
	case c.RunsMax < 0:
		return errors.New("python: runs of a worker must not be negative: give 1 or more, or 0 for the default")
	case c.Sandbox != "" && c.Sandbox.rank() < 0:
		return fmt.Errorf("python: there is no sandbox %q: use none, process, restricted or isolated", c.Sandbox)
	}
	return c.Packages.Validate()
}
