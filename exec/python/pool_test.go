package python_test

import (
	"encoding/json/jsontext"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestWarmWorkersAreReused(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, "import os\ncount = 0\ndef execute(current_user, **kwargs):\n    global count\n    count += 1\n"+
		"    return [os.getpid(), count, current_user.name]\n")
	var a, b []any
	completed(t, r, j, &a)
	j.Data, j.User = nil, jsontext.Value(`{"id":"ada","name":"Ada King"}`)
	completed(t, r, j, &b)
	if a[0] != b[0] || b[1] != 2.0 {
		t.Errorf("got %v, then %v, want the same worker in its second run", a, b)
	}
	if b[2] != "Ada King" {
		t.Errorf("got the user %v, want Ada King", b[2])
	}
}

// A worker whose code was told to end is retired, because the code may have stopped anywhere.
func TestStoppedWorkersAreRetired(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{StopMax: wait.Timeout})
	j := job(t, "import os, time\n"+execute("if kwargs: time.sleep(1000)\nreturn os.getpid()"))
	first := pidOf(t, r, j)
	hang := *j
	hang.Data, hang.TimeoutMS = jsontext.Value(`{"hang":true}`), 300
	if outcome, _ := run(t, r, &hang); outcome.Kind != wire.TimedOut || outcome.Stopped != "asked" {
		t.Fatalf("got outcome %s, stopped %q, want a timeout, stopped when asked", outcome.Kind, outcome.Stopped)
	}
	if pidOf(t, r, j) == first {
		t.Error("a worker whose code had been told to end was reused")
	}
}

// Runs share a worker only if user, function, version, code and memory limit are the same.
func TestDifferentRunsDoNotShareAWorker(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, getpid)
	seen := map[int]string{pidOf(t, r, j): "the first"}
	for name, change := range map[string]func(){
		"user":     func() { j.UserID = "bob" },
		"version":  func() { j.Version = 2 },
		"function": func() { j.Function = "fun_other" },
		"code":     func() { j.Code += "# other\n" },
		"memory":   func() { j.MemoryLimit++ },
	} {
		change()
		pid := pidOf(t, r, j)
		if other, ok := seen[pid]; ok {
			t.Errorf("a run with another %s had the worker of %s", name, other)
		}
		seen[pid] = name
	}
}

func TestTheLeastRecentlyUsedWorkerEnds(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Idle: 2, IdleBytes: 1})
	j := job(t, "kept = b'x' * (16 << 20)\n"+getpid) // more than any Python shares with its parent
	run := func(user string) int { j.UserID = user; return pidOf(t, r, j) }
	a, b := run("a"), run("b")
	goneB := watchExit(t, b)
	if run("a") != a {
		t.Fatal("a's worker was not kept")
	}
	run("c")
	if !goneB() {
		t.Error("b's worker was kept as a third one")
	}
	if run("a") != a {
		t.Error("a's worker ended, though b's was unused for longer")
	}
}

// Workers that take little memory are kept, however many functions run in turn. Else most runs would start a worker.
func TestSmallWorkersAreKept(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Idle: 1, IdleBytes: 1 << 30})
	j := job(t, getpid)
	run := func(user string) int { j.UserID = user; return pidOf(t, r, j) }
	a, b, c := run("a"), run("b"), run("c")
	if run("a") != a || run("b") != b || run("c") != c {
		t.Error("a small worker was not kept")
	}
}

func TestIdleWorkersEndAfterTheirTime(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{IdleFor: 50 * time.Millisecond})
	j := job(t, getpid)
	for range 2 {
		if !watchExit(t, pidOf(t, r, j))() {
			t.Fatal("an idle worker did not end")
		}
	}
}

func TestAWorkerKilledWhileIdleIsReplaced(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, getpid)
	pid := pidOf(t, r, j)
	gone := watchExit(t, pid)
	kill(t, pid)
	if !gone() {
		t.Fatal("the worker is still alive")
	}
	if pidOf(t, r, j) == pid {
		t.Error("got an answer of the killed worker")
	}
}

func TestCloseKillsEverything(t *testing.T) {
	t.Parallel()
	r, err := python.New(python.Config{})
	if err != nil {
		t.Fatal(err)
	}
	idle := watchExit(t, pidOf(t, r, job(t, getpid)))
	hung := job(t, execute("import os, subprocess\nprint(os.getpid()); print(subprocess.Popen(['sleep', '1000']).pid)\nwhile True: pass"))
	hung.Function = "fun_hung"
	pids, ended := make(chan int, 2), make(chan wire.OutcomeKind, 1)
	go func() {
		ended <- r.Run(t.Context(), &hung.RunSpec, logTo(func(l wire.LogLine) {
			var pid int
			_ = unmarshal([]byte(l.Text), &pid)
			pids <- pid
		})).Kind
	}()
	worker, child := watchExit(t, <-pids), watchExit(t, <-pids)
	for range 2 {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
	if kind := <-ended; kind != wire.Lost {
		t.Errorf("got outcome %s of the running attempt, want lost", kind)
	}
	if !idle() || !worker() || !child() {
		t.Error("a process outlived Close")
	}
	if kind := r.Run(t.Context(), &hung.RunSpec, discardOutput).Kind; kind != wire.Lost {
		t.Errorf("got outcome %s of a run after Close, want lost", kind)
	}
	if _, err := r.Check(t.Context(), wire.Check{Name: "f", Code: "x"}); err == nil {
		t.Error("got an answer to a check after Close")
	}
}

func TestCloseLeavesNoOpenFiles(t *testing.T) {
	setting.Long(t)
	var before int
	for round := range 2 { // Go's poller keeps files of the first round open
		r, err := python.New(python.Config{})
		if err != nil {
			t.Fatal(err)
		}
		pidOf(t, r, job(t, getpid))
		failed(t, r, job(t, execute("import os; os._exit(1)")), "WorkerCrashed")
		if err := r.Close(); err != nil {
			t.Fatal(err)
		}
		if n := descriptors(t); round > 0 && n > before {
			t.Errorf("got %d open files after Close, want at most %d", n, before)
		}
		before = descriptors(t)
	}
}
