package python

import (
	"context"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/exec/wire"
)

// Check parses code in a new process, without executing it. Only one check is in progress at a time.
func (r *Runtime) Check(ctx context.Context, c wire.Check) (wire.Checked, error) {
	if len(c.Code) > wire.CodeBytesMax {
		return flaw(fmt.Sprintf("the code has %d bytes; %d are allowed: move data out of it", len(c.Code), wire.CodeBytesMax)), nil
	}
	if !r.calls.begin() {
		return wire.Checked{}, errClosed
	}
	defer r.calls.open.Done()
	select {
	case r.checking <- struct{}{}:
		defer func() { <-r.checking }()
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return wire.Checked{}, context.Cause(ctx)
	}
	w, err := r.starter.start(ctx, workerKey{level: r.sandboxes.level, processes: processesStandard, files: filesStandard, variables: new(variables)})
	if err != nil {
		return wire.Checked{}, err
	}
	defer w.proc.stop()
	limited, unwatch := w.watchProcessor(ctx, checkMax)
	defer unwatch()
	defer context.AfterFunc(limited, w.proc.kill)()
	_ = w.send(request{Check: &c}) // if the worker is gone, await returns a better error
	answer, err := w.await(limited, new(steps))
	switch {
	case err == nil && answer.Checked != nil:
		answer.Checked.Python = r.python
		return *answer.Checked, nil
	case ctx.Err() != nil:
		return wire.Checked{}, context.Cause(ctx)
	case limited.Err() != nil:
		return flaw(fmt.Sprintf("Python's parser needs more than %s of processor time for the code: make it simpler", checkMax)), nil
	case errors.Is(err, errSandbox):
		return wire.Checked{}, err
	}
	how, killed := w.proc.exit()
	switch {
	case r.calls.areClosed():
		return wire.Checked{}, errClosed
	case killed || !w.ready: // not because of the code: a crash of the parser does not end with SIGKILL
		return wire.Checked{}, errors.New("the parser was killed while it read the code: try again")
	}
	return flaw("Python's parser crashed on the code (" + how + "): make it simpler; it may be nested too deeply"), nil
}

func flaw(message string) wire.Checked {
	return wire.Checked{Error: &wire.CodeError{Message: message}}
}
