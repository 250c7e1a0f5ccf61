package python

import (
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// Types of Belfry's own errors. Other types are names of Python classes.
const (
	errorTimeout      = "Timeout"
	errorCrashed      = "WorkerCrashed"
	errorTooLarge     = "ResultTooLarge"
	errorNotJSON      = "ResultNotJSON"
	errorStartFailed  = "WorkerStartFailed"
	errorSandbox      = "SandboxUnavailable"
	errorEnv          = "VariableMissing"
	errorProcessor    = "CPULimitExceeded"
	errorMemory       = "MemoryLimitExceeded"
	errorProcesses    = "ProcessLimitExceeded"
	errorTypeBytesMax = 200

	errorSecretUnreadable = "SecretUnreadable"
	errorSecretsTooLarge  = "SecretsTooLarge"
	errorSecretInData     = "SecretInData"
)

const (
	// errorProgram is the type of Python's error for a program that has failed, as subprocess.run(check=True) raises it.
	errorProgram = "CalledProcessError"
	// errorExit is the type of the exception that sys.exit raises.
	errorExit = "SystemExit"
	// errorLineBytesMax bounds the line of output that is shown in an error, so that a command has space, too.
	errorLineBytesMax = 1 << 10
	// unfitVersionsMax is more than a leader names in one run.
	unfitVersionsMax = 32
)

func failed(kind, message string) wire.Outcome {
	return wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: kind, Message: message}}
}

func lost(err error) wire.Outcome {
	return wire.Outcome{Kind: wire.Lost, Error: &wire.Error{Type: errorStartFailed, Message: err.Error()}}
}

// stopped returns the outcome of a run that was interrupted. If err is nil, the code has ended after
// it was asked to, and the answer says where it was. Otherwise it was killed.
func stopped(ctx context.Context, spec *wire.RunSpec, answer response, err error) wire.Outcome {
	o := interruption(ctx, spec)
	if err != nil {
		o.Stopped = wire.StoppedKilled
		return o
	}
	o.Stopped = wire.StoppedAsked
	if o.Error != nil {
		o.Error.Traceback = cut(timeoutTraceback(answer), wire.TracebackBytesMax)
	}
	return o
}

// interruption returns the outcome of a run whose context has ended.
func interruption(ctx context.Context, spec *wire.RunSpec) wire.Outcome {
	switch cause := context.Cause(ctx); {
	case errors.Is(cause, errTimeout):
		o := failed(errorTimeout, fmt.Sprintf("no result within %s", milliseconds(spec.TimeoutMS)))
		o.Kind = wire.TimedOut
		return o
	case errors.Is(cause, errProcessor):
		return failed(errorProcessor, fmt.Sprintf("the run used more than the %s of processor time that it may: raise the function's cpu_limit", milliseconds(spec.CPULimitMS)))
	}
	return wire.Outcome{Kind: wire.Canceled}
}

// crashed stops the worker, and returns the outcome of a run that it did not answer.
func (w *worker) crashed(err error) wire.Outcome {
	how, killed := w.proc.exit()
	if limit := w.watchdog.exceeded.Load(); limit != nil {
		return failed(limit.Type, limit.Message)
	}

	switch {
	case errors.Is(err, errStart), !w.ready && errors.Is(err, errGone):
		return lost(fmt.Errorf("%w: %s", err, how))
	case !errors.Is(err, errGone):
		how = "it sent " + err.Error()
	case killed:
		how += ": see whether the machine or the container ran out of memory"
	}

	o := failed(errorCrashed, "the Python process ended during the run: "+how)
	w.key.nameLimit(o.Error, w.proc.pipes.out.lastOfPrograms())
	o.Signaled = w.proc.terminated()
	return o
}

// placeBytesMax bounds the place of an error, which has a path and the name of a function.
const placeBytesMax = 500

// bounded returns the answer of a worker, cut to the limits. The shim has cut it already, but the code
// of the run may have forged the answer.
func bounded(answer *wire.Outcome) wire.Outcome {
	var o wire.Outcome
	switch {
	case answer.Error != nil:
		o = wire.Outcome{
			Kind: wire.Failed, Final: answer.Final, Tries: answer.Tries, RetryAfterMS: min(max(answer.RetryAfterMS, 0), retryAfterMax.Milliseconds()),
			Error: &wire.Error{
				Type:      cut(answer.Error.Type, errorTypeBytesMax),
				Message:   cut(answer.Error.Message, wire.MessageBytesMax),
				Traceback: cut(answer.Error.Traceback, wire.TracebackBytesMax),
				ClassPath: cut(answer.Error.ClassPath, errorTypeBytesMax),
				Place:     cut(answer.Error.Place, placeBytesMax),
			},
		}
		o.Recorded = answer.Recorded
		o.ReplayAgain = answer.ReplayAgain
		for _, id := range answer.UnfitVersions[:min(len(answer.UnfitVersions), unfitVersionsMax)] {
			o.UnfitVersions = append(o.UnfitVersions, cut(id, errorTypeBytesMax))
		}
		if slices.Contains([]wire.Snooze{wire.SnoozeGroup, wire.SnoozeLimit, wire.SnoozeRun}, answer.Snooze) {
			o.Snooze = answer.Snooze
			o.RetryByTask = answer.RetryByTask
		}
	case answer.Wait != nil:
		o = wire.Outcome{Kind: wire.Waiting, Wait: answer.Wait, Secrets: answer.Secrets}
		if encoded, err := json.Marshal(answer.Wait); err != nil || len(encoded) > wire.WaitBytesMax || secretBytes(o.Secrets) > wire.DataBytesMax {
			o = failed(errorTooLarge, "the calls of the step cannot be stored: give them less data, which is JSON")
			o.Final = true
		}
	case len(answer.Result) > wire.ResultBytesMax:
		o = failed(errorTooLarge, fmt.Sprintf("the result is %d bytes of JSON; %d are allowed: return less", len(answer.Result), wire.ResultBytesMax))
		o.Final = true
	case !answer.Result.IsValid():
		o = failed(errorNotJSON, "the result is no JSON that can be stored: an object may have a key twice")
		o.Final = true
	default:
		o = wire.Outcome{Kind: wire.Completed, Result: answer.Result, Unmasked: answer.Unmasked}
	}
	o.Signaled = answer.Signaled
	return o
}

// secretBytes returns about the size of secrets in JSON. They must fit the message beside the data that has them.
func secretBytes(secrets []wire.Secret) (size int) {
	for _, secret := range secrets {
		size += len(`{"name":"","value":""},`) + len(secret.Name) + len(secret.Value)
	}
	return size
}

func cut(s string, bytesMax int) string {
	if len(s) <= bytesMax {
		return s
	}
	return strings.ToValidUTF8(s[:bytesMax], "")
}

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
