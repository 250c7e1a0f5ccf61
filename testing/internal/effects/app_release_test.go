package effects_test

import (
	"bytes"
	_ "embed"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"text/template"
)

//go:embed testdata/tasks.py.tmpl
var tasksTemplate string

const appModule = "app.tasks"

// The changes that a seed draws. A rollback may follow each.
const (
	newTask         = "new-task"
	newArgument     = "new-argument"
	removedArgument = "removed-argument"
	becomesAsync    = "async"
	patchedStep     = "patched-step"
	renamedTask     = "rename"
	brokenImport    = "broken-import"
)

func appChanges() []string {
	return []string{newTask, newArgument, removedArgument, becomesAsync, patchedStep, renamedTask, brokenImport}
}

// The places of the shop's first tasks.
const (
	orderTask = iota // has steps, calls billTask, and waits for a signal
	billTask
	mailTask // has the same name in both services at first, and no deploy changes it
)

// appRelease is the code of a service. The template reads its exported names.
type appRelease struct {
	Service  string
	Number   int // also grows with a rollback
	Tasks    []appTask
	IsBroken bool
	change   string
}

type appTask struct {
	Name      string
	Arguments []string // optional ones
	Steps     []string
	IsAsync   bool
	was       string
}

func firstShop() appRelease {
	return appRelease{Service: "shop", Tasks: []appTask{
		orderTask: {Name: "order", Arguments: []string{"a", "b"}, Steps: []string{"reserve", "call", "wait", "ship"}},
		billTask:  {Name: "bill", Arguments: []string{"a", "b"}},
		mailTask:  {Name: "mail"},
	}}
}

func (r appRelease) Callee() string { return r.Tasks[billTask].Name }

func (r appRelease) next(random *rand.Rand, change string) appRelease {
	r.Number++
	r.change = change
	r.Tasks = slices.Clone(r.Tasks)

	task := &r.Tasks[random.IntN(mailTask)]
	name := fmt.Sprint("new_", r.Number)

	switch change {
	case newTask:
		r.Tasks = append(r.Tasks, appTask{Name: name})
	case newArgument:
		task.Arguments = append(slices.Clone(task.Arguments), name)
	case removedArgument:
		task.Arguments = task.Arguments[min(1, len(task.Arguments)):]
	case becomesAsync:
		r.Tasks[orderTask].IsAsync = !r.Tasks[orderTask].IsAsync
		r.Tasks[billTask].IsAsync = !r.Tasks[billTask].IsAsync
	case patchedStep:
		task = &r.Tasks[orderTask]
		beforeWait := random.IntN(slices.Index(task.Steps, "wait") + 1)
		task.Steps = slices.Insert(slices.Clone(task.Steps), beforeWait, name)
		task.Steps = append(task.Steps, name+"_last")
	case renamedTask:
		task.was = task.Name
		task.Name += "_" + name
	case brokenImport:
		r.IsBroken = true
	}
	return r
}

func (r appRelease) rollbackTo(before appRelease) appRelease {
	before.Number = r.Number + 1
	before.change = "rollback of " + r.change
	return before
}

// install writes the release into a directory, in place of an earlier one. Only a rename needs belfry.toml.
func (r appRelease) install(n *node, dir, project string) {
	var code bytes.Buffer
	n.must(template.Must(template.New("").Parse(tasksTemplate)).Execute(&code, r))

	n.must(os.RemoveAll(filepath.Join(dir, "app"))) // Python's cache misses a change within one second
	n.must(os.MkdirAll(filepath.Join(dir, "app"), 0o700))
	n.must(os.WriteFile(filepath.Join(dir, "app", "__init__.py"), nil, 0o600))
	n.must(os.WriteFile(filepath.Join(dir, "app", "tasks.py"), code.Bytes(), 0o600))

	var renames []byte
	for _, task := range r.Tasks {
		if task.was != "" {
			renames = fmt.Appendf(renames, "[[task]]\nname = '%s.%s'\nwas = '%[1]s.%[3]s'\n", appModule, task.Name, task.was)
		}
	}

	manifest := filepath.Join(dir, "belfry.toml")
	n.must(os.RemoveAll(manifest))
	if renames != nil {
		n.must(os.WriteFile(manifest, fmt.Appendf(nil, "project = %q\napp = %q\n%s", project, appModule, renames), 0o600))
	}
}

// callForm is one way in which a sender calls a task.
type callForm struct {
	service  string
	task     string
	argument string // may be ""
	waits    bool
}

// forms lists the calls that the release accepts.
func (r appRelease) forms() (forms []callForm) {
	for _, task := range r.Tasks {
		for _, argument := range append([]string{""}, task.Arguments...) {
			form := callForm{service: r.Service, task: task.Name, argument: argument, waits: len(task.Steps) > 0}
			forms = append(forms, form)

			if task.was != "" {
				form.task = task.was
				forms = append(forms, form)
			}
		}
	}
	return forms
}

func formsWithout(forms, others []callForm) []callForm {
	return slices.DeleteFunc(slices.Clone(forms), func(form callForm) bool { return slices.Contains(others, form) })
}
