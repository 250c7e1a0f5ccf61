package project

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// declare reads tasks of the form NAME/POOL/HASH/CELERY_NAME.
func declare(tasks string) (d declaration) {
	for task := range strings.FieldsSeq(tasks) {
		parts := strings.Split(task, "/")
		t := eventlog.Task{Name: parts[0], App: "app.tasks", Module: parts[0], Hash: parts[2]}
		if len(parts) > 3 {
			t.OnAbort = "belfry.aborted." + parts[3]
		}
		d = append(d, declaredTask{Task: t, pool: parts[1], hasSchedule: t.Name == "app.nightly"})
	}
	return d
}

func TestAReleaseIsToldFromAnotherApplication(t *testing.T) {
	for _, c := range []struct{ name, stored, now, want string }{
		{"the first apply", "", "app.a/p/1", "same"},
		{"new code", "app.a/p/1", "app.a/p/2", "same"},
		{"a new pool", "app.a/p/1 app.b/p/2", "app.a/p/3 app.b/q/4", "same"},
		{"a removed task", "app.a/p/1 app.b/q/2", "app.a/p/1", "same"},
		{"an interrupted rename", "app.a/p/1/x app.b/p/2/y", "app.a/p/3/y app.b/p/2/y", "same"},
		{"the only pool is renamed", "app.a/p/1 app.b/p/2", "app.a/q/1 app.b/q/3", "unsure"},
		{"likewise, after 0.6.0", "app.a/p/", "app.a/q/1", "unsure"},
		{"likewise, with a removed task", "app.a/p/1 app.b/p/2", "app.a/q/1", "unsure"},
		{"a new Celery name", "app.a/p/1/x", "app.a/p/1/y", "unsure"},
		{"another Celery name and other pools", "app.a/p/1/x", "app.a/q/1/y", "other"},
		{"another Celery name without a scheduled task", "app.a/p/1/x app.nightly/p/2/x", "app.a/p/1/y", "other"},
		{"another Celery name and other code", "app.a/p/1/x", "app.a/p/2/y", "other"},
		{"one template with another Celery name", "app.a/p/1/x app.b/p/2/x", "app.a/p/1/y app.c/p/3/y", "other"},
		{"one template with other pools", "app.a/p/1 app.b/p/2", "app.a/q/1 app.c/q/3", "other"},
		{"the tasks leave Celery", "app.a/p/1/x", "app.a/p/2", "same"},
		{"other tasks without Celery", "app.a/p/1/x", "app.b/p/2", "other"},
		{"one of three tasks is replaced", "app.a/p/1 app.b/p/2 app.c/p/3", "app.a/p/1 app.b/p/2 app.d/p/4", "same"},
		{"likewise, if it has a schedule", "app.a/p/1 app.b/p/2 app.nightly/p/3", "app.a/p/1 app.b/p/2 app.d/p/4", "unsure"},
		{"other tasks in one pool", "app.a/p/1", "app.b/p/2", "unsure"},
		{"other pools and code", "app.a/p/1", "app.a/q/2", "other"},
		{"likewise, with a library", "app.a/p/1 lib.a/r/3", "app.a/q/2 lib.a/r/3", "other"},
	} {
		got := "same"
		if difference, isOther := declare(c.now).differenceFrom(declare(c.stored)); isOther {
			got = "other"
		} else if difference != "" {
			got = "unsure"
		}

		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestApplyRefusesAnotherApplicationUnlessTheCallerNamesTheProject(t *testing.T) {
	const unsure, other = "app.b/p/2", "app.b/q/2"

	for _, c := range []struct {
		name    string
		app     app
		now     string
		refuses bool
	}{
		{"a name from the package, and a weak sign", app{namesProject: true}, unsure, true},
		{"a name from the package, and new code", app{namesProject: true}, "app.a/p/2", false},
		{"a name from the manifest, and a weak sign", app{}, unsure, false},
		{"a name from the manifest, and a clear sign", app{}, other, true},
		{"a name from the caller", app{givenProject: true}, other, false},
	} {
		p := &Project{Name: "app", app: c.app}
		p.app.module = "app.tasks"
		task := declare(c.now)[0]
		p.entries = []*entry{{task: task.Task, fields: api.Fields{"pool": api.JSON(task.pool)}}}

		stored := &record{Task: declare("app.a/p/1")[0].Task, Applied: &api.Applied{Project: "app"}, fields: api.Fields{"pool": api.JSON("p")}}
		_, err := p.checkIdentity(&records{all: []*record{stored}})
		if (err != nil) != c.refuses {
			t.Errorf("%s: got the error %v, want a refusal: %t", c.name, err, c.refuses)
		}
	}
}
