package page_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestThePageExplainsColdStartsAndReloads(t *testing.T) {
	p, c := startNode(t)
	code := "import time\ntime.sleep(0.2)\n\ndef execute(current_user, **kwargs):\n    return 1\n"
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("report"), Code: &code}))(t)
	var run api.Run
	for _, id := range []string{"ann", "bob", "cat", "dan", "eve", "fay", "gus", "hal"} {
		if _, errs, status := p.Belfry("user", "create", "--id", id, "--name", id); status != 0 {
			t.Fatal(errs)
		}
		run = must(p.Client(id).RunFunction(patient(t), api.Call{ID: f.ID, Wait: "1m"}))(t)
	}

	u := visit(t, p, "/runs/"+run.ID)
	u.sees("Cold start", "The warm workers belonged to other users")
	u.screenshot("run")
	u.click("report")
	u.sees("Avoidable cold starts took", `isolation = "shared"`)
	u.screenshot("function")

	missing := filepath.Join(t.TempDir(), "secrets")
	os.WriteFile(missing, nil, 0o600)
	p.Executor("x1", "--secrets-file", missing).Start()
	os.Remove(missing)
	u.click("Executors")
	u.click("Reload…")
	u.click("Reload them")
	u.sees("The reload is incomplete", "Executor x1: --secrets-file", ": reloaded")
	u.screenshot("executors")

	u.click("local")
	u.click("Reload…")
	u.click("Reload it")
	u.sees("The reload is complete", "Executor local: reloaded")
}

func TestTheSettingsTurnKeepWorkerOn(t *testing.T) {
	p, c := startNode(t)
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("task"), Code: new("def execute(current_user, **kwargs): pass")}))(t)

	u := visit(t, p, "/functions/"+f.ID)
	u.click("Settings")
	u.choose("Keep the worker", "Yes: undo nothing, and keep it after an exception")
	u.fill("Kill after", "30s")
	u.click("Save the settings")
	u.hears("The settings are saved")

	if f := must(c.Functions().Get(patient(t), "task"))(t); !f.KeepWorker || f.KillAfter.String() != "30s" {
		t.Errorf("got keep_worker %t and kill_after %s, want true and 30s", f.KeepWorker, f.KillAfter)
	}
}

func TestTheSettingsChooseRetriesAndAFailureHandler(t *testing.T) {
	p, c := startNode(t)
	code := new("def execute(current_user, **kwargs): pass")
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("release"), Code: code}))(t)
	f := must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("charge"), Code: code, NoRetryOn: &[]string{"KeyError"}}))(t)

	u := visit(t, p, "/functions/"+f.ID)
	u.click("Settings")
	u.fill("Retry only", "OSError, requests.Timeout")
	u.fill("Failure handler", "release")
	u.click("Save the settings")
	u.hears("The settings are saved")

	if f := must(c.Functions().Get(patient(t), "charge"))(t); len(f.RetryOn) != 2 || len(f.NoRetryOn) != 1 || f.OnFailure == nil {
		t.Errorf("got %q, %q and %v, want two classes, one class and a handler", f.RetryOn, f.NoRetryOn, f.OnFailure)
	}
}

func TestAFailedRunAndItsHandlerLinkToEachOther(t *testing.T) {
	p, c := startNode(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{Name: new("release"), Code: new("def execute(current_user, **kwargs): pass")}))(t)
	must(c.Functions().Create(patient(t), api.FunctionInput{
		Name: new("charge"), Code: new("def execute(current_user, **kwargs): raise TimeoutError('no response')"), OnFailure: &api.RefInput{IDOrName: "release"},
	}))(t)

	failed := must(c.RunFunction(patient(t), api.Call{ID: "charge", Wait: "30s"}))(t)
	handler := must(c.GetRun(patient(t), failed.ID))(t).HandledBy
	_, suffix, found := strings.Cut(handler, "_")
	if !found {
		t.Fatal("the failed run has no handled_by")
	}

	u := visit(t, p, "/runs/run_"+suffix)
	u.sees("may have done its work")
	u.sees("no response")
	u.click("a failed run of charge")
	u.sees("failure handler")
}
