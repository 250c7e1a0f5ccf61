package python_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{})
	const good = "def execute(current_user, **kwargs):\n    pass\n"
	for name, c := range map[string]struct {
		code, want   string // want is part of the message, "" for valid code
		line, column int
	}{
		"a valid function":                           {code: good},
		"an async function":                          {code: "async " + good},
		"type hints and more parameters":             {code: "from valstorm.models import User\ndef execute(current_user: User, /, a=1, *args, b, **data) -> dict: ...\n"},
		"a decorated function":                       {code: "import functools\n@functools.cache\n" + good},
		"defined inside if":                          {code: "if True:\n    def execute(current_user, **kwargs): pass\nelse:\n    def execute(current_user, **k): pass\n"},
		"defined inside try":                         {code: "try:\n    import x\nexcept ImportError:\n    def execute(current_user, **kwargs): pass\n"},
		"text in other scripts":                      {code: "# héllo 世界\n" + good},
		"a module that exits when it is loaded":      {code: "import os; os._exit(1)\n" + good},
		"a module that hangs when it is loaded":      {code: "while True: pass\n" + good},
		"a syntax error":                             {"def execute(current_user, **kwargs):\n    x = = 1\n", "invalid syntax", 2, 9},
		"a missing colon":                            {"def execute(current_user, **kwargs)\n    pass", "", 1, 36},
		"wrong indentation":                          {"def execute(current_user, **kwargs):\npass", "indent", 2, 1},
		"return outside of a function":               {good + "return 1\n", "'return' outside function", 3, 1},
		"no code":                                    {"", "there is no function execute; write def execute(current_user, **kwargs): at the top level and put your code inside it", 0, 0},
		"defined in a class":                         {"class C:\n    def execute(self, **kwargs): pass\n", "there is no function execute", 0, 0},
		"defined in another function":                {"def f():\n    def execute(current_user, **kwargs): pass\n", "there is no function execute", 0, 0},
		"a lambda":                                   {code: "execute = lambda current_user, **kwargs: 1\n"},
		"a lambda without current_user":              {"execute = lambda **kwargs: 1\n", "does not take current_user first", 1, 11},
		"an object":                                  {code: "class Job:\n    def __call__(self, current_user, **kwargs): pass\nexecute = Job()\n"},
		"a partial":                                  {code: "from functools import partial\ndef main(n, current_user, **kwargs): pass\nexecute = partial(main, 1)\n"},
		"imported":                                   {code: "from os.path import join as execute\n"},
		"replaced by another function":               {code: "def execute(n): pass\nexecute = print\n"},
		"a decorator that may change the parameters": {code: "import jobs\n@jobs.job\ndef execute(n): pass\n"},
		"assigned together with another name":        {code: "first, execute = 1, print\n"},
		"read, but not defined":                      {"x = execute\n", "there is no function execute", 0, 0},
		"declared, but not defined":                  {"execute: int\n", "there is no function execute", 0, 0},
		"a byte order mark":                          {code: "\ufeff" + good},
		"a generator":                                {"def execute(current_user, **kwargs):\n    for x in (1, 2):\n        yield x\n", "execute contains yield", 1, 1},
		"an async generator":                         {"async def execute(current_user, **kwargs):\n    x = yield\n", "execute contains yield", 1, 1},
		"a generator inside of execute":              {code: "def execute(current_user, **kwargs):\n    def rows(): yield 1\n    return list(rows())\n"},
		"without **kwargs":                           {"\ndef execute(current_user): pass\n", "does not take **kwargs", 2, 1},
		"without current_user":                       {"def execute(**kwargs): pass\n", "does not take current_user first", 1, 1},
		"current_user as the second parameter":       {"def execute(data, current_user, **kwargs): pass\n", "does not take current_user first", 1, 1},
		"one of two definitions is wrong":            {"if 1:\n    def execute(): pass\nelse:\n" + "    def execute(current_user, **k): pass\n", "current_user first", 2, 5},
		"a NUL byte":                                 {good + "x = '\x00'\n", "NUL byte", 3, 6},
		"50,000 parentheses":                         {"x = " + strings.Repeat("(", 50000) + strings.Repeat(")", 50000) + "\n" + good, "nested", 0, 0},
		"a chain of 100,000 attributes":              {"x = a" + strings.Repeat(".a", 100000) + "\n" + good, "nested", 0, 0},
		"100,000 minus signs":                        {"x = " + strings.Repeat("-", 100000) + "1\n" + good, "nested", 0, 0},
		"too much code":                              {good + strings.Repeat("#", 256<<10), "262144 are allowed", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			checked, err := r.Check(t.Context(), wire.Check{Name: "f", Code: c.code})
			flaw := checked.Error
			if err != nil {
				t.Fatal(err)
			}
			sound := c.want == "" && c.line == 0
			switch {
			case sound && flaw != nil:
				t.Errorf("got error %+v, want none", *flaw)
			case !sound && flaw == nil:
				t.Error("got no error")
			case sound:
			case !strings.Contains(flaw.Message, c.want):
				t.Errorf("got message %q, want it to contain %q", flaw.Message, c.want)
			case c.line != 0 && (flaw.Line != c.line || flaw.Column != c.column):
				t.Errorf("%q: got position %d:%d, want %d:%d", flaw.Message, flaw.Line, flaw.Column, c.line, c.column)
			}
		})
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.Check(ctx, wire.Check{Name: "f", Code: good}); err == nil {
		t.Error("got an answer though the context was canceled")
	}
	if checked, err := r.Check(t.Context(), wire.Check{Name: "f", Code: good}); checked.Error != nil || err != nil {
		t.Errorf("got %v, %v for valid code after all other checks", checked, err)
	}
}

// A check names the modules that Python lacks, unless the code can do without them or finds them elsewhere.
func TestMissingModulesAreNamed(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{})
	for _, c := range []struct {
		code string
		want []string
	}{
		{"import json, nowhere.part\nfrom not_there import x, y\n", []string{"not_there", "nowhere"}},
		{"import os.path, valstorm.models, nowhere, nowhere.other\n", []string{"nowhere"}},
		{"try:\n    import nowhere\nexcept ImportError:\n    nowhere = None\n", nil},
		{"import sys\nsys.path.append('/srv/lib')\nimport nowhere\n", nil},
		{"import typing\nif typing.TYPE_CHECKING:\n    import nowhere\n", nil},
	} {
		for _, code := range []string{c.code + "def execute(current_user, **kwargs): pass\n", execute(c.code)} {
			got, err := r.Check(t.Context(), wire.Check{Name: "f", Code: code})
			if err != nil || got.Error != nil || !slices.Equal(got.Missing, c.want) || !filepath.IsAbs(got.Python) {
				t.Errorf("%q: got %+v, want missing modules %v and the path of Python: %v", code, got, c.want, err)
			}
		}
	}
}

// If the process of a check is killed, the answer does not blame the code.
func TestAKilledCheckDoesNotBlameTheCode(t *testing.T) {
	setting.Long(t)
	spare.close()
	r := open(t, python.Config{})
	long := "def execute(current_user, **kwargs):\n" + strings.Repeat("    x = [1, 2, 3]\n", 12_000)
	if _, err := r.Check(t.Context(), wire.Check{Name: "f", Code: "def execute(current_user, **kwargs): pass"}); err != nil {
		t.Fatal(err)
	}
	if len(children()) == 0 {
		t.Skip("this system does not list the children of a process")
	}

	// One kill is not enough: a check that loses a reused worker starts again in a new one.
	for interval := 256 * time.Millisecond; interval >= time.Millisecond; interval /= 2 {
		stop := killWorkersEvery(interval)
		checked, err := r.Check(t.Context(), wire.Check{Name: "f", Code: long})
		stop()

		if checked.Error != nil {
			t.Fatalf("got an error in the code: %s", checked.Error.Message)
		}
		if err != nil {
			t.Log(err)
			return
		}
	}
	t.Error("no kill hit a running check")
}

func killWorkersEvery(interval time.Duration) (stop func()) {
	done := make(chan struct{})

	var killing sync.WaitGroup
	killing.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(interval): // a real process, real time
			}

			for _, parent := range children() {
				for _, worker := range childrenOf(parent) {
					_ = syscall.Kill(worker, syscall.SIGKILL)
				}
			}
		}
	})

	return func() {
		close(done)
		killing.Wait()
	}
}

// children returns the child processes of all tests. A test that harms them is not parallel, and calls spare.close first.
func children() []int { return childrenOf(syscall.Getpid()) }

func childrenOf(parent int) (pids []int) {
	lists, err := filepath.Glob("/proc/" + strconv.Itoa(parent) + "/task/*/children")
	if err != nil || len(lists) == 0 {
		return nil
	}
	for _, list := range lists {
		raw, _ := os.ReadFile(list) // the thread may have ended
		for _, field := range strings.Fields(string(raw)) {
			if pid, err := strconv.Atoi(field); err == nil {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}

func TestAnAnnotationThatJSONCannotSatisfyIsAWarning(t *testing.T) {
	t.Parallel()

	const code = "from decimal import Decimal\ndef execute(current_user, price: Decimal, **kwargs): pass\n"
	got, err := borrow(t).Check(t.Context(), wire.Check{Name: "f", Code: code})

	want := []string{"line 2: price arrives as plain JSON, because annotations convert nothing: make the Decimal in the code"}
	if err != nil || got.Error != nil || !slices.Equal(got.Warnings, want) {
		t.Errorf("got %+v, want the warnings %q: %v", got, want, err)
	}
}
