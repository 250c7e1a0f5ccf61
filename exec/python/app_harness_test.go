package python_test

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// appSource begins each application. Its task evaluates an expression. It writes its events to the file journal.
const appSource = `
import os, signal, subprocess, sys, time

def evaluate(text):
    return eval(text)

def on(event):
    with open("journal", "a") as journal:
        journal.write(event + " ")

TASKS = {"evaluate": evaluate}
`

const appSecret = "hunter2-xyzzy"

// testApp is an application whose module is worker, like the main file of the shim.
type testApp struct {
	*python.App
	t   *testing.T
	dir string
	cfg python.Config
}

func newTestApp(t *testing.T) *testApp {
	t.Helper()
	double, err := filepath.Abs("testdata/app")
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })

	return &testApp{t: t, dir: dir, cfg: python.Config{
		Env:     map[string]string{"PYTHONPATH": double, "PYTHONDONTWRITEBYTECODE": "1", "BELFRY_TOKEN": "ours"},
		Secrets: map[string]string{"PASSWORD": appSecret},
		Logger:  slog.New(slog.NewTextHandler(log, nil)),
	}}
}

// startApp starts an application that has this code after appSource.
func startApp(t *testing.T, slots int, code string) *testApp {
	t.Helper()
	a := newTestApp(t)
	a.write("worker.py", appSource+code)
	a.start(python.AppConfig{Module: "worker", Dir: a.dir}, slots)
	return a
}

func (a *testApp) start(app python.AppConfig, slots int) {
	t := a.t
	t.Helper()

	var err error
	a.App, err = python.LoadApp(t.Context(), a.cfg, app, "e1", slots)
	if err != nil {
		t.Fatal(err, a.read("log"))
	}
	t.Cleanup(a.Close)

	if err := a.Start(t.Context()); err != nil {
		t.Fatal(err, a.read("log"))
	}
}

func (a *testApp) write(name, text string) {
	a.t.Helper()
	if err := os.WriteFile(filepath.Join(a.dir, name), []byte(text), 0o600); err != nil {
		a.t.Fatal(err)
	}
}

// read returns "" for a missing file.
func (a *testApp) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(a.dir, name))
	return string(text)
}

func (a *testApp) reload(code string) error {
	a.write("worker.py", appSource+code)
	return a.Reload(a.cfg.Env, a.cfg.Secrets)
}

// evaluation returns a run without limits.
func evaluation(text string) *wire.RunSpec {
	data, _ := json.Marshal(map[string]string{"text": text})
	return &wire.RunSpec{Run: "run_1", Attempt: 1, Function: "fun_1", FunctionName: "evaluate", Version: 1, Task: "evaluate", Data: data}
}

func (a *testApp) run(spec *wire.RunSpec) (_ wire.Outcome, output string) {
	var lines []wire.LogLine
	outcome := a.Run(a.t.Context(), spec, logTo(func(line wire.LogLine) { lines = append(lines, line) }))
	return outcome, outputText(lines)
}

// value returns the value of an expression, as JSON.
func (a *testApp) value(text string) string {
	a.t.Helper()
	outcome, output := a.run(evaluation(text))
	if outcome.Kind != wire.Completed {
		a.t.Fatalf("%s: got %s, %+v\n%s%s", text, outcome.Kind, outcome.Error, output, a.read("log"))
	}
	return string(outcome.Result)
}

func (a *testApp) check(conditions ...string) {
	a.t.Helper()
	for _, condition := range conditions {
		if a.value(condition) != "true" {
			a.t.Errorf("false in a task: %s", condition)
		}
	}
}
