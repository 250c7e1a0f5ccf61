package python_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// fakeLeader answers runs that schedule items, and keeps the items.
type fakeLeader struct {
	mu     sync.Mutex
	items  []wire.Item
	answer func(wire.Item) wire.CallbackResult
}

func (l *fakeLeader) schedule(_ context.Context, item wire.Item) (wire.CallbackResult, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.items = append(l.items, item)
	if l.answer != nil {
		return l.answer(item), nil
	}
	return wire.CallbackResult{ID: "sci_" + item.Name, RunDateTime: "2026-03-04T12:00:00.120Z"}, nil
}

func TestScheduleSendsTheItemToTheLeader(t *testing.T) {
	t.Parallel()
	r, l := borrow(t), &fakeLeader{}
	jobFor := warmJobs(t)
	for _, c := range []struct{ call, want string }{
		{`schedule("f", after="3d")`, `{"name":"f","function":"f","after":"3d"}`},
		{`schedule("f", after=1.5, name="n")`, `{"name":"n","function":"f","after":"1500ms"}`},
		{`schedule("f", after=0, name="z")`, `{"name":"z","function":"f","after":"0ms"}`},
		{`schedule({"id": "fun_1"}, after=timedelta(minutes=2), data={"é": [1, None]})`, `{"name":"fun_1","function":{"id":"fun_1"},"after":"120000ms","data":{"é":[1,null]}}`},
		{`schedule("f", at="2026-12-24T12:00:00Z", name="a")`, `{"name":"a","function":"f","at":"2026-12-24T12:00:00Z"}`},
		{`schedule("f", at=datetime(2026, 12, 24, 12), name="b")`, `{"name":"b","function":"f","at":"2026-12-24T12:00:00"}`},
		{`schedule("f", at=datetime(2026, 12, 24, 12, 0, 0, 5000, timezone(timedelta(hours=2))), name="c")`, `{"name":"c","function":"f","at":"2026-12-24T12:00:00.005000+02:00"}`},
	} {
		l.items = nil
		j := jobFor("from valstorm import schedule\nfrom datetime import datetime, timedelta, timezone\ns = " + c.call + "\nreturn [s.id, s.run_date_time.isoformat()]")
		j.Schedule, j.Run = l.schedule, "run_"+c.call
		var got []string
		completed(t, r, j, &got)
		if len(l.items) != 1 {
			t.Fatalf("%s: got items %+v, want one", c.call, l.items)
		}
		a := l.items[0]
		asked := `{"name":"` + a.Name + `","function":` + string(a.Function)
		for field, text := range map[string]string{"after": a.After, "at": a.At} {
			if text != "" {
				asked += `,"` + field + `":"` + text + `"`
			}
		}
		if a.Data != nil {
			asked += `,"data":` + string(a.Data)
		}
		if asked += "}"; asked != c.want {
			t.Errorf("%s: got item %s, want %s", c.call, asked, c.want)
		}
		if got[0] != "sci_"+a.Name || got[1] != "2026-03-04T12:00:00.120000+00:00" {
			t.Errorf("%s: the code got %v, want the id and the time of the answer", c.call, got)
		}
	}
}

func TestScheduleRejectsInvalidArguments(t *testing.T) {
	t.Parallel()
	r, l := borrow(t), &fakeLeader{}
	jobFor := warmJobs(t)
	for call, want := range map[string]string{
		`schedule("f")`:                                    "TypeError: give one of at and after",
		`schedule("f", at="x", after="y")`:                 "TypeError: give one of at and after",
		`schedule(None, after=1)`:                          "TypeError: function must be",
		`schedule({}, after=1)`:                            "TypeError: function must be",
		`schedule("f", after=-1)`:                          "ValueError: after must be 0 seconds",
		`schedule("f", after=float("nan"))`:                "ValueError: after must be 0 seconds",
		`schedule("f", after=True)`:                        "TypeError: after must be",
		`schedule("f", at=5)`:                              "TypeError: at must be",
		`schedule("f", after=1, data=[1])`:                 "TypeError: data must be a dict",
		`schedule("f", after=1, name=5)`:                   "TypeError: name must be a string",
		`schedule("f", after=1, data={"a":{1:2}})`:         "TypeError: data.a: a key is an int",
		`schedule("f", after=1, data={"a":"x"*300000})`:    "ValueError: the data is 300008 bytes",
		`schedule("f", after=1, name="a\ud800")`:           "TypeError: the name contains a string with a lone surrogate",
		`schedule("f", after=10**400)`:                     "ValueError: after must be 0 seconds",
		`[schedule("f", after=1), schedule("f", after=2)]`: "ValueError: this run has scheduled 'f' before",
	} {
		j := jobFor("from valstorm import schedule\n" + call)
		j.Schedule, j.Run = l.schedule, "run_"+call
		kind, _, _ := strings.Cut(want, ":")
		if err := failed(t, r, j, kind); !strings.HasPrefix(kind+": "+err.Message, want) || strings.Contains(err.Traceback, "_schedule.py") {
			t.Errorf("%s: got %+v, want %s and no line of Belfry in the traceback", call, err, want)
		}
	}
	if len(l.items) != 1 { // that of the last case, which is valid
		t.Errorf("got items %+v, want one", l.items)
	}
}

func TestARefusedItemRaisesAnError(t *testing.T) {
	t.Parallel()
	r, l := borrow(t), &fakeLeader{answer: func(wire.Item) wire.CallbackResult {
		return wire.CallbackResult{Error: &wire.CallbackError{Code: "not_found", Message: "there is no function", Field: "function"}}
	}}
	j := job(t, execute("import valstorm\ntry:\n    valstorm.schedule('g', after=1)\nexcept valstorm.ScheduleRefused as e:\n    return [e.code, e.field, str(e)]"))
	j.Schedule = l.schedule
	var got []string
	if completed(t, r, j, &got); strings.Join(got, "|") != "not_found|function|there is no function" {
		t.Errorf("the code got %v, want the code, the field and the message of the refusal", got)
	}
}

// Several threads of a run may schedule items at once. The worker can be used again afterwards.
func TestThreadsMayScheduleItems(t *testing.T) {
	t.Parallel()
	r, l := borrow(t), &fakeLeader{}
	jobFor := warmJobs(t)
	for range 3 {
		l.items = nil
		j := jobFor("from concurrent.futures import ThreadPoolExecutor as P\nfrom valstorm import schedule\nwith P(8) as p:\n    return sorted(s.id for s in p.map(lambda n: schedule('f', after=1, name=str(n)), range(40)))")
		j.Schedule = l.schedule
		var ids []string
		if completed(t, r, j, &ids); len(ids) != 40 || len(l.items) != 40 || ids[0] != "sci_0" {
			t.Fatalf("got %d ids of %d items, want 40: %v", len(ids), len(l.items), ids)
		}
	}
}

// If a thread waits for an answer when its run ends, the worker is retired. Else the thread could read a message to the
// next run.
func TestAThreadThatStillSchedulesCostsTheWorker(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	jobFor := warmJobs(t)
	before := pidOf(t, r, jobFor("import os; return os.getpid()"))
	j := jobFor("import ctypes, signal, threading\nfrom valstorm import schedule\nsignal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])\n" +
		"threading.Thread(target=schedule, args=('f',), kwargs={'after': 1}, daemon=True).start()\nsignal.sigwait([signal.SIGALRM])\nctypes.CDLL(None).puts(b'ended')")
	if outcome := runWithLateAnswer(t, r, j, before); outcome.Kind != wire.Completed {
		t.Fatalf("got outcome %s, want completed: %+v", outcome.Kind, outcome.Error)
	}
	if after := pidOf(t, r, jobFor("import os; return os.getpid()")); after == before {
		t.Error("the worker was reused")
	}
}

// runWithLateAnswer runs code that schedules an item, and goes on when its worker gets SIGALRM. The answer comes only
// when the code has ended. The worker then flushes the buffers of C, so the code leaves a line there.
func runWithLateAnswer(t *testing.T, r *python.Runtime, j *testRun, worker int) wire.Outcome {
	t.Helper()
	ctx, ended := context.WithTimeout(t.Context(), wait.Timeout)
	defer ended()
	return r.Run(t.Context(), &j.RunSpec, exec.Callbacks{
		Log: func(l wire.LogLine) {
			if l.Text == "ended" {
				ended()
			}
		},
		Schedule: func(context.Context, wire.Item) (wire.CallbackResult, error) {
			if err := unix.Kill(worker, unix.SIGALRM); err != nil {
				t.Error(err)
			}
			if <-ctx.Done(); !errors.Is(ctx.Err(), context.Canceled) {
				t.Error("the code has not ended")
			}
			if !watchExit(t, worker)() {
				t.Error("the worker has not exited")
			}
			return wire.CallbackResult{ID: "sci_1"}, nil
		},
	})
}

// A forked process cannot schedule items, because it does not belong to the run.
func TestAForkedProcessCannotSchedule(t *testing.T) {
	t.Parallel()
	r, l := borrow(t), &fakeLeader{}
	j := warmJobs(t)("import os, valstorm\npid = os.fork()\nif pid == 0:\n    try:\n        valstorm.schedule('f', after=1)\n    except RuntimeError:\n        os._exit(7)\n    os._exit(1)\nreturn os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])")
	j.Schedule = l.schedule
	var got any
	if completed(t, r, j, &got); got != 7.0 || len(l.items) > 0 {
		t.Errorf("got status %v and items %+v, want 7 and none", got, l.items)
	}
}

// A run ends at its timeout even if it waits for a leader that does not answer.
func TestATimeoutEndsARunThatWaitsForTheLeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, jobFor := open(t, python.Config{StopMax: wait.Timeout}), warmJobs(t)
	completed(t, r, jobFor("pass"), new(any)) // starts the worker, so that the timeout counts for the code alone
	silent := func(ctx context.Context, _ wire.Item) (wire.CallbackResult, error) {
		<-ctx.Done()
		return wire.CallbackResult{}, context.Cause(ctx)
	}
	j := jobFor("import valstorm\ntry:\n    valstorm.schedule('f', after=1)\nexcept valstorm.TimedOut:\n    try:\n        valstorm.schedule('g', after=1)\n    except RuntimeError as e:\n        print(e)\n    raise")
	j.Schedule, j.TimeoutMS = silent, 2000
	outcome, lines := run(t, r, j)
	if outcome.Kind != wire.TimedOut || outcome.Stopped != "asked" || len(lines) != 1 || !strings.Contains(lines[0].Text, "cannot schedule any more") {
		t.Errorf("got outcome %+v, output %v, want a timeout and the error of the second call", outcome, lines)
	}
}

// If code writes a malformed question to its worker's channel, the run fails, and the runtime goes on.
func TestAMalformedQuestionFailsTheRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, l := borrow(t), &fakeLeader{}
	j := job(t, execute("import os; os.write(4, b'{\"schedule\":[1}\\n')"))
	j.Schedule = l.schedule
	if err := failed(t, r, j, "WorkerCrashed"); !strings.Contains(err.Message, "not one of a worker") {
		t.Errorf("got %+v, want a message that is not one of a worker", err)
	}
	if completed(t, r, job(t, execute("return 1")), new(any)); len(l.items) > 0 {
		t.Errorf("got items %+v, want none", l.items)
	}
}

// If an exception interrupts schedule before the answer arrives, the worker is retired. Else the next run could read
// that answer.
func TestAnInterruptedScheduleCostsTheWorker(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	jobFor := warmJobs(t)
	before := pidOf(t, r, jobFor("import os; return os.getpid()"))
	j := jobFor("import ctypes, signal\nfrom valstorm import schedule\ndef late(*_):\n    raise ValueError\nsignal.signal(signal.SIGALRM, late)\n" +
		"try:\n    schedule('f', after=1)\nexcept ValueError:\n    ctypes.CDLL(None).puts(b'ended')\n    return 'broken off'")
	if outcome := runWithLateAnswer(t, r, j, before); string(outcome.Result) != `"broken off"` {
		t.Fatalf("got outcome %s with %s, want the interrupted call: %+v", outcome.Kind, outcome.Result, outcome.Error)
	}
	if after := pidOf(t, r, jobFor("import os; return os.getpid()")); after == before {
		t.Error("the worker was reused")
	}
}
