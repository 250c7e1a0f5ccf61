package python

import (
	"fmt"
	"os"
	osexec "os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const importsShop = "import shop\ndef execute(current_user, **kwargs): pass\n"

// openChecker returns a runtime that keeps the workers of checks for the whole test.
func openChecker(t *testing.T, cfg Config) *Runtime {
	t.Helper()
	r, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close() })

	r.checker.idleFor = time.Hour
	return r
}

// checkShop checks code that imports shop. The function has that module unless its text is "".
func checkShop(t *testing.T, r *Runtime, text string, locked bool) wire.Checked {
	t.Helper()
	c := wire.Check{Code: importsShop, Locked: locked}
	if text != "" {
		c.Files = wire.FilesOf(map[string]string{"shop.py": text})
	}

	checked, err := r.Check(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return checked
}

// checkingProcess checks valid code, and returns the process that has answered.
func checkingProcess(t *testing.T, r *Runtime) *process {
	t.Helper()
	if got := checkShop(t, r, "x = 1", false); got.Error != nil || len(got.Missing) > 0 {
		t.Fatalf("got %+v for valid code", got)
	}
	return r.checker.idle[false].worker.proc
}

func TestOneWorkerChecksEachFunctionWithItsOwnFiles(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := openChecker(t, Config{})
	first := checkingProcess(t, r)

	for _, c := range []struct{ text, missing string }{{"import nowhere", "nowhere"}, {"", "shop"}, {"x = = 1", ""}, {"x = 1", ""}} {
		for range 2 {
			got := checkShop(t, r, c.text, false)
			if strings.Join(got.Missing, " ") != c.missing || (got.Error != nil) != (c.text == "x = = 1") {
				t.Errorf("%q: got %+v", c.text, got)
			}
		}
	}
	if checkingProcess(t, r) != first {
		t.Error("the checks have started another worker")
	}
}

func TestACheckSeesThePackagesOfThatMoment(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	venv := filepath.Join(t.TempDir(), "venv")
	if out, err := osexec.Command("python3", "-m", "venv", "--without-pip", venv).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	sites, _ := filepath.Glob(venv + "/lib/python*/site-packages")
	keepDate := func() { // Python lists a folder again only after its date has changed
		if err := os.Chtimes(sites[0], time.Unix(1e9, 0), time.Unix(1e9, 0)); err != nil {
			t.Fatal(err)
		}
	}
	keepDate()
	r := openChecker(t, Config{Python: venv + "/bin/python", Sandbox: LevelNone})
	if got := checkShop(t, r, "", false); len(got.Missing) != 1 {
		t.Fatalf("got %+v before the installation", got)
	}

	if err := os.WriteFile(sites[0]+"/shop.py", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	keepDate()

	for _, locked := range []bool{false, true, false, true} {
		if got := checkShop(t, r, "", locked); slices.Contains(got.Missing, "shop") != locked {
			t.Errorf("with a lock: %t; got %+v", locked, got)
		}
	}
}

func TestTheWorkerOfChecksIsReplaced(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := openChecker(t, Config{})
	for name, event := range map[string]func(*process){
		"after it was killed": func(p *process) { p.kill(); <-p.ended },
		"after a reload":      func(*process) { r.Reload(nil, nil) },
	} {
		old := checkingProcess(t, r)
		event(old)
		if checkingProcess(t, r) == old || !within(wait.Timeout, old.freed) {
			t.Errorf("the worker stays %s", name)
		}
	}

	last := checkingProcess(t, r)
	r.checker.idleFor = time.Millisecond
	checkShop(t, r, "", false)
	if !within(wait.Timeout, last.freed) {
		t.Error("an idle worker stays")
	}
}

func TestFilesThatWereParsedEarlierCountForTheLimit(t *testing.T) {
	setting.Long(t)
	if _, _, known := statOf(os.Getpid()); !known {
		t.Skip("this system does not tell the processor time of a process")
	}
	r := openChecker(t, Config{})
	old := checkingProcess(t, r)
	const limit = 500 * time.Millisecond
	for n := 0; processorTime(old.id()) <= limit; n++ {
		checkShop(t, r, strings.Repeat(fmt.Sprintf("x = [%d, y]\n", n), 1000), false)
	}

	r.checker.limit = limit
	if checkingProcess(t, r) == old {
		t.Error("a worker that has used more than the limit gave the verdict")
	}
}
