package tobroker

import (
	"testing"

	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestTheJobsOfEachBuiltinTaskMoveOrAreNamed(t *testing.T) {
	builtin := func(name, onAbort string) (f api.Function) {
		f.Name = name
		f.Task = eventlog.Task{Name: "celery.map", Module: "celery.app.builtins", OnAbort: onAbort}
		return f
	}
	functions := map[string]api.Function{
		"shared": builtin("celery.map", "belfry.aborted"),
		"of crm": builtin("celery.map@crm", "belfry.aborted.crm"),
	}
	sortFor := func(app string) records {
		r := records{movable: map[string]api.Function{}, refusals: map[string]string{}}
		r.sort(functions, Config{Publisher: &application.Publisher{App: app, Tasks: []string{"celery.map"}}})
		return r
	}

	if r := sortFor("shop"); !r.moves("shared") || r.moves("of crm") || len(r.refusals) > 0 {
		t.Errorf("the first application has %+v, want it to move only the shared function", r)
	}
	if r := sortFor("crm"); !r.moves("of crm") || r.moves("shared") || r.refusals["shared"] == "" {
		t.Errorf("the second application has %+v, want it to move its own function, and to name the shared one", r)
	}
}
