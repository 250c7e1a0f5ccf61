package node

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

	double, err := filepath.Abs("../exec/python/testdata/app")
	check(err)
	write("shop.py", "TASKS = {}")

	cfg := quietConfig(t)
	cfg.NoExec = false
	cfg.Grace = wait.Timeout
	cfg.App = python.AppConfig{Module: "shop", Dir: dir}
	cfg.FunctionEnv = map[string]string{"PYTHONPATH": double, "PYTHONDONTWRITEBYTECODE": "1", "BELFRY_HTTP": "", "BELFRY_SERVER": ""}

	n, err := New(cfg)
	check(err)
	t.Cleanup(func() { _ = n.Stop(context.Background()) })
	check(n.Start(ctx))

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

	// The task waits until a reload brings it.
	enqueue(api.FunctionInput{Name: new("slow"), Task: &eventlog.Task{Name: "slow"}})
	write("shop.py", shopSource)
	check(n.Reload())
	wait.Until(t, "the task begins", func() bool { return strings.Contains(journal(), "began") })

	const code = "import sys\ndef execute(current_user, **kwargs):\n    assert 'shop' not in sys.modules"
	item, err := c.WaitItem(ctx, enqueue(api.FunctionInput{Name: new("stored"), Code: new(code)}))
	if err != nil || item.Status != "Completed" {
		t.Errorf("got %s, %v, want stored code to run apart from the application", item.Status, err)
	}

	// A stop lets the task finish.
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop(ctx) }()
	wait.Until(t, "the executor stops", func() bool {
		_, stopping, _ := n.scheduler.OpenAttempts(ctx)
		return stopping > 0
	})
	write("gate", "")
	check(<-stopped)

	if want := "start start_worker " + n.web.URL() + " began ended stop_worker stop "; journal() != want {
		t.Errorf("got %q, want %q", journal(), want)
	}
}
