package python_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/wait"
)

// manyCalls are too quick to be sent one by one.
const manyCalls = "import os, time, valstorm\nfor n in range(5001): valstorm.progress(n)\n"

// progressOf returns what an attempt reports. It cancels the attempt at the note "cancel".
func progressOf(t *testing.T, r exec.Runtime, spec *wire.RunSpec) (o wire.Outcome, values []wire.Progress) {
	ctx, cancel := context.WithCancel(wait.Context(t))
	defer cancel()

	o = r.Run(ctx, spec, exec.Callbacks{Log: func(wire.LogLine) {}, Progress: func(p wire.Progress) {
		values = append(values, p)
		if p.Note == "cancel" {
			cancel()
		}
	}})
	return o, values
}

func TestTheLastProgressArrives(t *testing.T) {
	t.Parallel()
	r := borrow(t)

	for name, c := range map[string]struct {
		code string
		kind wire.OutcomeKind
		note string
	}{
		"at the end":                     {manyCalls, wire.Completed, ""},
		"at an exception":                {manyCalls + "1 / 0", wire.Failed, ""},
		"at a wait":                      {manyCalls + "valstorm.sleep('1h')", wire.Waiting, ""},
		"at a wait that ends the worker": {manyCalls + "try: valstorm.sleep('1h')\nfinally: print()", wire.Waiting, ""},
		"while the code is busy":         {manyCalls + "valstorm.progress(n, note='cancel')\ntry: time.sleep(3600)\nfinally: os._exit(1)", wire.Canceled, "cancel"},
		"before a crash":                 {"import os, valstorm\nvalstorm.progress(1)\nvalstorm.progress(5000)\nos._exit(1)", wire.Failed, ""},
		"not from a fork":                {manyCalls + "if not os.fork(): return valstorm.progress(1)\nos.wait()", wire.Completed, ""},
		"as masked text": {
			manyCalls + `valstorm.progress(n, note=os.environ['TOKEN'] + '\n\x1b[31mhunter2\x1b[0m-xyzzy')`, wire.Completed, "*** ***",
		},
	} {
		j := job(t, execute(c.code))
		j.Env = []string{"TOKEN"}

		o, values := progressOf(t, r, &j.RunSpec)
		want := wire.Progress{Done: 5000, Note: c.note}
		if o.Kind != c.kind || len(values) == 0 || len(values) > 1000 || values[len(values)-1] != want {
			t.Errorf("%s: got %s (%+v) after %v, want %s after few values that end with %v", name, o.Kind, o.Error, values, c.kind, want)
		}
	}
}

func TestProgressKeepsAWorkerWarm(t *testing.T) {
	t.Parallel()
	r := borrow(t)

	for _, keep := range []bool{false, true} {
		j := job(t, execute(manyCalls))
		j.KeepWorker = keep

		progressOf(t, r, &j.RunSpec)
		wantRun(t, r, j, "null", "")
	}
}

func TestAReplayReportsNoProgress(t *testing.T) {
	t.Parallel()
	j := job(t, execute(manyCalls+"valstorm.step('first', int)"))
	j.Steps = []wire.Step{{Number: 1, Name: "first", Kind: "step", Result: []byte("0"), Finished: time.Now().UTC()}}

	if o, values := progressOf(t, borrow(t), &j.RunSpec); o.Kind != wire.Completed || len(values) > 0 {
		t.Errorf("got %s (%+v) after %v, want no progress", o.Kind, o.Error, values)
	}
}

func TestRunsOnOneLoopKeepTheirProgressApart(t *testing.T) {
	t.Parallel()
	l := newTestLoop(t, borrow(t))
	var first, second wire.Progress

	l.do.Progress = func(p wire.Progress) { first = p }
	waiting := l.begin("print('waits')\nawait until('go')\nawait asyncio.to_thread(valstorm.progress, 7)")

	l.do.Progress = func(p wire.Progress) { second = p }
	l.start("MARKS.add('go')\n" + manyCalls).want(wire.Completed)
	waiting.want(wire.Completed)

	if first.Done != 7 || second.Done != 5000 {
		t.Errorf("the runs end at %v and %v, want 7 and 5000", first, second)
	}
}

func TestATaskReportsProgress(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, "")

	o, values := progressOf(t, a.App, evaluation("__import__('valstorm').progress(1, 2, 'half')"))
	if !slices.Equal(values, []wire.Progress{{Done: 1, Total: 2, Note: "half"}}) {
		t.Errorf("got %s (%+v) after %v, want 1 of 2", o.Kind, o.Error, values)
	}
}
