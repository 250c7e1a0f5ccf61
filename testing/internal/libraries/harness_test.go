package libraries_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// begin is the first line of each test.
func begin(t *testing.T) {
	t.Helper()
	setting.Long(t)
	interpreter(t)
	t.Parallel()
}

// interpreter returns the Python that has the libraries of environment.yml.
func interpreter(t *testing.T) string {
	t.Helper()
	name := cmp.Or(os.Getenv("LIBRARIES_PYTHON"), "../../../bin/libraries/bin/python")
	return program(t, name, "run make libraries")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	return string(text)
}

// job returns the code of a library's job, which defines work(n, fail).
func job(t *testing.T, library string) string {
	t.Helper()
	return read(t, "testdata/jobs/"+library+".py")
}

// asFunction adds an execute to a job. It returns the job's value and the id of its process.
func asFunction(code string) string {
	const execute = "\nimport os\n%sdef execute(current_user, n, fail, **kwargs):\n    return {'Value': %swork(n, fail), 'PID': os.getpid()}\n"
	if strings.Contains(code, "async def work") {
		return code + fmt.Sprintf(execute, "async ", "await ")
	}
	return code + fmt.Sprintf(execute, "", "")
}

// input is the data of one run.
type input struct {
	n    int
	fail bool
}

func (in input) String() string { return fmt.Sprintf(`{"n": %d, "fail": %t}`, in.n, in.fail) }

// result is what a run did, in a worker or in a script.
type result struct {
	Value  any
	Error  string
	PID    int
	output []string
	cold   *wire.ColdStart
}

// workers is a runtime with the default sandbox.
type workers struct {
	runtime   *python.Runtime
	variables []string
}

func startWorkers(t *testing.T, interpreter string, variables map[string]string) workers {
	t.Helper()
	runtime, err := python.New(python.Config{Python: interpreter, Env: variables})
	must(t, err)
	t.Cleanup(func() { must(t, runtime.Close()) })
	return workers{runtime: runtime, variables: slices.Sorted(maps.Keys(variables))}
}

// function is a job that runs in workers.
type function struct {
	runtime *python.Runtime
	spec    wire.RunSpec
}

// function gives a job the default limits and all variables.
func (w workers) function(name, code string) function {
	return function{runtime: w.runtime, spec: wire.RunSpec{
		Attempt: 1, Source: wire.Source{Kind: "item", ID: "sci_1"}, ScheduledFor: time.Now(),
		Function: "fun_" + name, FunctionName: name, Version: 1, Code: asFunction(code), Env: w.variables,
		User: []byte(`{"id":"admin"}`), UserID: "admin",
		TimeoutMS: time.Duration(api.DefaultTimeout).Milliseconds(), MemoryLimit: int64(api.DefaultMemoryLimit),
		ProcessLimit: api.DefaultProcessLimit, FileLimit: api.DefaultFileLimit,
	}}
}

// try executes one run, however it ends.
func (f function) try(t *testing.T, in input) (result, wire.Outcome) {
	t.Helper()
	spec := f.spec
	spec.Run = fmt.Sprintf("run_%s_%d", spec.FunctionName, in.n)
	spec.Data = []byte(in.String())

	var r result
	keep := func(line wire.LogLine) {
		if line.Stream != "log" || !strings.HasPrefix(line.Text, "INFO ") { // Belfry logs from INFO on, a script from WARNING on
			r.output = append(r.output, line.Text)
		}
	}
	outcome := f.runtime.Run(wait.Context(t), &spec, exec.Callbacks{Log: keep})

	r.cold = outcome.ColdStart
	if outcome.Kind == wire.Completed {
		must(t, json.Unmarshal(outcome.Result, &r))
	}
	if outcome.Error != nil {
		r.Error = outcome.Error.Type + ": " + outcome.Error.Message
	}
	return r, outcome
}

// run executes one run, which must fail or complete as its input says.
func (f function) run(t *testing.T, in input) result {
	t.Helper()
	want := wire.Completed
	if in.fail {
		want = wire.Failed
	}

	r, outcome := f.try(t, in)
	if outcome.Kind != want {
		t.Fatalf("run %d is %s, want %s: %+v\noutput: %q", in.n, outcome.Kind, want, outcome.Error, r.output)
	}
	return r
}

func expectSameWorker(t *testing.T, earlier, later result) {
	t.Helper()
	if later.PID != earlier.PID {
		t.Errorf("a run after a success has a new worker, want the same one; cold start: %+v", later.cold)
	}
}
