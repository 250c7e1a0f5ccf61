package server

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/wait"
)

const shopSource = `
import os, time

def on(event):
    with open("journal", "a") as journal:
        journal.write(event + " ")

def slow():
    from valstorm.client import Client

    on(Client()._session.node.url)
    on("began")
    while not os.path.exists("gate"):
        time.sleep(0.01)
    on("ended")

TASKS = {"slow": slow}
`

const slowImport = `
import os, time

while not os.path.exists("imported"):
    time.sleep(0.01)

TASKS = {}
`

func TestANodeRunsAnApplicationBesideStoredCode(t *testing.T) {
	ctx := wait.Context(t)
	dir := t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(name, text string) { check(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)) }
	journal := func() string {
		text, _ := os.ReadFile(filepath.Join(dir, "journal"))
		return string(text)
	}

	double, err := filepath.Abs("../../exec/python/testdata/app")
	check(err)
	write("shop.py", slowImport)

	cfg := quietConfig(t)
	cfg.NoExec = false
	cfg.Grace = wait.Timeout
	cfg.App = python.AppConfig{Module: "shop", Dir: dir}
	cfg.FunctionEnv = map[string]string{"PYTHONPATH": double, "PYTHONDONTWRITEBYTECODE": "1", "BELFRY_HTTP": "", "BELFRY_SERVER": ""}

	n, err := New(cfg)
	check(err)
	t.Cleanup(func() { _ = n.Stop(context.Background()) })

	started := make(chan error, 1)
	go func() { started <- n.Start(ctx) }()
	problems := func() string { return strings.Join(n.Status(ctx).Problems, "; ") }
	wait.Until(t, "the status shows the import", func() bool { return strings.Contains(problems(), "loading the application shop") })

	conn, err := n.CallerConn("test")
	check(err)
	c := client.New(conn, api.Admin)
	enqueue := func(in api.FunctionInput) string {
		_, err := c.Functions().Create(ctx, in)
		check(err)
		item, err := c.Items().Create(ctx, api.ItemInput{Name: in.Name, Function: &api.RefInput{IDOrName: *in.Name}, After: new("0s")})
		check(err)
		return item.ID
	}

	// The node accepts a task during the import.
	enqueue(api.FunctionInput{Name: new("slow"), Task: &eventlog.Task{Name: "slow"}})
	check(n.ready())
	if len(started) > 0 || (nodeSecrets{n}).Reread() == nil {
		t.Error("the start or a reload is complete before the import")
	}
	write("imported", "")
	check(<-started)

	// A failed reload is a problem until one succeeds, which brings the task.
	write("shop.py", "1 / 0")
	_ = n.Reload()
	wait.Until(t, "the status shows the failure", func() bool { return strings.Contains(problems(), "reload of executor local-app") })

	write("shop.py", shopSource)
	check(n.Reload())
	wait.Until(t, "the problems end", func() bool { return !strings.Contains(problems(), "load") })
	wait.Until(t, "the task begins", func() bool { return strings.Contains(journal(), "began") })

	const code = "import sys\ndef execute(current_user, **kwargs):\n    assert 'shop' not in sys.modules"
	item, err := c.WaitItem(ctx, enqueue(api.FunctionInput{Name: new("stored"), Code: new(code)}))
	if err != nil || item.Status != "Completed" {
		t.Errorf("got %s, %v, want stored code to run apart from the application", item.Status, err)
	}

	// A stop lets the task finish, and accepts others meanwhile.
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop(ctx) }()
	wait.Until(t, "the executor stops", func() bool {
		_, stopping, _ := n.scheduler.OpenAttempts(ctx)
		return stopping > 0
	})
	enqueue(api.FunctionInput{Name: new("late"), Task: &eventlog.Task{Name: "late"}})
	write("gate", "")
	check(<-stopped)

	if want := "start start_worker stop_worker start_worker " + n.web.URL() + " began ended stop_worker stop "; journal() != want {
		t.Errorf("got %q, want %q", journal(), want)
	}
}

func TestTheStatusNamesAFailedImport(t *testing.T) {
	cfg := quietConfig(t)
	cfg.NoExec = false
	cfg.App = python.AppConfig{Module: "missing", Dir: t.TempDir()}

	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Stop(context.Background()) })

	err = n.Start(wait.Context(t))
	n.phase.Stop() // as while its runs of stored code finish

	if problems := strings.Join(n.Status(wait.Context(t)).Problems, "; "); !strings.Contains(problems, "application missing has not started") {
		t.Errorf("after %v, the problems are %q", err, problems)
	}
}
