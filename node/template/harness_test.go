package template_test

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/rehearsal"
	"github.com/belfryhq/belfry/node/template"
)

// ready is a ready function on an executor.
type ready struct {
	api.FunctionTemplate
	runtime *python.Runtime
}

// install returns a ready function that gets all these variables.
func install(t *testing.T, name string, cfg python.Config) ready {
	t.Helper()
	runtime, err := python.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = runtime.Close() })
	all := template.All()
	f := ready{all[slices.IndexFunc(all, func(f api.FunctionTemplate) bool { return f.Name == name })], runtime}
	for variable := range cfg.Env {
		if !slices.Contains(f.Env, variable) {
			f.Env = append(f.Env, variable)
		}
	}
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
