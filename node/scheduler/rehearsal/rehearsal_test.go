package rehearsal_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
	"github.com/belfryhq/belfry/testing/setting"
)

// code is a function with these lines in execute.
func code(name string, lines ...string) rehearsal.Function {
	return rehearsal.Function{Name: name, Code: "import os, random, time, valstorm\nfrom valstorm import step, sleep, wait_for, call\nSEEN = []\n" +
		"def execute(current_user, **data):\n    " + strings.Join(lines, "\n    ")}
}

func start(t *testing.T, cfg python.Config) rehearsal.Runtimes {
	t.Helper()
	runtime, err := python.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = runtime.Close() })
	return rehearsal.Runtimes{First: runtime, Second: runtime}
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
	runtimes := start(t, python.Config{Secrets: map[string]string{"TOKEN": "very-secret-token"}})
	const hour = eventlog.Duration(time.Hour)
	for _, c := range []struct {
		name   string
		lines  []string
		script rehearsal.Script
		want   string // matches the verdict, the problem and the warnings
	}{
		{name: "steps may give random results", lines: []string{`x = step("a", random.random)`, `return step("b", lambda: x + time.time())`}, want: `^passed: \[\]`},
		{name: "a function without steps is played once", lines: []string{"return random.random()"}, want: `^passed: \[\]`},
		{
			name: "steps in threads may come in any order", want: `^passed: \[\]`,
			lines: []string{"from concurrent.futures import ThreadPoolExecutor as Pool", `with Pool(3) as pool: all = list(pool.map(lambda n: step(f"t{n}", abs, n), range(3)))`, `return step("sum", sum, all)`},
		},
		{name: "objects that each process has anew do not count", lines: []string{"thing = object()", `step("a", int)`, `step("b", bool, thing)`}, want: `^passed: \[\]`},
		{name: "an item is the same in both plays", lines: []string{`step("a", int)`, `return valstorm.schedule("other", after="1d").id`}, want: `^passed: \[\]`},
		{name: "an item has a time zone", lines: []string{`step("a", int)`, `return valstorm.schedule("other", after="1d", time_zone="Asia/Tokyo").id`}, want: `^passed: \[\]`},
		{
			name: "the client enqueues without a node", want: `^passed: \[\]`,
			lines: []string{
				"from valstorm.client import Client", `assert "executor" in repr(Client())`, `step("a", lambda: Client().enqueue("f", n=1)["data"]["n"])`,
				`good, bad = Client().item.create_many(items=[{"name": "n", "function": "f", "after": "1d"}, {}])["results"]`, `assert good["id"] and bad["error"]`,
			},
		},
		{name: "both plays read a file", lines: []string{`f = step("a", valstorm.attach, "a", bytes(600000))`, `return len(valstorm.open(f).read())`}, want: `^passed: \[\]`},
		{
			name: "each step has items of its own", want: `^passed: \[\]`,
			lines: []string{`mail = lambda: valstorm.schedule("mail", after="1d").id`, `ann = step("ann", mail)`, "sleep(1)", `assert len({ann, step("bob", mail), mail()}) == 3`},
		},
		{
			name: "a snooze is no try", want: `^passed: \[\]`,
			lines: []string{"def ask():", `    if valstorm.run.attempt < 3: raise valstorm.Snooze(after="1h")`, `step("a", ask)`, `step("b", int)`},
		},
		{name: "a snooze is a wait", lines: []string{`raise valstorm.Snooze(after="1h")`}, script: rehearsal.Script{WaitsMax: 3}, want: `^endless: the run has not ended after 3 waits and 3h`},
		{name: "a run has a link", lines: []string{`assert valstorm.run.link.endswith("/runs/" + valstorm.run.id)`}, want: `^passed: \[\]`},
		{
			name: "awaited steps may come in any order", want: `^passed: \[\]`,
			lines: []string{"import asyncio", "async def run():", `    all = await asyncio.gather(*(valstorm.aio.step(f"t{n}", asyncio.sleep, n / 100, n) for n in (2, 1, 0)))`, `    await valstorm.aio.sleep(1)`, `    return await valstorm.aio.step("sum", sum, all)`, "return run()"},
		},
		{
			name: "a step that changes a variable sends the code another way", lines: []string{"done = []", `step("a", done.append, 1)`, `step("b" if done else "c", int)`},
			want: `^differs: if the run is stopped after the step "a", it comes to "c", and in one go it came to "b"`,
		},
		{
			name: "or gives a step another argument", lines: []string{"done = []", `step("a", done.append, 1)`, `step("b", len, done)`},
			want: `^differs: .*"b" gets \[\] as its argument 1, and in one go it got \[1\]`,
		},
		{name: "or another variable", lines: []string{"done = []", `step("a", done.append, 1)`, `step("b", lambda: done[0])`}, want: `^differs: .*"b" gets \[\] as its variable done`},
		{name: "or lets the code fail", lines: []string{"done = []", `step("a", done.append, 1)`, "return done[0]"}, want: `^differs: .*it fails with IndexError: .*in one go it returned 1`},
		{
			name: "or gives a call other data", lines: []string{"done = []", `step("a", done.append, 1)`, `call("f", {"done": done})`},
			script: rehearsal.Script{Called: []rehearsal.Function{{Name: "f", Result: []byte("1")}}}, want: `^differs: .*"f" gets \{"done":\[\]\} as its data at index 0`,
		},
		{name: "a global variable may be a cache", lines: []string{`step("a", lambda: SEEN.append(1))`, `step("b", lambda: len(SEEN))`}, want: `^passed: \[steps use the global variable SEEN`},
		{name: "a clock in the result", lines: []string{"sleep(1)", "return time.time()"}, want: `^differs: .*it returns \d.*and in one go it returned \d.*\[f0, line 6: time.time\(\)`},
		{name: "a random name before a wait", lines: []string{"step(str(random.random()), int)", "sleep(1)"}, want: `^differs: the run goes another way after a wait`},
		{
			name: "called functions are compared, too", lines: []string{`valstorm.call_each("f", [{}])`},
			script: rehearsal.Script{Called: []rehearsal.Function{code("f", "sleep(1)", "return os.getpid()")}}, want: `^differs: if the call f\[0\] is stopped`,
		},
		{
			name: "a difference shows no secret", lines: []string{"done = []", `step("a", done.append, os.environ["TOKEN"])`, `step("b", len, done)`},
			script: rehearsal.Script{Settings: api.FunctionInput{Env: &[]string{"TOKEN"}}}, want: `in one go it got \['\*\*\*'\]`,
		},
		{
			name: "a large fan-out, and one that is refused",
			lines: []string{
				`rows = [{"text": 150_000 * "x"}] * 3`, `assert valstorm.call_each("f", rows) == [1, 1, 1]`,
				`try: assert not valstorm.call_each("f", [{"current_user": 1}] + rows)`, "except valstorm.StepFailed: pass",
			},
			script: rehearsal.Script{Called: []rehearsal.Function{{Name: "f", Result: []byte("1")}}}, want: `^passed: \[\]`,
		},
		{name: "the run fails", lines: []string{`step("a", int, "x")`}, want: `^failed: the run has failed: StepFailed: step "a" failed: ValueError`},
		{name: "a wait without its signal", lines: []string{`wait_for("yes", "no")`}, want: `^stuck: the run would wait for ever for the signal yes or no`},
		{name: "an endless loop", lines: []string{`while True: sleep("1h")`}, script: rehearsal.Script{WaitsMax: 3}, want: `^endless: the run has not ended after 3 waits and 3h`},
		{name: "a call that the script lacks is no failed step", lines: []string{`try: call("mail")`, "except Exception: pass"}, want: `^missing: the run calls the function "mail"`},
		{
			name: "signals without an effect are named", lines: []string{`wait_for("yes", timeout="2h")`},
			script: rehearsal.Script{Signals: []rehearsal.Signal{{Name: "yes", After: 3 * hour}, {Name: "yse", After: hour}}},
			want:   `^passed: \[the run got the signal yse, and no wait_for took it the run had ended before the signal yes at 3h\]`,
		},
		{
			name: "a signal comes before a timeout of the same moment", lines: []string{`assert wait_for("yes", timeout="1h")`},
			script: rehearsal.Script{Signals: []rehearsal.Signal{{Name: "yes", After: hour}}}, want: `^passed: \[\]`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.script.Function = code("f0", c.lines...)
			report, err := rehearsal.Play(t.Context(), runtimes, c.script)
			if got := fmt.Sprintf("%s: %s%v", report.Verdict, report.Problem, report.Warnings); err != nil || !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("got %s, error %v\nwant %s", got, err, c.want)
			}
		})
	}
}

func TestGlobalsOfHelpers(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	runtimes := start(t, python.Config{})
	const state = "TOKEN = None\ndef login():\n    global TOKEN\n    TOKEN = 't'\ndef use(): return TOKEN.upper()\n" +
		"def cached():\n    seen = []\n    return lambda: seen.append(1)\nask = cached()\n"
	const warned = `^passed: \[steps use the global variable shop.state.TOKEN,`
	for _, c := range []struct{ name, then, want string }{
		{"a wait loses them", `sleep("1d"); step("use", state.use)`, `^failed: .*AttributeError`},
		{"a step uses one", `step("use", state.use)`, warned},
		{"a step reads one through its package", `step("use", lambda: shop.state.TOKEN)`, warned},
		{"a step calls a helper that uses one", `step("use", lambda: state.use())`, warned},
		{"a closure of a helper may be a cache", `step("a", state.ask); step("b", state.ask)`, `^passed: .*shop.state.seen`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := code("f", "import shop.state; from shop import state", `step("login", state.login)`, c.then)
			f.Files = map[string]string{"shop/state.py": state}
			report, err := rehearsal.Play(t.Context(), runtimes, rehearsal.Script{Function: f})
			if got := fmt.Sprintf("%s: %s%v", report.Verdict, report.Problem, report.Warnings); err != nil || !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("got %s, error %v\nwant %s", got, err, c.want)
			}
		})
	}
}

func TestStepsAndCalledFunctionsHaveTheirEffectsOnce(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "effects") // workers may have other users, who cannot enter a TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	path := filepath.Join(dir, "effects")
	if err := errors.Join(os.Chmod(dir, 0o777), os.WriteFile(path, nil, 0o600), os.Chmod(path, 0o666)); err != nil {
		t.Fatal(err)
	}
	write := fmt.Sprintf("def write(text):\n        with open(%q, 'a') as file: file.write(text)", path)
	report, err := rehearsal.Play(t.Context(), start(t, python.Config{Write: []string{dir}}), rehearsal.Script{
		Function: code("main", write, `step("a", write, "a")`, `call("f")`, `step("b", write, "b")`, `step("c", write, "c")`),
		Called:   []rehearsal.Function{code("f", write, `write("f")`)},
	})
	if effects, _ := os.ReadFile(path); err != nil || report.Verdict != rehearsal.Passed || report.Stops != 4 || string(effects) != "afbc" {
		t.Errorf("error %v, %s %s, %d stops, effects %q: want 4 stops and afbc", err, report.Verdict, report.Problem, report.Stops, effects)
	}
}

func TestErrors(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	runtimes := start(t, python.Config{})
	if _, err := rehearsal.Play(t.Context(), runtimes, rehearsal.Script{Function: code("f", "x = = 1")}); err == nil || !strings.HasPrefix(err.Error(), "f, line 5: ") {
		t.Errorf("invalid code gives %v, want its line", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := rehearsal.Play(ctx, runtimes, rehearsal.Script{Function: code("f", `step("a", time.sleep, 600)`)}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the end of the context gives %v", err)
	}
}
