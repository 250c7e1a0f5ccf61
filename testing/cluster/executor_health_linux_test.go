package cluster_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// probedApp imports, and its task ends, once a file exists. The task first counts the TCP listeners among its files.
const probedApp = `import os, socket, time, valstorm

def wait_for(ending):
    while not os.path.exists(__file__ + ending):
        time.sleep(0.01)

def listens(fd):
    try:
        with socket.fromfd(fd, socket.AF_INET, socket.SOCK_STREAM) as s:
            return s.getsockopt(socket.SOL_SOCKET, socket.SO_DOMAIN) != socket.AF_UNIX and s.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN)
    except OSError:
        return False

wait_for(".import")

@valstorm.task
def work():
    with open(__file__ + ".part", "w") as out:
        out.write(str(sum(map(listens, range(256)))))
    os.rename(__file__ + ".part", __file__ + ".listeners")
    wait_for(".end")
`

// waitProbe waits until a path of an executor's health listener has a status and a text.
func waitProbe(t *testing.T, url string, status int, text string) {
	t.Helper()
	wait.Until(t, fmt.Sprint(url, " responds with ", status, " ", text), func() bool {
		response, err := http.Get(url) //nolint:noctx // the test's timeout bounds it
		if err != nil {
			return false
		}
		defer response.Body.Close()

		body, _ := io.ReadAll(response.Body)
		return response.StatusCode == status && strings.Contains(string(body), text)
	})
}

func TestAnExecutorIsAliveThroughoutAndReadyWhileItCanTakeRuns(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	module := tempFile(t, "shop.py", probedApp)
	env := tempFile(t, "env", "PYTHONPATH="+filepath.Dir(module))
	p := nodeWithoutExecutor(t)

	// The node's port is the taken one. A listener of this process would outlive its Close while a parallel test forks.
	refused := p.AppExecutor("refused", "shop", "--env-file", env, "--health-addr", p.HTTP)
	if err := refused.Try(); err == nil || !strings.Contains(err.Error(), "--health-addr") {
		t.Fatalf("got %v, want an exit because the port is taken", err)
	}

	addr := port.Free(t, 1)[0]
	e := p.AppExecutor("probed", "shop", "--env-file", env, "--slots", "1", "--grace", "5m", "--health-addr", addr)
	expect := func(status int, text string) {
		t.Helper()
		waitProbe(t, "http://"+addr+"/readyz", status, text)
		waitProbe(t, "http://"+addr+"/healthz", http.StatusOK, "ok")
	}

	if err := e.Begin(); err != nil {
		t.Fatal(err)
	}
	expect(http.StatusServiceUnavailable, "importing")
	writeSecrets(t, module+".import", "")
	expect(http.StatusOK, "ready")

	// Its only slot is busy.
	mustRun(t, p, "api", "function.create", `{"name":"work","task":{"name":"shop.work"}}`)
	mustRun(t, p, "function", "run", "work")
	wait.Until(t, "the task runs", func() bool {
		_, err := os.Stat(module + ".listeners")
		return err == nil
	})
	if listeners := must[[]byte](t)(os.ReadFile(module + ".listeners")); string(listeners) != "0" {
		t.Errorf("the worker has inherited %s listeners", listeners)
	}
	expect(http.StatusOK, "ready")

	p.Kill()
	expect(http.StatusServiceUnavailable, "no leader")
	p.Start()
	expect(http.StatusOK, "ready")

	if err := syscall.Kill(e.Pid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	expect(http.StatusServiceUnavailable, "stopping")
	writeSecrets(t, module+".end", "")
	if err := e.Wait(time.Minute); err != nil {
		t.Error(err)
	}
}
