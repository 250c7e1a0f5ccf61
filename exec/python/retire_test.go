package python_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestNoRunInheritsTheTransactionOfAFailedOne(t *testing.T) {
	t.Parallel()
	r := openForSteps(t)
	for _, ending := range []string{
		"raise ValueError", "raise valstorm.Retry()", "raise valstorm.Snooze()", "raise valstorm.Fail()", "step('a', int, 'x')", "exit(3)", "return object()",
	} {
		t.Run(ending, func(t *testing.T) {
			l := newLasting(t, r, "import sqlite3\ndb = sqlite3.connect(':memory:')\ndb.execute('create table t (n)')\n"+
				execute("db.execute('insert into t values (1)')\nif not kwargs: "+ending+"\ndb.commit()\nreturn db.execute('select count(*) from t').fetchone()"))
			if o, story := l.attempt(t.Context()); o.Kind != wire.Failed {
				t.Fatal(story)
			}

			wantRun(t, r, l.with(`{"commit":true}`), "[1]", wire.ColdFailure)
		})
	}
}

func TestNoRunInheritsTheTransactionOfOneThatWaits(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := openForSteps(t)
	for name, begin := range map[string]string{
		"SQLite":   "db = sqlite3.connect(':memory:')\ndb.execute('begin')\n",
		"a server": "server = socket.create_server(('127.0.0.1', 0))\ndb = socket.create_connection(server.getsockname())\n",
	} {
		t.Run(name, func(t *testing.T) {
			l := newLasting(t, r, "import socket, sqlite3\n"+begin+execute("if not kwargs: sleep(1)"))
			l.want("waiting sleep")
			wantRun(t, r, l.with(`{"commit":true}`), "null", wire.ColdWait)
		})
	}
}

const exitHandlers = `import atexit, contextvars, sys, threading, time
who = contextvars.ContextVar('who', default='-')
sys.excepthook = lambda kind, error, trace: print('hook', kind.__name__, trace.tb_frame.f_code.co_name, who.get())
atexit.register(print, 'exit', end='')
`

func TestAWorkerExitsAsAScriptDoes(t *testing.T) {
	t.Parallel()
	tellSteps(t, map[string]stepStory{
		"the hook sees the exception in its context": {exitHandlers + execute("who.set('ann')\n1 / 0"), "hook ZeroDivisionError execute ann | exit | failed ZeroDivisionError"},
		"also that of the top level":                 {exitHandlers + "1 / 0\n" + execute("pass"), "hook ZeroDivisionError <module> - | exit | failed ZeroDivisionError"},
		"also that of a step": {
			exitHandlers + execute("try: step('a', lambda: 1 / 0)\nexcept valstorm.StepFailed: pass"),
			"hook ZeroDivisionError <lambda> - | exit | failed ZeroDivisionError in a | completed null"},
		"but no snooze":                   {exitHandlers + execute("raise valstorm.Snooze()"), "exit | failed Snooze"},
		"and no sys.exit":                 {exitHandlers + execute("sys.exit(2)"), "exit | failed SystemExit"},
		"a wait that ends the worker":     {exitHandlers + execute("try: sleep(1)\nfinally: pass"), "exit | waiting sleep | completed null"},
		"a thread ends first":             {exitHandlers + execute("threading.Timer(0.05, print, ['sent']).start()\nsys.exit(2)"), "sent | exit | failed SystemExit"},
		"a handler cannot change the end": {"import atexit\natexit.register(os.abort)\n" + execute("1 / 0"), "failed ZeroDivisionError"},
	})
}

func TestACanceledRunHasItsExitHandlers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{StopMax: wait.Timeout, ExitMax: 2 * wait.Timeout})
	j := job(t, exitHandlers+execute("import multiprocessing\nmultiprocessing.get_context('fork').Process(target=time.sleep, args=(999,)).start()\n"+
		"threading.Thread(target=time.sleep, args=(999,)).start()\nprint('began')\ntime.sleep(999)"))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	var lines []string
	o := r.Run(ctx, &j.RunSpec, logTo(func(l wire.LogLine) {
		lines = append(lines, l.Text)
		cancel()
	}))

	if o.Kind != wire.Canceled || fmt.Sprint(lines) != "[began exit]" {
		t.Errorf("got %s with the output %q", o.Kind, lines)
	}
}

func TestAnExitHandlerThatHangsIsKilledBeforeTheReport(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{ExitMax: 50 * time.Millisecond})
	j := job(t, "import atexit, time\natexit.register(time.sleep, 999)\n"+getpid)
	j.Fresh = true

	var pid int
	output := outputText(completed(t, r, j, &pid))

	if _, err := os.Stat(fmt.Sprint("/proc/", pid)); err == nil {
		t.Error("the worker outlived the report")
	}
	if !strings.Contains(output, "atexit handlers took more than 50ms") {
		t.Errorf("got the output %q, want a warning", output)
	}
}

func TestAnIdleWorkerHasItsExitHandlers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for name, c := range map[string]struct {
		cfg python.Config
		end func(*python.Runtime)
	}{
		"after its idle time": {cfg: python.Config{IdleFor: time.Millisecond}},
		"after its last run":  {cfg: python.Config{RunsMax: 1}},
		"at a reload":         {end: func(r *python.Runtime) { r.Reload(nil, nil) }},
		"at a stop":           {end: func(r *python.Runtime) { r.Close() }},
	} {
		t.Run(name, func(t *testing.T) {
			log, logger := logged.New()
			c.cfg.Logger = logger
			c.cfg.Sandbox = python.LevelProcess
			c.cfg.ExitMax = wait.Timeout
			r := open(t, c.cfg)
			path := filepath.Join(t.TempDir(), "journal")

			wantRun(t, r, job(t, exitHandlers+fmt.Sprintf("journal = open(%q, 'w')\n", path)+execute("journal.write('paid')")), "null", wire.ColdFirst)
			if c.end != nil {
				c.end(r)
			}

			wait.Until(t, "the executor's log has the output of the handler", func() bool { return len(log.With("printed=exit")) == 1 })
			if text, _ := os.ReadFile(path); string(text) != "paid" {
				t.Errorf("the open file has %q, want it flushed", text)
			}
		})
	}
}

func TestAReloadInterruptsNoRun(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Env: map[string]string{"MODE": "old"}})
	j := job(t, execute("import os, valstorm\nif kwargs: valstorm.schedule('f', after=1)\nprint(os.environ['MODE'])\nreturn os.environ['MODE']"))
	j.Env = []string{"MODE"}
	j.Schedule = func(context.Context, wire.Item) (wire.CallbackResult, error) {
		r.Reload(nil, map[string]string{"MODE": "secret"})
		return wire.CallbackResult{ID: "sci_1", RunDateTime: "2026-03-01T12:00:00.000Z"}, nil
	}

	wantRun(t, r, j.with(`{"reload":true}`), `"old"`, wire.ColdFirst)

	if output := wantRun(t, r, j, `"secret"`, wire.ColdReload); !strings.HasPrefix(output, "stdout|***\n") {
		t.Errorf("got the output %q, want the new secret masked", output)
	}
}
