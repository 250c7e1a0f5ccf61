package python_test

import (
	"fmt"
	"syscall"
	"testing"
)

const readyCode = `
opened_by = []

def on_ready(startup):
    opened_by.append(os.getpid())
    open("original", "w").write(str(os.getpid()))

def on(event):
    if event == "stop":
        open("stopped", "w").write(str(opened_by == [os.getpid()]))
`

func TestNoWorkerInheritsWhatTheReadyCodeDoes(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, readyCode)
	a.check("not opened_by")

	a.run(evaluation("os._exit(1)"))
	a.check("not opened_by")

	wantAll(t, fmt.Sprint(a.reload("def on_ready(startup): sys.exit('no model')\nimport sys")), "cannot start the application", "no model")

	copyEnds := watchExit(t, a.pid("os.getppid()"))
	a.Close()
	if got := a.read("stopped"); got != "True" || !copyEnds() {
		t.Errorf("the stop has noted %q, want True from the process of the ready code, and the end of its copy", got)
	}
}

func TestTheCopyAndItsWorkersDieWithTheOriginal(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, readyCode)
	copyEnds := watchExit(t, a.pid("os.getppid()"))
	workerEnds := watchExit(t, a.pid("os.getpid()"))

	if err := syscall.Kill(a.pid("int(open('original').read())"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if !copyEnds() || !workerEnds() {
		t.Error("a process stays")
	}
}

func TestAWorkerGetsTheLowestFreeIndex(t *testing.T) {
	t.Parallel()
	a := startApp(t, 2, gated)
	a.check("INDEX == 0")

	busy := a.begin("at_gate()")
	a.check("INDEX == 1")

	a.run(evaluation("os._exit(1)"))
	a.check("INDEX == 1")

	a.write("gate", "")
	<-busy
}
