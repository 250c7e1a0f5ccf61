package project

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const (
	appKey    = "app"
	taskTable = "task"
	sharedKey = "shared"

	// appFilePrefix and the module stand in place of the file of a record that an application defines alone.
	appFilePrefix = "app:"

	appAdvice = "write it like shop.celery or shop.celery:app"
)

var appName = regexp.MustCompile(`^[\pL\pN_-]+([.:][\pL\pN_-]+)*$`)

// taskKeys are the fields of a function that [[task]] may set.
func taskKeys() []string {
	return []string{
		"name", "description", "timeout", "kill_after", "runs_per_worker", "memory_limit", "cpu_limit", "output_limit",
		"retry", "retry_on", "no_retry_on", onFailureKey, "on_executor_loss", "pool", confidentialKey,
	}
}

// app is the installed application of a project. The zero value is that of a project without one.
type app struct {
	module   string
	tables   []*entry // [[task]]. ImportApp completes them, and adds them to the project's entries
	imported bool
	warnings []string

	namesProject bool // the project is named after the package, which another application may have too
	givenProject bool // the caller has named the project for this apply, in place of a manifest that may be a copy
}

func (a *app) file() string { return appFilePrefix + a.module }

func (a *app) shares(task string) bool {
	table := a.tableOf(task)
	return table != nil && table.shared
}

// SetName replaces the name that the project has from its manifest or its application.
func (p *Project) SetName(name string) error {
	if !projectName.MatchString(name) {
		return fmt.Errorf("%q is not the name of a project: %s", name, nameAdvice)
	}

	p.Name = name
	p.app.namesProject = false
	p.app.givenProject = true
	return nil
}

// App returns the module of the project's application, or "".
func (p *Project) App() string { return p.app.module }

// SourceRoot returns the absolute path of the folder that contains the project's packages.
func (p *Project) SourceRoot() string {
	root, _ := filepath.Abs(filepath.Join(p.dir, p.settings.sourceRoot)) // the directory was opened before
	return root
}

// ofAppAlone is the project of a directory without a manifest. It is named after the application's package.
func ofAppAlone(t *tree, module string) *Project {
	p := newProject(t, &settings{doc: new(document)})
	p.app.module = module
	p.app.namesProject = true
	p.Name = slug(eventlog.PackageOf(module), "app")
	return p
}

// readApp reads the key app, and the tables of its tasks.
func (p *Project) readApp(top *entry) {
	doc := top.doc
	module := p.text(top, doc.values, appKey)
	if module != "" && !appName.MatchString(module) {
		p.faults = append(p.faults, top.fault(appKey, api.Invalid, "%q is not a module: %s", module, appAdvice))
	}
	p.app.module = module

	keys := append(taskKeys(), "was", sharedKey)
	p.eachTable(doc, taskTable, doc.values[taskTable], func(path string, table map[string]any) {
		for key := range table {
			if !slices.Contains(keys, key) {
				p.faults = append(p.faults, top.fault(join(path, key), api.Invalid, "there is no key %q for tasks: use %s", key, strings.Join(keys, ", ")))
				delete(table, key)
			}
		}

		shared, isBool := table[sharedKey].(bool)
		if !isBool && table[sharedKey] != nil {
			p.faults = append(p.faults, top.fault(join(path, sharedKey), api.Invalid, "shared is not a boolean: write true or false"))
		}
		delete(table, sharedKey)

		e := p.newEntry(eventlog.EntityFunction, doc, path, table, "")
		e.shared = shared
		if e.name != "" && p.app.tableOf(e.name) != nil {
			p.faults = append(p.faults, e.fault("name", api.AlreadyExists, "the task %q has two tables: merge them", e.name))
		}
		p.app.tables = append(p.app.tables, e)
	})
}

// tableOf returns the [[task]] of a name, or nil.
func (a *app) tableOf(name string) *entry {
	for _, e := range a.tables {
		if e.name == name {
			return e
		}
	}
	return nil
}

// ImportApp runs a Python that imports the application, and adds its tasks, limits and schedules to the project. env is added to
// the environment. A project with an application needs one call before Apply.
func (p *Project) ImportApp(ctx context.Context, python string, env []string) error {
	if p.app.module == "" && len(p.app.tables) > 0 {
		return Faults{p.app.tables[0].fault("", api.Invalid, `a task needs an application: write app = "MODULE" above all tables`)}
	}
	if p.app.module == "" {
		return nil
	}

	described, err := application.Describe(ctx, application.Config{Module: p.app.module, Python: python, Dir: p.dir, SourceRoot: p.SourceRoot(), Env: env})
	if err != nil {
		return err
	}

	p.app.warnings = described.Warnings
	limits := p.limitsByFunction()
	for _, task := range described.Tasks {
		function, limit := command.RecordsOfTask(&task, p.app.module)
		added := p.addTask(&task, function)
		p.addRate(added, limit, limits[task.Name])
	}
	for _, fields := range described.Schedules {
		p.addOfApp(&entry{entity: eventlog.EntityTrigger, name: textOf(fields["name"]), fields: fields})
	}

	p.inheritZone(described.DjangoZone)
	p.checkTaskTables()
	p.checkScheduleNames()
	p.checkNames()
	p.app.imported = len(p.faults) == 0
	return p.faults.orNil()
}

func (p *Project) addOfApp(e *entry) {
	e.ofApp = true
	e.doc = cmp.Or(e.doc, &document{file: p.app.file()})
	e.fields["name"] = api.JSON(e.name)
	p.entries = append(p.entries, e)
}

// addTask adds a function. The keys of its table win over the application.
func (p *Project) addTask(task *wire.Task, declared api.Fields) *entry {
	e := cmp.Or(p.app.tableOf(task.Name), &entry{entity: eventlog.EntityFunction, name: task.Name, fields: api.Fields{}})
	e.builtin = task.Builtin
	e.task = taskIn(declared)
	addConfidential(e.fields, declared)

	for key, value := range declared {
		if e.fields[key] == nil {
			e.fields[key] = value
		}
	}

	p.addOfApp(e)
	return e
}

// addRate adds the limit of a task with a rate. A function has at most one limit, so one in the files replaces it,
// and needs a rate too.
func (p *Project) addRate(task *entry, declared api.Fields, inFiles *entry) {
	switch {
	case declared == nil:
	case inFiles == nil:
		p.addOfApp(&entry{entity: eventlog.EntityLimit, name: task.name, was: task.was, fields: declared})
	case inFiles.fields["rate"] == nil:
		p.faults = append(p.faults, inFiles.fault("", api.Conflict,
			"%v would remove the rate limit of %s: add rate = %s to it, or take the rate out of the task", inFiles, task.name, declared["rate"]))
	}
}

func (p *Project) limitsByFunction() map[string]*entry {
	limits := map[string]*entry{}
	for _, e := range p.entries {
		var functions []api.RefInput
		_ = json.Unmarshal(e.fields["functions"], &functions) // only limits have them

		for _, function := range functions {
			limits[function.IDOrName] = e
		}
	}
	return limits
}

func (p *Project) checkTaskTables() {
	for _, e := range p.app.tables {
		switch {
		case !e.ofApp:
			p.faults = append(p.faults, e.fault("name", api.NotFound, "%s has no task %q: give its full name, such as shop.tasks.mail, or remove the table", p.app.module, e.name))
		case e.builtin:
			p.faults = append(p.faults, e.fault("name", api.Invalid, "all applications share the task %q: remove the table, and use belfry function update", e.name))
		}
	}
}

// app returns the module of the application from which apply has made the record, or "".
func (r *record) app() string {
	switch {
	case r.Applied == nil:
		return ""
	case strings.HasPrefix(r.Applied.File, appFilePrefix):
		return strings.TrimPrefix(r.Applied.File, appFilePrefix)
	}
	return r.Task.App
}
