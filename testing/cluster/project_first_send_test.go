package cluster_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// withTasks makes a module whose tasks have a rate limit, and return their names.
func withTasks(names ...string) string {
	code := "import valstorm\n"
	for _, name := range names {
		code += fmt.Sprintf("@valstorm.task(name=%q, rate='100/1s')\ndef %[1]s() -> str:\n    valstorm.sleep(0)\n    return 'ran %[1]s'\n", name)
	}
	return code
}

// serveApp starts an executor of the module's name, and waits until the node knows its tasks.
func (r *repo) serveApp(module string, tasks int) (stop func()) {
	r.t.Helper()
	cmd := exec.Command(cluster.Binary(r.t), "--nats", r.p.URL, "exec", "--name", module, "--app", module, "--slots", "1", "--data", r.p.Dir)
	cmd.Dir = r.dir
	if err := cmd.Start(); err != nil {
		r.t.Fatal(err)
	}

	shows := func() bool {
		status := strings.Join(strings.Fields(r.run(0, "api cluster.status")), "")
		return strings.Contains(status, fmt.Sprintf(`"app":%q,"tasks":%d`, module, tasks))
	}
	stop = func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
	}
	r.t.Cleanup(stop)

	wait.Until(r.t, "the node knows the tasks of "+module, shows)
	return stop
}

func (r *repo) enqueue(tasks ...string) {
	r.t.Helper()
	for _, task := range tasks {
		r.ask("item.create", fmt.Sprintf(`{"name":%q,"function":%[1]q,"after":"1h"}`, task))
	}
}

func TestApplyTakesTheFirstSendsOfItsApplication(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const apply = "apply . --app shop"
	r := newRepo(t, start(cluster.New(t)), map[string]string{"shop.py": withTasks("old"), "worker.py": "import shop"})
	r.run(0, apply)
	r.enqueue("old")

	r.write("shop.py", withTasks("new", "mail", "dropped"))
	stop := r.serveApp("worker", 3)
	r.enqueue("new", "mail", "dropped")

	exported := t.TempDir()
	r.run(0, "export "+exported)
	if text, err := os.ReadFile(filepath.Join(exported, "belfry.toml")); err != nil || strings.Contains(string(text), "[[limit]]") {
		t.Errorf("the export has the limits of first sends: %s, %v", text, err)
	}

	// Another application neither takes nor prunes them.
	blog := newRepo(t, r.p, map[string]string{"blog.py": withTasks("mail", "post")})
	blog.refuses("apply . --app blog", "has sent it before its apply", "shared = true")
	blog.write("belfry.toml", "project = 'blog'\ntask = [{name = 'mail', shared = true}]")
	blog.run(0, "apply . --app blog --prune", "blog: 2 created, 2 unchanged")

	// Both names of a renamed task have an item.
	r.write("shop.py", strings.ReplaceAll(withTasks("new", "mail"), "100/1s", "200/1s"))
	r.manifest("task = [{name = 'new', was = 'old'}]")
	r.run(0, "function update mail --timeout 10m")
	r.run(0, apply, "shop: 4 adopted, 1 updated, 1 deleted\n", "changed by hand, and kept: timeout")
	r.has("function", "mail", "changed_by_hand", `["timeout"]`)
	r.run(0, apply+" --prune", `retained function "old"`, `retained function "dropped"`)
	r.run(0, "function run old --wait", "ran new")
	r.run(0, "limit get new", "old")
	stop()

	// The executor of another application leaves the task alone.
	blog.serveApp("blog", 2)
	r.ask("item.create", `{"name":"due","function":"mail","after":"0s"}`)
	r.run(0, "function run post --wait")
	r.has("item", "due", "status", `"Queued"`)

	// A rollback.
	r.write("shop.py", withTasks("old", "mail"))
	r.manifest()
	r.run(0, apply)
	r.serveApp("shop", 2)
	r.run(0, "function run new --wait", "ran old")
	r.run(0, "function run old --wait", "ran old")

	r.run(0, "item cancel new")
	r.run(0, "item cancel dropped")
	r.run(0, apply+" --prune", `deleted function "new"`, `deleted function "dropped"`, `deleted limit "dropped"`)
	r.run(0, apply, "shop: 4 unchanged")

	// A disowned function is no first send any more.
	r.run(0, "function update mail --disown")
	r.refuses(apply, "exists without a project, and differs in timeout")
}
