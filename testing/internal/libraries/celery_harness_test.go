package libraries_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

const debiansPython = "/usr/bin/python3"

var importDebiansCelery = sync.OnceValue(func() error {
	return exec.Command(debiansPython, "-c", "import celery, django_celery_beat, django_celery_results, redis").Run()
})

// debiansCelery returns the Python that has Debian's Celery, with its extensions for Django.
func debiansCelery(t *testing.T) string {
	t.Helper()
	if err := importDebiansCelery(); err != nil {
		cluster.Missing(t, fmt.Errorf("%s cannot import Celery (%w): install the packages that .ci/run names", debiansPython, err))
	}
	return debiansPython
}

// sentryFolder returns a folder from which each Python can import the Sentry of conda-forge. Debian's has no monitors.
func sentryFolder(t *testing.T) string {
	t.Helper()
	packages := output(t, exec.Command(interpreter(t), "-c", "import sysconfig; print(sysconfig.get_path('purelib'))"))

	folder := t.TempDir()
	for _, name := range []string{"sentry_sdk", "urllib3", "certifi"} {
		must(t, os.Symlink(filepath.Join(strings.TrimSpace(packages), name), filepath.Join(folder, name)))
	}
	return folder
}

// forEachCelery runs a test with an old and a new Celery, side by side. It calls begin.
func forEachCelery(t *testing.T, test func(t *testing.T, python string)) {
	t.Helper()
	begin(t)
	for name, find := range map[string]func(*testing.T) string{"Debian": debiansCelery, "conda-forge": interpreter} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, find(t))
		})
	}
}

// celeryApp is a user with a Celery application in the module shop, whose broker is the user's node.
type celeryApp struct {
	*user
	interpreter string
	up          *exec.Cmd
	stop        func()
}

// newCeleryApp copies an application from a folder.
func newCeleryApp(t *testing.T, python, folder string) *celeryApp {
	t.Helper()
	u := newUser(t)
	must(t, os.CopyFS(u.dir, os.DirFS(folder)))
	if _, err := os.Stat(u.path("belfry.toml")); err != nil {
		u.save("belfry.toml", "project = \"shop\"\napp = \"shop\"\n")
	}

	packages := t.TempDir()
	must(t, os.CopyFS(filepath.Join(packages, "valstorm"), os.DirFS("../../../exec/python/shim/valstorm")))

	path := []string{filepath.Dir(cluster.Binary(t)), filepath.Dir(python), os.Getenv("PATH")}
	u.env = append(u.env, "PATH="+strings.Join(path, ":"), "PYTHONPATH="+packages, "CELERY_BROKER_URL=belfry://"+u.node.HTTP)
	return &celeryApp{user: u, interpreter: python}
}

// start runs belfry up --app until the node is ready. It may follow kill or stop.
func (a *celeryApp) start(flags ...string) {
	a.t.Helper()
	n := a.node
	a.up = a.server(fmt.Sprintf("belfry up --app shop --python %q --data %q --nats-addr %s --http-addr %s --raft-addr %s",
		a.interpreter, n.Dir, strings.TrimPrefix(n.URL, "nats://"), n.HTTP, n.Raft) + ` "$@"`)
	a.up.Args = append(append(a.up.Args, "bash"), flags...)
	a.stop = serve(a.t, a.up, n.HTTP, syscall.SIGTERM)

	log := a.up.Stderr
	a.t.Cleanup(func() {
		if a.t.Failed() {
			a.t.Logf("the node's log:\n%s", log)
		}
	})

	wait.Until(a.t, "the node is ready", func() bool {
		response, err := http.Get("http://" + n.HTTP + "/readyz")
		must(a.t, err)
		response.Body.Close()
		return response.StatusCode == http.StatusOK
	})
}

// kill ends the node with SIGKILL.
func (a *celeryApp) kill() {
	a.t.Helper()
	must(a.t, a.up.Process.Kill())
	a.stop()
}

// apply deploys the application's tasks, and returns the output.
func (a *celeryApp) apply() string {
	a.t.Helper()
	return a.types("belfry apply .")
}

// python runs code that must succeed after import shop, and returns its output.
func (a *celeryApp) python(code string) string {
	a.t.Helper()
	cmd := exec.Command(a.interpreter, "-c", "import shop\n"+code)
	cmd.Dir = a.dir
	cmd.Env = a.env
	return output(a.t, cmd)
}
