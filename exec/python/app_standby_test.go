package python_test

import (
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/wait"
)

func startAppOn(t *testing.T, processors, slots int, code string) *testApp {
	t.Helper()
	a := newTestApp(t)
	a.cfg = a.cfg.WithProcessors(processors)
	a.write("worker.py", appSource+gated+code)
	a.start(python.AppConfig{Module: "worker", Dir: a.dir}, slots)
	return a
}

func (a *testApp) awaitEvents(event string, count int) {
	a.t.Helper()
	wait.Until(a.t, "the journal has "+event, func() bool { return strings.Count(a.read("journal"), event) == count })
}

// goToGate starts a run that must complete after the gate has opened.
func (a *testApp) goToGate(runs *sync.WaitGroup) {
	runs.Go(func() {
		if got, _ := a.run(evaluation("at_gate()")); got.Kind != wire.Completed {
			a.t.Errorf("got %s, want the run completed", got.Kind)
		}
	})
}

func TestChosenSlotsAndASingleOneHaveNoStandbyWorkers(t *testing.T) {
	t.Parallel()
	for name, a := range map[string]*testApp{
		"the flag":        startAppOn(t, 2, 2, ""),
		"the application": startAppOn(t, 2, 0, `DESCRIPTION = {"workers": 2}`),
		"one processor":   startAppOn(t, 1, 0, ""),
	} {
		if a.Standby() != 0 {
			t.Errorf("%s: got %d standby slots", name, a.Standby())
		}
	}
}

func TestAStandbyWorkerServesARunBeyondTheSlotsAndEndsWhenUnneeded(t *testing.T) {
	t.Parallel()
	a := startAppOn(t, 2, 0, "")

	var runs sync.WaitGroup
	for n := range 3 {
		a.goToGate(&runs)
		a.awaitEvents("waits", n+1)
	}
	a.write("gate", "")
	runs.Wait()

	a.RetireStandby()
	a.awaitEvents("stop_worker", 1)

	a.check("True", "True", "True")
	a.awaitEvents("start_worker", 3)
}

func TestAStandbyWorkerThatStartsIsNotOfferedAndDelaysNoRun(t *testing.T) {
	t.Parallel()
	a := startAppOn(t, 2, 0, `
note = on
def on(event):
    note(event)
    while event == "start_worker" and os.path.exists("slow"):
        time.sleep(0.01)
`)

	var runs sync.WaitGroup
	for n := range 2 {
		a.goToGate(&runs)
		a.awaitEvents("waits", n+1)
	}

	a.write("slow", "")
	a.goToGate(&runs)
	a.awaitEvents("start_worker", 3)
	if a.Standby() != 0 {
		t.Errorf("got %d standby slots, although none has a worker", a.Standby())
	}

	a.write("gate", "")
	runs.Wait()
}

func TestTheSlotsContinueIfAStandbyWorkerCannotStart(t *testing.T) {
	t.Parallel()
	a := startAppOn(t, 2, 0, `
note = on
def on(event):
    assert event != "start_worker" or not os.path.exists("full"), "too many connections"
    note(event)
`)

	var runs sync.WaitGroup
	for n := range 2 {
		a.goToGate(&runs)
		a.awaitEvents("waits", n+1)
	}

	a.write("full", "")
	a.goToGate(&runs)
	wait.Until(t, "the log has the failure", func() bool { return strings.Contains(a.read("log"), "cannot start a further worker") })

	if len(a.Tasks().Tasks) == 0 || a.Standby() != 0 {
		t.Errorf("the executor offers %v and %d standby slots, want its task and none", a.Tasks().Tasks, a.Standby())
	}
	a.write("gate", "")
	runs.Wait()
}

func TestStandbyWorkersEndWhenADatabaseHasNoConnectionToSpare(t *testing.T) {
	t.Parallel()
	a := startAppOn(t, 2, 0, "\ndef refuse(cause): raise RuntimeError('cannot load') from OSError(cause)\n")

	var runs sync.WaitGroup
	for n := range 3 {
		a.goToGate(&runs)
		a.awaitEvents("waits", n+1)
	}
	a.write("gate", "")
	runs.Wait()

	a.run(evaluation("refuse('deadlock detected')"))
	if a.Standby() != 2 {
		t.Errorf("got %d standby slots after another error, want 2", a.Standby())
	}

	a.run(evaluation("refuse('FATAL:  sorry, too many clients already')"))
	if a.Standby() != 0 {
		t.Errorf("got %d standby slots, want none", a.Standby())
	}
	a.awaitEvents("stop_worker", 1)
	a.check("True", "True", "True")
}

func TestALackOfConnectionsIsKnownInTheWordsOfEachServer(t *testing.T) {
	t.Parallel()
	for _, message := range []string{
		`connection to server at "db", port 5432 failed: FATAL:  too many connections for role "shop"`,
		`FATAL:  remaining connection slots are reserved for roles with the SUPERUSER attribute`,
		`FATAL:  no more connections allowed (max_client_conn)`,
		`(1040, 'Too many connections')`,
		`(1226, "User 'shop' has exceeded the 'max_user_connections' resource (current value: 2)")`,
		`max number of clients reached`,
	} {
		if !python.LacksConnections(message) {
			t.Errorf("%q does not end the standby workers", message)
		}
	}
}
