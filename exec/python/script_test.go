package python_test

import (
	"encoding/json/jsontext"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

const emptyExecute = "def execute(current_user, **kwargs): pass\n"

func TestAPastedScriptWorksInEachRun(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	const late = "import threading\nthreading.Timer(0.05, print, ['work']).start()\n"

	for name, c := range map[string]struct {
		code          string
		keepWorker    bool
		runsPerWorker int
	}{
		"with a thread":        {code: late + emptyExecute},
		"with keep_worker":     {code: late + emptyExecute, keepWorker: true},
		"with runs_per_worker": {code: "done = print('work')\nasync " + emptyExecute, runsPerWorker: 2},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, c.code)
			j.KeepWorker = c.keepWorker
			j.RunsPerWorker = c.runsPerWorker

			for range 2 {
				if output := outputText(completed(t, r, j, new(any))); output != "stdout|work\n" {
					t.Errorf("got the output %q", output)
				}
			}
		})
	}
}

func TestEachOfManyRunsOfAScriptGetsAWorker(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)

	var runs sync.WaitGroup
	for range 6 {
		j := job(t, "print('work')\nasync "+emptyExecute)
		j.RunsPerWorker = 10

		runs.Go(func() {
			if o, lines := run(t, r, j); o.Kind != wire.Completed || outputText(lines) != "stdout|work\n" {
				t.Errorf("got %s with the output %q", o.Kind, outputText(lines))
			}
		})
	}
	runs.Wait()
}

func TestAStoredScriptWhoseGuardNeverRunsFails(t *testing.T) {
	t.Parallel()
	j := job(t, "print('work')\nif __name__ == '__main__': main()\n"+emptyExecute)

	o, lines := run(t, borrow(t), j)

	if !o.Final || !strings.Contains(o.Error.Message, "move that code into execute") || len(lines) > 0 {
		t.Errorf("got %+v with the output %q", o.Error, outputText(lines))
	}
}

// A function can run scripts of the machine in the two ways that the guide shows.
func TestFunctionsRunScriptsOfTheMachine(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	dir, err := os.MkdirTemp("", "belfry-scripts-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	for name, code := range map[string]string{
		"cleanup.py": "def main():\n    print('cleaned up')\nif __name__ == '__main__':\n    main()\n",
		"beside.py":  "unit = 'days'\n",
		"report.py":  "import beside, sys\nprint('report of', sys.argv[2], beside.unit)\nsys.exit(int(sys.argv[2]) > 31)\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(code), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r := open(t, python.Config{Read: []string{dir}})
	cleanup := job(t, "import runpy\n"+execute("runpy.run_path('"+dir+"/cleanup.py', run_name='__main__')"))
	report := job(t, "import subprocess\nimport sys\n"+
		execute("subprocess.run([sys.executable, '"+dir+"/report.py', '--days', str(kwargs['days'])], check=True)"))
	report.Function, report.Data = "fun_report", jsontext.Value(`{"days":7}`)
	for range 2 {
		if lines := completed(t, r, cleanup, new(any)); outputText(lines) != "stdout|cleaned up\n" {
			t.Errorf("cleanup.py: got output %q", outputText(lines))
		}
		if lines := completed(t, r, report, new(any)); outputText(lines) != "stdout|report of 7 days\n" {
			t.Errorf("report.py: got output %q", outputText(lines))
		}
	}
	report.Data = jsontext.Value(`{"days":32}`)
	failed(t, r, report, "CalledProcessError")
}

// Python's error for a failed program has only its command and exit status. So lists would show the same for all
// failures of a script.
func TestTheErrorOfAFailedProgramBeginsWithWhatItSaid(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := open(t, python.Config{Secrets: map[string]string{"TOKEN": "hunter2-xyzzy"}})
	jobFor := warmJobs(t)
	for name, c := range map[string]struct{ body, want string }{
		"a program":                         {"run('echo begin >&2; echo no mail server >&2; echo >&2; exit 3', check=True)", "no mail server (Command "},
		"a program that says nothing":       {"run('echo done; exit 3', check=True)", "Command "},
		"a program whose output is kept":    {"run('echo begin >&2; echo no such table >&2; exit 3', check=True, capture_output=True)", "no such table (Command "},
		"the same as text":                  {"run('echo no such table >&2; exit 3', check=True, capture_output=True, text=True)", "no such table (Command "},
		"a program that prints a secret":    {"run('echo token $TOKEN is old >&2; exit 3', check=True)", "token *** is old (Command "},
		"a secret in output that is kept":   {"run('echo token $TOKEN is old >&2; exit 3', check=True, capture_output=True)", "token *** is old (Command "},
		"an unfinished line":                {"run('printf broken >&2; exit 3', check=True)", "broken (Command "},
		"a program after one that succeeds": {"run('echo old >&2'); run('echo new >&2; exit 3', check=True)", "new (Command "},
	} {
		j := jobFor("from functools import partial\nfrom subprocess import run\nrun = partial(run, shell=True)\n" + c.body)
		j.Env = []string{"TOKEN"}
		if err := failed(t, r, j, "CalledProcessError"); !strings.HasPrefix(err.Message, c.want) || !strings.Contains(err.Message, "exit status 3") {
			t.Errorf("%s: got error %q, want it to begin with %q", name, err.Message, c.want)
		}
	}
}

// The exit status of a script says as little as that of a program.
func TestTheErrorOfAFailedScriptBeginsWithWhatItSaid(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, jobFor := borrow(t), warmJobs(t)
	for name, c := range map[string]struct{ body, want string }{
		"a script that prints the reason":      {"print('no mail server', file=sys.stderr); print('ends'); sys.exit(1)", "no mail server (exit status 1)"},
		"a script that logs the reason":        {"logging.error('no mail server'); sys.exit(2)", "ERROR root: no mail server (exit status 2)"},
		"a program in the script":              {"logging.info('begins'); sys.exit(subprocess.call('echo no such table >&2; exit 3', shell=True))", "no such table (exit status 3)"},
		"a script that leaves a thread":        {"print('late', file=sys.stderr); threading.Thread(target=time.sleep, args=(99,)).start(); sys.exit(1)", "late (exit status 1)"},
		"a script that only says what it does": {"logging.info('begins'); sys.exit(1)", "1"},
		"a script that says nothing":           {"print('done'); sys.exit(1)", "1"},
		"a message":                            {"print('begins', file=sys.stderr); sys.exit('no such file')", "no such file"},
	} {
		if err := failed(t, r, jobFor("import logging, subprocess, sys, threading, time\n"+c.body), "SystemExit"); err.Message != c.want {
			t.Errorf("%s: got error %q, want %q", name, err.Message, c.want)
		}
	}
}

// With the Python of a virtual environment, its programs come first, as in a shell that has activated it.
func TestFunctionsFindTheProgramsOfTheirEnvironment(t *testing.T) {
	setting.Long(t)
	venv := filepath.Join(t.TempDir(), "venv")
	if out, err := exec.Command("python3", "-m", "venv", "--without-pip", venv).CombinedOutput(); err != nil {
		t.Skipf("this Python cannot make a virtual environment: %v %s", err, out)
	}
	if err := os.WriteFile(filepath.Join(venv, "bin", "pip"), []byte("#!/bin/sh\necho pip of the environment\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	r := open(t, python.Config{Python: filepath.Join(venv, "bin", "python")})
	j := job(t, "import subprocess\n"+execute("subprocess.run(['python3', '-c', 'import sys; print(sys.prefix)'])\nsubprocess.run(['pip', '--version'])"))
	if got, want := outputText(completed(t, r, j, new(any))), "stdout|"+venv+"\nstdout|pip of the environment\n"; got != want {
		t.Errorf("got output %q, want %q", got, want)
	}
}
