package python_test

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// queued is a run in a queue, and then how it has ended.
type queued struct {
	spec    wire.RunSpec
	ctx     context.Context //nolint:containedctx // Next hands it out
	cancel  context.CancelFunc
	lines   []wire.LogLine
	outcome wire.Outcome
	follows bool // it has run in the series of the one before
}

// queue is one slot of an executor. It implements exec.Series.
type queue struct {
	runs     []*queued
	released chan int // gets the argument of each Release
	onNext   func(ended wire.Outcome)

	mu      sync.Mutex
	present int
}

func (q *queue) Reserve(most int) (specs []*wire.RunSpec) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range q.runs[q.present+1 : min(len(q.runs), q.present+1+most)] {
		specs = append(specs, &r.spec)
	}
	return specs
}

func (q *queue) Release(n int) { q.released <- n }

func (q *queue) Next(o wire.Outcome) (context.Context, exec.Callbacks) {
	q.onNext(o)
	r := q.advance(o)
	r.follows = true
	return r.ctx, q.callbacks(r)
}

// advance ends the present run, and returns the next one, or nil.
func (q *queue) advance(o wire.Outcome) *queued {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.runs[q.present].outcome = o
	if q.present++; q.present == len(q.runs) {
		return nil
	}
	return q.runs[q.present]
}

func (q *queue) callbacks(r *queued) exec.Callbacks {
	return exec.Callbacks{Log: func(l wire.LogLine) { r.lines = append(r.lines, l) }, Series: q}
}

// seriesCode runs the statements in its data. Each run first notes its id in a list.
// That is no global of the function, whose change would keep Belfry from undoing the run's other changes.
const seriesCode = `import os, signal, subprocess, time, valstorm
time.begun = []
def execute(current_user, body=""):
    time.begun.append(valstorm.run.id)
    scope = dict(globals(), begun=time.begun, user=current_user, id=valstorm.run.id, result=None)
    exec(body, scope)
    return scope["result"]
`

// inSeries executes a run for each body, in a worker whose runs have been quick. change prepares the queue.
// A busy machine may break a series up. So it tries until the runtime has reserved runs and reached the one at the place together.
func inSeries(t *testing.T, together int, change func(*queue), bodies ...string) (q *queue) {
	t.Helper()
	return inSeriesOf(t, borrow(t), together, change, bodies...)
}

func inSeriesOf(t *testing.T, r *python.Runtime, together int, change func(*queue), bodies ...string) (q *queue) {
	t.Helper()
	wait.Until(t, "the runs share a series", func() bool {
		for range 20 {
			completed(t, r, job(t, seriesCode), new(any))
		}
		q = &queue{released: make(chan int, len(bodies)), onNext: func(wire.Outcome) {}}
		for n, body := range bodies {
			run := &queued{spec: job(t, seriesCode).RunSpec}
			run.spec.Run = fmt.Sprint("run_", time.Now().UnixNano(), "_", n)
			run.spec.Data, _ = json.Marshal(map[string]string{"body": body})
			run.ctx, run.cancel = context.WithCancel(t.Context())
			q.runs = append(q.runs, run)
		}
		if change != nil {
			change(q)
		}
		for next := q.runs[0]; next != nil; {
			next = q.advance(r.Run(next.ctx, &next.spec, q.callbacks(next)))
		}
		return !slices.ContainsFunc(q.runs[1:together+1], func(r *queued) bool { return !r.follows })
	})
	return q
}

func (q *queue) wantKinds(t *testing.T, want ...wire.OutcomeKind) {
	t.Helper()
	for n, r := range q.runs {
		if r.outcome.Kind != want[n] {
			t.Errorf("run %d: got %s (%+v), want %s", n, r.outcome.Kind, r.outcome.Error, want[n])
		}
	}
}

func TestEachRunOfASeriesHasItsOwnOutput(t *testing.T) {
	const printed, raw = `print(id)`, `os.write(1, id.encode() + b"\n")`
	slowReader := func(q *queue) { q.onNext = func(wire.Outcome) { time.Sleep(time.Millisecond) } } // so that the worker is ahead
	q := inSeries(t, 2, slowReader, printed, printed, raw, raw, printed, `subprocess.run(["echo", id])`, printed, raw)
	for _, r := range q.runs {
		if got, want := outputText(r.lines), "stdout|"+r.spec.Run+"\n"; got != want {
			t.Errorf("got the output %q, want %q", got, want)
		}
	}
}

func TestARunOfASeriesMayFillItsRawPipe(t *testing.T) {
	q := inSeries(t, 1, nil, "", `os.write(1, b"x" * 99 + b"\n"); [os.write(1, b"y" * 99 + b"\n") for _ in range(2000)]`, "")
	if got := []int{len(q.runs[0].lines), len(q.runs[1].lines), len(q.runs[2].lines)}; !slices.Equal(got, []int{0, 2001, 0}) {
		t.Errorf("got %v lines, want 0, 2001 and 0", got)
	}
}

func TestEachRunOfASeriesFindsACleanProcess(t *testing.T) {
	const body = `result = [os.listdir(), os.umask(0) != 0, user.first_name, signal.getsignal(signal.SIGALRM) == signal.SIG_DFL]
open("file", "w").close(); user.first_name = id; signal.signal(signal.SIGALRM, print)`
	for _, r := range inSeries(t, 2, nil, body, body, body).runs {
		if got, want := string(r.outcome.Result), `[[],true,"Ada",true]`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestEachRunOfASeriesHasItsOwnStartAndDeadline(t *testing.T) {
	const body = `result = [time.time(), valstorm.run.deadline.timestamp()]`
	slowReader := func(q *queue) { q.onNext = func(wire.Outcome) { time.Sleep(2 * time.Millisecond) } }
	var before time.Time
	for n, r := range inSeries(t, 2, slowReader, body, body, body).runs {
		var seconds [2]float64
		if err := json.Unmarshal(r.outcome.Result, &seconds); err != nil {
			t.Fatal(err)
		}
		const rounding = 2 * time.Microsecond
		within, deadline := time.Unix(0, int64(seconds[0]*1e9)), time.Unix(0, int64(seconds[1]*1e9))
		if o := r.outcome; o.Started.Before(before) || o.Started.Sub(within) > rounding || within.Sub(o.Finished) > rounding {
			t.Errorf("run %d: got %v to %v, want a time after %v and around %v", n, o.Started, o.Finished, before, within)
		}
		if got := deadline.Sub(r.outcome.Started); (got - wait.Timeout).Abs() > rounding {
			t.Errorf("run %d: got a deadline %v after its start, want %v", n, got, wait.Timeout)
		}
		before = within
	}
}

func TestRunsBehindASlowOneAreTakenBackAndBeginOnce(t *testing.T) {
	const once = `result = begun.count(id)`
	var released chan int
	// The slow run goes on until the others are released.
	q := inSeries(t, 1, func(q *queue) {
		released = make(chan int, 1)
		go func() {
			select {
			case n := <-q.released:
				released <- n
			case <-time.After(time.Second): // no series was made
			}
			q.runs[1].cancel()
		}()
	}, "", "time.sleep(60)", once, once)
	q.wantKinds(t, wire.Completed, wire.Canceled, wire.Completed, wire.Completed)
	if len(released) == 0 || q.runs[2].follows {
		t.Error("the runs behind the slow one were not released while it ran")
	}
	for _, r := range inSeries(t, 1, nil, "", "time.sleep(0.1)", once, once).runs[2:] {
		if got := string(r.outcome.Result); got != "1" {
			t.Errorf("a run has begun %s times, want once", got)
		}
	}
}

func TestOneRunOfASeriesEndsBadly(t *testing.T) {
	setting.Long(t)
	for name, test := range map[string]struct {
		body string
		want wire.OutcomeKind
	}{
		"it raises":         {"1 / 0", wire.Failed},
		"it crashes":        {"os._exit(9)", wire.Failed},
		"it leaves a child": {`subprocess.Popen(["sleep", "60"])`, wire.Completed},
	} {
		t.Run(name, func(t *testing.T) {
			inSeries(t, 1, nil, "", test.body, "", "").wantKinds(t, wire.Completed, test.want, wire.Completed, wire.Completed)
		})
	}
	t.Run("it times out", func(t *testing.T) {
		const timeout = 500 * time.Millisecond
		q := inSeries(t, 1, func(q *queue) {
			for _, r := range q.runs {
				r.spec.TimeoutMS = timeout.Milliseconds()
			}
		}, "", "time.sleep(60)")
		q.wantKinds(t, wire.Completed, wire.TimedOut)
		if took := q.runs[1].outcome.Finished.Sub(q.runs[0].outcome.Finished); took < timeout {
			t.Errorf("it had %v, want %v", took, timeout)
		}
	})
}

// The worker is in the third run when the runtime reaches the second, which is canceled.
func TestACancelHitsNoLaterRunOfASeries(t *testing.T) {
	inSeries(t, 2, func(q *queue) {
		q.runs[1].cancel()
		q.onNext = func(wire.Outcome) { time.Sleep(2 * time.Millisecond) }
	}, "", "", "time.sleep(0.1)").wantKinds(t, wire.Completed, wire.Completed, wire.Completed)
}

// After an unknown message, the runtime cannot know how far the worker came.
func TestRunsThatMayHaveBegunInAKilledWorkerAreLost(t *testing.T) {
	setting.Long(t)
	q := inSeries(t, 2, func(q *queue) { q.onNext = func(wire.Outcome) { time.Sleep(2 * time.Millisecond) } }, "", `os.write(4, b"no message\n")`, "")
	q.wantKinds(t, wire.Completed, wire.Failed, wire.Lost)
	if e := q.runs[2].outcome.Error; e == nil || !strings.Contains(e.Message, "another run") {
		t.Errorf("got the error %+v, want one that blames another run", e)
	}
}

// The worker has taken a ticket, and is killed while its long answer waits in the pipe.
func TestARunThatHasOnlyItsTicketIsHandedBack(t *testing.T) {
	q := inSeries(t, 2, func(q *queue) {
		q.onNext = func(ended wire.Outcome) {
			if pid, err := strconv.Atoi(string(ended.Result)); err == nil && q.present == 0 {
				time.Sleep(10 * time.Millisecond)
				ended := watchExit(t, pid)
				_ = syscall.Kill(pid, syscall.SIGKILL)
				ended()
			}
		}
	}, "result = os.getpid()", `result = "x" * 200_000`, "")
	q.wantKinds(t, wire.Completed, wire.Failed, wire.HandedBack)
}
