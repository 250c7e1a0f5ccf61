package exec

import (
	"context"

	"github.com/belfryhq/belfry/exec/wire"
)

// Runtime executes code; exec/python implements it. Its methods are called concurrently.
type Runtime interface {
	// Version of the language, for people: "3.13.1".
	Version() string

	// Check finds out whether code compiles and defines the function that a run calls, and which
	// modules it lacks. It executes nothing of the code. The error says why the check failed.
	Check(ctx context.Context, c wire.Check) (wire.Checked, error)

	// Run executes one attempt. It returns when everything that the attempt started has ended.
	// It enforces the limits of the RunSpec. When ctx ends, it stops the attempt, with Kind
	// Canceled. Kind is Lost if the runtime itself failed. A Runtime that uses Callbacks.Series
	// returns the outcome of the last attempt.
	Run(ctx context.Context, spec *wire.RunSpec, do Callbacks) wire.Outcome
}

// application is a Runtime that runs the tasks of an installed application. It replaces Config.Pool and Config.Slots.
type application interface {
	Slots() int
	// Standby is how many runs with wire.StartAtOnce it can execute beyond its slots. It is highest at first.
	Standby() int
	Tasks() *wire.App
	TasksChanged() <-chan struct{}
	Relay(ctx context.Context, sender OutboxSender)
}

// sandboxGaps returns wire.Heartbeat.SandboxGaps, or "" for a Runtime that does not report them.
func sandboxGaps(runtime Runtime) string {
	if sandboxed, ok := runtime.(interface{ SandboxGaps() string }); ok {
		return sandboxed.SandboxGaps()
	}
	return ""
}

// WithPackages is a Runtime whose functions may have packages. If those of a run are missing, Run returns an outcome with Preparing.
type WithPackages interface{ Packages() Packages }

// Packages resolves and installs packages; exec/packages implements it. Its methods are called concurrently. Errors have one line.
type Packages interface {
	// Works says whether this machine has the tools. Otherwise the other methods say what is missing.
	Works() bool
	// Resolve returns a lock.
	Resolve(ctx context.Context, r wire.Resolve) (string, error)
	// Build installs the packages of a lock, unless they are there.
	Build(ctx context.Context, lock string) error
	// Sweep removes packages that were not used for long.
	Sweep(ctx context.Context) error
}

// Callbacks tell the executor what the code of an attempt prints, schedules and does. The Runtime must
// not call them after Run has returned.
type Callbacks struct {
	// Log takes a line of output as soon as it is printed. One call at a time.
	Log func(wire.LogLine)
	// Unfinished says that a line has begun or changed and has no end yet, such as a progress bar. lines
	// returns all such lines as they stand then, and nothing once Run has returned. Do not call it
	// within Log or Unfinished.
	Unfinished func(lines func() []wire.LogLine)
	// Progress takes how far the code has come, and never blocks. It may be nil.
	Progress func(wire.Progress)
	// Schedule asks for an item to be stored, and waits for the answer. The only error is the
	// cause for which ctx ended. Safe for concurrent use.
	Schedule func(ctx context.Context, item wire.Item) (wire.CallbackResult, error)
	// Step is Schedule for a step that the code has done. One call at a time.
	Step func(ctx context.Context, step wire.Step) (wire.CallbackResult, error)
	// Calls is Schedule for a portion of a large call_each. One call at a time.
	Calls func(ctx context.Context, calls wire.CallsRequest) (wire.CallbackResult, error)
	// File is Schedule for a chunk of a file that the code attaches or reads. One call at a time.
	File func(ctx context.Context, file wire.FileRequest) (wire.CallbackResult, error)
	// Stopping is closed when the executor begins to stop. The attempt then begins no further step: it ends as HandedBack.
	// It may be nil.
	Stopping <-chan struct{}
	// GraceOver is closed when a stopping executor waits no longer for its runs. Code that was asked to end then gets only
	// the Runtime's default time, whatever its KillAfterMS says. It may be nil.
	GraceOver <-chan struct{}
	// Series offers further attempts. It may be nil.
	Series Series
}

// Series lets a Runtime execute queued attempts one after the other, within one call of Run.
type Series interface {
	// Reserve sets aside the next attempts of the queue, as far as they are like the present one: see wire.RunSpec.Like.
	// If it returns any, the Runtime calls Release once, within some milliseconds, and Next for each that it has kept.
	Reserve(most int) []*wire.RunSpec
	// Next reports the present attempt. The first reserved one takes its place, with this context and these callbacks.
	Next(wire.Outcome) (context.Context, Callbacks)
	// Release gives back the last n reserved attempts, which must not have begun. Reports wait for this call, to share
	// a message. Any goroutine may call it.
	Release(n int)
}
