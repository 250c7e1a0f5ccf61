package template_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
	"github.com/belfryhq/belfry/node/service/template"
	"github.com/belfryhq/belfry/testing/wait"
)

// ready is a ready function on an executor.
type ready struct {
	api.FunctionTemplate
	runtime *python.Runtime
	version int // from 0. Workers keep the code of a version.
}

// install returns a ready function that gets all these variables.
func install(t *testing.T, name string, cfg python.Config) ready {
	t.Helper()
	runtime, err := python.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = runtime.Close() })
	f := ready{FunctionTemplate: named(name, "invoice"), runtime: runtime}
	for variable := range cfg.Env {
		if !slices.Contains(f.Env, variable) {
			f.Env = append(f.Env, variable)
		}
	}
	return f
}

// named returns a template as it is for a function.
func named(name, function string) api.FunctionTemplate {
	all := template.All(function)
	return all[slices.IndexFunc(all, func(f api.FunctionTemplate) bool { return f.Name == name })]
}

// withShort sets a timeout of the code to a fraction of a second. The case must not depend on a response within that time.
func (f ready) withShort(t *testing.T, timeout string) ready {
	t.Helper()
	before, after, found := strings.Cut(f.Code, "\n"+timeout+" = ")
	if !found {
		t.Fatalf("%s has no %s", f.Name, timeout)
	}

	f.Code = before + "\n" + timeout + " = 0.2  # " + after
	return f
}

// run plays a run with its retries in fake time. It returns the result, or the message of the error.
func (f ready) run(t *testing.T, data string) (end string, report rehearsal.Report) {
	t.Helper()
	report, err := rehearsal.Play(t.Context(), rehearsal.Runtimes{First: f.runtime, Second: f.runtime}, rehearsal.Script{
		Function: rehearsal.Function{Name: f.Name, Code: f.Code}, Data: []byte(data), Settings: api.FunctionInput{Env: &f.Env, Retry: &f.Retry},
	})
	if err != nil || report.Verdict != rehearsal.Passed && report.Verdict != rehearsal.Failed || report.Warnings != nil {
		t.Fatalf("error %v, verdict %s: %s; warnings %q", err, report.Verdict, report.Problem, report.Warnings)
	}
	if report.Error != nil {
		return report.Error.Message, report
	}
	return string(report.Result), report
}

// attemptOf runs one attempt that has the data and the origin of own.
func (f ready) attemptOf(t *testing.T, own wire.RunSpec) (outcome wire.Outcome, output string) {
	t.Helper()
	spec := &wire.RunSpec{
		Run: "run_1", Attempt: max(own.Attempt, 1), MaxAttempts: *f.Retry.MaxAttempts, Function: "fun_1", FunctionName: f.Name, Version: f.version + 1, Code: f.Code, Env: f.Env,
		User: []byte(`{"id":"ada"}`), UserID: "ada", TimeoutMS: wait.Timeout.Milliseconds(), MemoryLimit: 512 << 20,
		Data: own.Data, DataFrom: own.DataFrom, Rule: own.Rule, AfterMS: own.AfterMS, Count: own.Count, Origins: own.Origins, OriginsLeftOut: own.OriginsLeftOut,
		Failure: own.Failure, EventTitle: own.EventTitle, Key: own.Key, Link: own.Link,
		WorkID: own.WorkID, Trace: own.Trace, RunsPerWorker: f.RunsPerWorker, Shared: f.Isolation == "shared",
	}

	var mu sync.Mutex
	var printed strings.Builder
	outcome = f.runtime.Run(t.Context(), spec, exec.Callbacks{Log: func(line wire.LogLine) {
		mu.Lock()
		defer mu.Unlock()
		printed.WriteString(line.Text)
	}})

	mu.Lock()
	defer mu.Unlock()
	return outcome, printed.String()
}
