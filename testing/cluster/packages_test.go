package cluster_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
	"github.com/belfryhq/belfry/testing/wheels"
)

const (
	greetVersion   = "import greet\ndef execute(current_user, **kwargs):\n    return greet.VERSION\n"
	withoutImports = "def execute(current_user, **kwargs):\n    return 1\n"
)

func greetIndex(t testing.TB) *wheels.Index {
	return wheels.New(t, wheels.Wheel{Name: "greet", Version: "1"}, wheels.Wheel{Name: "greet", Version: "2"}, wheels.Wheel{Name: "other", Version: "1"})
}

func storeCode(t testing.TB, c *client.Client, name, code string) api.Function {
	t.Helper()
	f, err := c.Functions().Create(wait.Context(t), api.FunctionInput{Name: &name, Code: &code})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// callFunction starts a run. With a result, it waits for the end and compares.
func callFunction(t testing.TB, c *client.Client, name, result string) api.Run {
	t.Helper()
	in := api.Call{ID: name}
	if result != "" {
		in.Wait = "1m"
	}
	run, err := c.RunFunction(wait.Context(t), in)
	if err != nil || result != "" && string(run.Result) != result {
		t.Fatalf("%s gives %s (%s, %+v, %v), want %s", name, run.Result, run.Status, run.Error, err, result)
	}
	return run
}

func awaitRun(t testing.TB, c *client.Client, id, what string, holds func(api.Run) bool) {
	t.Helper()
	wait.Until(t, what, func() bool {
		run, err := c.GetRun(wait.Context(t), id)
		return err == nil && holds(run)
	})
}

func TestALockFollowsTheDependenciesOfItsFunction(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index, elsewhere := greetIndex(t), wheels.New(t)
	const password = "hunter2-of-the-index"
	secret := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(secret, []byte(password+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p := start(cluster.New(t, "--package-index", index.Protect(password), "--package-password-file", secret, "--package-cache", wheels.Cache(t), "--log-level", "debug"))
	c := p.Client("admin")
	f := storeCode(t, c, "old", wheels.Block("greet<2")+greetVersion)
	first := f.Lock
	storeCode(t, c, "new", wheels.Block("greet")+greetVersion)
	callFunction(t, c, "old", `"1"`)
	callFunction(t, c, "new", `"2"`)

	code := func(dependencies ...string) *string { return new(wheels.Block(dependencies...) + greetVersion) }
	for _, step := range []struct {
		what  string
		in    api.FunctionInput
		asks  bool   // the index
		gives string // a part of the lock, the note or the error
	}{
		{"an edit keeps the lock", api.FunctionInput{Code: new(*code("greet <2") + "# more")}, false, "lock: " + first + "note: ."},
		{"a dry run resolves", api.FunctionInput{Code: code("greet>1"), Options: api.Options{DryRun: true}}, true, "greet==2"},
		{"a new dependency upgrades nothing", api.FunctionInput{Code: code("greet", "other")}, true, "greet==1"},
		{"an empty lock upgrades", api.FunctionInput{Lock: new("")}, true, "greet==2"},
		{"an old lock is refused", api.FunctionInput{Lock: &first}, false, `invalid: the lock is missing "other"`},
		{"an option is refused", api.FunctionInput{Lock: new("-e .")}, false, "invalid: line 1 of the lock"},
		{"a URL is refused", api.FunctionInput{Code: code("greet @ " + elsewhere.URL)}, false, "git repositories (line 2)"},
		{"another index is noted", api.FunctionInput{Code: new(withUV(fmt.Sprintf("index-url = %q", elsewhere.URL), "greet"))}, true, "tool.uv names the index"},
		{"an unknown package is refused", api.FunctionInput{Code: code("gret")}, true, "packages_unavailable: code: executor local cannot resolve"},
		{"a later Python is refused", api.FunctionInput{Code: new(strings.Replace(*code("greet"), "# dep", "# requires-python = '>=3.98'\n# dep", 1))}, false, "requires Python >=3.98"},
		{"a given lock is used", api.FunctionInput{Code: code("greet<2"), Lock: &first}, false, first},
		{"a missing module is noted", api.FunctionInput{Code: new(*code("greet<2") + "\nimport shop")}, false, "note: no package of the lock is named like shop:"},
		{"a mere comment removes it", api.FunctionInput{Code: new(strings.Replace(*code("greet<2"), "# [tool.belfry]\n", "", 1))}, false, "lock: note: Belfry does not install"},
		{"code without a block takes any", api.FunctionInput{Code: new(greetVersion), Lock: &first}, false, first + "note: ."},
		{"the table brings it back", api.FunctionInput{Code: code("greet")}, true, "greet==1"},
		{"no dependencies remove it", api.FunctionInput{Code: code()}, false, "lock: note: the Python of pool default does not find greet"},
	} {
		before := index.Requests.Load()
		step.in.ID = f.ID
		got, err := c.Functions().Update(wait.Context(t), step.in)
		if text, asked := fmt.Sprintf("lock: %snote: %s. %v", got.Lock, got.Note, err), index.Requests.Load() > before; !strings.Contains(text, step.gives) || asked != step.asks {
			t.Errorf("%s: got %q (asks the index: %t), want %q", step.what, text, asked, step.gives)
		}
	}
	if elsewhere.Requests.Load() > 0 {
		t.Error("the code has made uv ask another index")
	}

	if err := p.Stop(); err != nil || strings.Contains(p.Stderr(), password) {
		t.Errorf("the stop failed (%v), or the log has the password", err)
	}
	_ = filepath.WalkDir(p.Dir, func(path string, _ fs.DirEntry, _ error) error {
		if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(password)) {
			t.Errorf("%s has the password", path)
		}
		return nil
	})
}

func TestSlowAndFailingIndexesHoldOnlyTheRunsThatNeedThem(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index, p := greetIndex(t), nodeWithoutExecutor(t)
	caches := map[string]string{"a": wheels.Cache(t), "b": wheels.Cache(t)}
	executor := func(name string) *cluster.Process {
		return p.Executor(name, "--slots", "1", "--package-index", index.URL, "--package-cache", caches[name])
	}
	a, c := start(executor("a")), p.Client("admin")
	storeCode(t, c, "plain", withoutImports)

	_, release := index.Hold("/simple/")
	in := api.FunctionInput{Name: new("greet"), Code: new(wheels.Block("greet") + greetVersion)}
	if _, err := c.Functions().Create(client.WithProgress(wait.Context(t), func(string) { release() }), in); err != nil {
		t.Fatal(err)
	}

	wheels.EmptyCache(t, caches["a"])
	reached, release := index.Hold(".whl")
	run := callFunction(t, c, "greet", "")
	<-reached
	awaitRun(t, c, run.ID, "the run is held as preparing", func(r api.Run) bool { return r.Held != nil && r.Held.Reason == api.HeldPreparing })
	callFunction(t, c, "plain", "1")

	a.Kill()
	index.Down.Store(true)
	release()
	a.Start()
	awaitRun(t, c, run.ID, "held says why the build fails", func(r api.Run) bool { return r.Held != nil && strings.Contains(r.Held.Error, "410") })
	index.Down.Store(false)
	awaitRun(t, c, run.ID, "the run is completed", func(r api.Run) bool { return r.Status == api.Completed })

	index.Down.Store(true)
	if err := a.Stop(); err != nil {
		t.Fatal(err)
	}
	b := start(executor("b"))
	run = callFunction(t, c, "greet", "")
	wait.Until(t, "the new executor has failed", func() bool { return strings.Contains(b.Stderr(), "cannot be installed") })
	a.Start()
	awaitRun(t, c, run.ID, "the executor with the packages does the work", func(r api.Run) bool { return r.Status == api.Completed && r.Executor == "a" })
}

func TestAProjectKeepsItsLocksInFiles(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index, dir := greetIndex(t), t.TempDir()
	flags := []string{"--package-index", index.Dir, "--package-cache", wheels.Cache(t)}
	p := start(cluster.New(t, flags...))
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want := func(part string, status int, args ...string) {
		t.Helper()
		out, errs, got := p.Belfry(args...)
		lock, _ := os.ReadFile(filepath.Join(dir, "hello.lock"))
		if all := out + errs + string(lock); got != status || !strings.Contains(all, part) {
			t.Errorf("belfry %s ends with %d and\n%s\nwant %d and %q", args, got, all, status, part)
		}
	}
	write("belfry.toml", `project = "shop"`)
	write("hello.py", wheels.Block("greet<2")+greetVersion)
	want("greet==1", 0, "lock", dir)
	write("hello.py", wheels.Block("greet", "other")+greetVersion)
	want("run belfry lock", 1, "apply", dir)
	want("greet==1", 0, "lock", dir)
	want("unchanged", 0, "lock", dir)
	want("hello", 0, "apply", dir)
	want(`"1"`, 0, "function", "run", "hello", "--wait")
	want(`"1"`, 0, append([]string{"function", "rehearse", filepath.Join(dir, "hello.py")}, flags...)...)
	write("hello.lock", "<<<<<<< HEAD\n")
	want("line 1 of the lock", 1, "lock", dir)
	want("greet==2", 0, "lock", dir, "--upgrade")
	write("hello.py", wheels.Block()+withoutImports)
	want("removed", 0, "lock", dir)
}

func TestWithoutUVOnlyPackagesAreRefused(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	dir, p := t.TempDir(), cluster.New(t, "--package-index", t.TempDir(), "--package-cache", wheels.Cache(t))
	// A virtual environment has no uv beside its Python.
	p.Program = filepath.Join(dir, "belfry")
	cluster.WriteProgram(t, p.Program, fmt.Sprintf("#!/bin/sh\npython3 -m venv --without-pip %[1]s/venv && PATH=%[1]s/venv/bin exec %[2]s \"$@\"\n", dir, cluster.Binary(t)))
	c := start(p).Client("admin")
	for _, in := range []api.FunctionInput{{Code: new(wheels.Block("greet") + withoutImports)}, {Code: new(withoutImports), Lock: new("greet==1 --hash=sha256:" + strings.Repeat("0", 64))}} {
		in.Name = new("greet")
		if _, err := c.Functions().Create(wait.Context(t), in); !api.Is(err, api.PackagesUnavailable) || !strings.Contains(err.Error(), "install uv") {
			t.Errorf("got %v, want advice about uv", err)
		}
	}
	storeCode(t, c, "plain", wheels.Block()+withoutImports)
	callFunction(t, c, "plain", "1")
}

// BenchmarkStartsDuringADownload calls a function for 20 s, while 20,000 runs of another one wait for a download.
func BenchmarkStartsDuringADownload(b *testing.B) {
	index := greetIndex(b)
	cache := wheels.Cache(b)
	c := start(cluster.New(b, "--slots", "1", "--package-index", index.URL, "--package-cache", cache)).Client("admin")
	storeCode(b, c, "plain", withoutImports)
	storeCode(b, c, "greet", wheels.Block("greet")+greetVersion)
	wheels.EmptyCache(b, cache)
	reached, release := index.Hold(".whl")
	item := api.ItemInput{Name: new("waits"), RunDateTime: new(time.Now().UTC().Format(time.RFC3339)), Function: &api.RefInput{IDOrName: "greet"}}
	for range 20 {
		if _, err := c.Ask(wait.Context(b), "item", "create_many", map[string]any{"items": slices.Repeat([]api.ItemInput{item}, 1000)}); err != nil {
			b.Fatal(err)
		}
	}
	<-reached
	var took []time.Duration
	for until := time.Now().Add(20 * time.Second); time.Now().Before(until); time.Sleep(50 * time.Millisecond) {
		began := time.Now()
		callFunction(b, c, "plain", "1")
		took = append(took, time.Since(began))
	}
	release()
	callFunction(b, c, "greet", `"2"`)
	slices.Sort(took)
	b.ReportMetric(took[len(took)/2].Seconds()*1000, "ms-median")
	b.ReportMetric(took[len(took)-1].Seconds()*1000, "ms-slowest")
}
