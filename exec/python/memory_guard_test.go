package python_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// withFakeMemory returns a runtime, and a function that returns once the runtime has acted on some free memory.
func withFakeMemory(t *testing.T) (_ *python.Runtime, leave func(mib int64)) {
	r := open(t, python.Config{})
	free := make(chan int64)
	r.FakeFreeMemory(func() int64 { return <-free })
	r.FakeMemoryClock(time.Second)
	t.Cleanup(func() { close(free) })

	return r, func(mib int64) {
		for range 2 { // the second look begins after the first one has ended
			select {
			case free <- mib << 20:
			case <-wait.Context(t).Done():
				t.Fatal("the runtime does not look at the free memory")
			}
		}
	}
}

// runToPause runs a body until it calls pause(). resume continues it until the next pause, or else returns its outcome.
func runToPause(t *testing.T, r *python.Runtime, body string) (resume func() wire.Outcome) {
	stops := make(chan wire.Outcome, 2)
	resumed := make(chan struct{}, 1)

	j := job(t, "import os, time, valstorm\ndef pause(): valstorm.schedule('f', after=1, name=os.urandom(8).hex())\n"+execute(body))
	j.Function += body
	j.Schedule = func(ctx context.Context, _ wire.Item) (wire.CallbackResult, error) {
		stops <- wire.Outcome{}
		select {
		case <-resumed:
		case <-ctx.Done():
		}
		return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-01T12:00:00.000Z"}, nil
	}
	go func() {
		o, _ := run(t, r, j)
		stops <- o
	}()

	<-stops
	return func() wire.Outcome {
		resumed <- struct{}{}
		return <-stops
	}
}

func TestTheLargestRunStopsWhenRunsUseUpTheMemory(t *testing.T) {
	t.Parallel()
	r, leave := withFakeMemory(t)
	large := runToPause(t, r, "kept = b'x' * (50 << 20)\npause()\ntime.sleep(999)")
	growing := runToPause(t, r, "pause()\nkept = b'x' * (25 << 20)\npause()")

	leave(40)
	growing()
	leave(15)

	o := large()
	if o.Error == nil || o.Error.Type != "MemoryLimitExceeded" || !strings.Contains(o.Error.Message, "stopped its largest run") || o.Final {
		t.Errorf("the largest run: got %s, %+v, want an error about the executor's memory that allows a retry", o.Kind, o.Error)
	}
	if o = growing(); o.Kind != wire.Completed {
		t.Errorf("the smaller run: got %s, %+v", o.Kind, o.Error)
	}
}

func TestARunThatGrowsFastStopsEarlier(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, leave := withFakeMemory(t)
	r.FakeMemoryClock(2 * time.Millisecond)
	resume := runToPause(t, r, "pause()\nkept = b'x' * (40 << 20)\npause()\nmore = b'x' * (30 << 20)\npause()\ntime.sleep(999)")

	leave(150)
	resume()
	leave(110)
	if o := resume(); o.Error != nil {
		t.Fatalf("with 110 MiB left: got %+v", o.Error)
	}

	leave(80)
	if o := resume(); o.Error == nil || !strings.HasSuffix(o.Error.Message, "give the executor more memory") {
		t.Errorf("got %s, %+v, want an error about the executor's memory, without advice on slots", o.Kind, o.Error)
	}
}

func TestARunSurvivesLittleFreeMemory(t *testing.T) {
	setting.Long(t)
	t.Parallel()

	for name, c := range map[string]struct {
		meanwhile     string
		before, after int64 // free MiB
	}{
		"other programs take it":     {"pass", 60, 1},
		"others take most of it":     {"more = b'x' * (12 << 20)", 60, 1},
		"forks share their pages":    {"if os.fork() == 0: time.sleep(999)", 60, 1},
		"the run needs very little":  {"more = b'x' * (3 << 20)", 4, 1},
		"half of the rest is left":   {"more = b'x' * (25 << 20)", 60, 35},
		"memory was not short":       {"more = b'x' * (80 << 20)", 150, 70},
		"other programs have shrunk": {"more = b'x' * (25 << 20)", 20, 60},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, leave := withFakeMemory(t)
			resume := runToPause(t, r, "kept = b'x' * (50 << 20)\npause()\n"+c.meanwhile+"\npause()\ntime.sleep(0.1)")

			leave(c.before)
			resume()
			leave(c.after)

			if o := resume(); o.Kind != wire.Completed {
				t.Errorf("got %s, %+v", o.Kind, o.Error)
			}
		})
	}
}

func TestIdleWorkersEndWhenMemoryIsShort(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, leave := withFakeMemory(t)
	idle := job(t, execute("return 1"))
	wantRun(t, r, idle, "1", wire.ColdFirst)
	resume := runToPause(t, r, "pause()")

	leave(60)
	resume()

	wantRun(t, r, idle, "1", wire.ColdEvicted)
}
