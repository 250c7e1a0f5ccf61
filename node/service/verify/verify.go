package verify

import (
	"context"
	"encoding/gob"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os/exec"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/machine"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
)

// Sampler returns a hash of the node's state. It is a scheduler.
type Sampler interface {
	Sample(ctx context.Context) (scheduler.Sample, error)
}

// Scope says what to judge.
type Scope struct {
	// Target is the last sequence. A log without its beginning is judged up to its end, where its last cut is.
	Target uint64
	// Seal is one that the log must have, or nil.
	Seal *eventlog.Seal
}

// Config says how a node has its log judged.
type Config struct {
	// Command makes the command of a process that calls Serve with its standard input and output. Defaults to a
	// goroutine of this process, which has no limit of memory.
	Command func() *exec.Cmd
	// Memory is what the process may use, in bytes. Defaults to a quarter of the machine's memory.
	Memory int64
}

// FullError says that the process has reached its limit of memory, or that the kernel has killed it to free memory.
type FullError struct {
	Memory        int64  // the limit, in bytes
	Checked, Last uint64 // the process came to the first of these sequences
}

func (e *FullError) Error() string {
	return fmt.Sprintf("%d MiB of memory suffice for %d of %d commits", e.Memory>>20, e.Checked, e.Last)
}

// CrashError says that the process has ended by itself, which is a defect.
type CrashError struct {
	Err    error
	Output string // what it has printed, such as a stack
}

func (e *CrashError) Error() string {
	return fmt.Sprintf("the process of the log verifier has ended: %v", e.Err)
}

// triesMax bounds how often Verify begins, since purges remove what it has yet to read.
const triesMax = 3

// Verify judges the log, and compares the node's state with it. It calls progress with the
// counts so far, a few times a second. The error is a FullError, a CrashError, that of the log, or the cause of ctx.
func (c Config) Verify(ctx context.Context, log eventlog.Log, node Sampler, scope Scope, progress func(api.AuditVerdict)) (api.AuditVerdict, error) {
	for try := 1; ; try++ {
		if verdict, err := c.verify(ctx, log, node, scope, progress); !errors.Is(err, errPurged) || try == triesMax {
			return verdict, err
		}
	}
}

func (c Config) verify(ctx context.Context, log eventlog.Log, node Sampler, scope Scope, progress func(api.AuditVerdict)) (api.AuditVerdict, error) {
	if c.Memory == 0 {
		c.Memory = machine.Memory() / 4
	}
	p, err := c.start(ctx)
	if err != nil {
		return api.AuditVerdict{}, fmt.Errorf("the process of the log verifier did not start: %w", err)
	}
	reading, stop := context.WithCancel(ctx)
	defer stop()
	received := make(chan report, 1)
	go func() {
		received <- receive(p.out, progress)
		stop() // the process reads no more
	}()
	r := &reader{log: log, node: node, target: scope.Target, to: gob.NewEncoder(p.in)}
	err = r.read(reading, scope.Seal)
	ended := r.cut || reading.Err() != nil // before the log
	_ = p.in.Close()
	last, exit := <-received, p.end()
	switch {
	case last.Ended:
		return last.Verdict, nil
	case ctx.Err() != nil:
		return last.Verdict, context.Cause(ctx)
	case err != nil && !ended:
		return last.Verdict, err
	case last.Full || exit.killed:
		return last.Verdict, &FullError{Memory: c.Memory, Checked: last.Verdict.Checked, Last: r.target}
	}
	return last.Verdict, &CrashError{Err: exit.err, Output: exit.output}
}

// receive returns the last report of the process.
func receive(out io.Reader, progress func(api.AuditVerdict)) (last report) {
	for reports := jsontext.NewDecoder(out); !last.Ended && !last.Full; {
		var r report
		if json.UnmarshalDecode(reports, &r) != nil {
			return last
		}
		if last = r; !r.Ended {
			progress(r.Verdict)
		}
	}
	return last
}
