package python_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// A progress bar is one line with its last state, however many steps it had. While it goes on, each step can be read.
func TestAProgressBarIsOneLine(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Secrets: map[string]string{"PASSWORD": "hunter2-hunter2"}})
	for name, c := range map[string]struct{ body, want string }{
		"print":        {`for n in range(20_001): print(f"\r{n:5} of 20000", end="")`, "stdout|20000 of 20000\n"},
		"a subprocess": {`import os; [os.write(1, b"\r%5d of 20000" % n) for n in range(20_001)]`, "stdout|20000 of 20000\n"},
		"another stream ends it": {
			"import sys\nfor n in range(3): print(f'\\r{n}', end='', file=sys.stderr, flush=True)\nprint('\\ndone')",
			"stderr|2\nstdout|\nstdout|done\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if _, lines := run(t, r, job(t, execute(c.body))); outputText(lines) != c.want {
				t.Errorf("got %d lines that begin with %.200q, want %q", len(lines), outputText(lines), c.want)
			}
		})
	}
	for name, c := range map[string]struct{ body, seen string }{
		"a step":                     {`print("\r10 %\r20 %", end="", flush=True)`, "stdout|20 %\n"},
		"the beginning of a secret":  {`import os; print("it is " + os.environ["PASSWORD"][:9], end="", flush=True)`, "stdout|it is ***\n"},
		"a covered part of a secret": {`import os; print(os.environ["PASSWORD"] + "\rit is ", end="", flush=True)`, "stdout|it is\n"},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, "from valstorm import schedule\n"+execute(c.body+"\nschedule('f', after=0)"))
			j.Env = []string{"PASSWORD"}
			var now func() []wire.LogLine
			seen := ""
			outcome := r.Run(t.Context(), &j.RunSpec, exec.Callbacks{
				Log:        func(wire.LogLine) {},
				Unfinished: func(lines func() []wire.LogLine) { now = lines },
				Schedule: func(context.Context, wire.Item) (wire.CallbackResult, error) {
					seen = outputText(now())
					return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-04T12:00:00Z"}, nil
				},
			})
			if seen != c.seen || len(now()) > 0 || outcome.Kind != wire.Completed {
				t.Errorf("the run shows %q, and %v after its end, want %q and nothing: %+v", seen, now(), c.seen, outcome.Error)
			}
		})
	}
}

// Two runs share a worker. The callback of the first run never returns lines that the second one prints.
func TestUnfinishedLinesBelongToTheirRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, "from valstorm import schedule\n"+execute("print('begun', end='', flush=True)\nschedule('f', after=0)"))
	var readers []func() []wire.LogLine
	for n := range 2 {
		j.Run = fmt.Sprint("run_", n)
		outcome := r.Run(t.Context(), &j.RunSpec, exec.Callbacks{
			Log:        func(wire.LogLine) {},
			Unfinished: func(lines func() []wire.LogLine) { readers = append(readers[:n], lines) },
			Schedule: func(context.Context, wire.Item) (wire.CallbackResult, error) {
				if got := outputText(readers[n]()); got != "stdout|begun\n" {
					t.Errorf("run %d shows %q, want its unfinished line", n, got)
				}
				if n > 0 && len(readers[0]()) > 0 {
					t.Error("the reader of the first run gets lines of the second one")
				}
				return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-04T12:00:00Z"}, nil
			},
		})
		if outcome.Kind != wire.Completed {
			t.Fatalf("got outcome %s, want completed: %+v", outcome.Kind, outcome.Error)
		}
	}
}
