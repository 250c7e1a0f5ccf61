//go:build !windows

package servercmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/exec/python"
)

// appGrace is the default of --grace with --app. It is long, because most tasks are not repeated after a stop.
const appGrace = time.Hour

// graceFor returns the value of --grace, or its default for an application.
func graceFor(app python.AppConfig, grace time.Duration, isGiven bool) time.Duration {
	if app.Module == "" || isGiven {
		return grace
	}
	return appGrace
}

// anchorApp names the working directory of an application by its path, which has the links of PWD. A reload then finds the
// release that is there now, with its Python and its variables. The process itself stays in the first release.
func (o *runtimeOptions) anchorApp(app *python.AppConfig) {
	dir, err := os.Getwd()
	if err != nil || app.Module == "" {
		return
	}
	if _, err := os.Stat(dir + "/."); err != nil { // as after sudo -u in a private directory
		return
	}

	app.Dir = dir
	o.variables.Env.Path = anchored(dir, o.variables.Env.Path)
	o.variables.Secrets.Path = anchored(dir, o.variables.Secrets.Path)
	if strings.Contains(o.program, "/") && filepath.IsLocal(o.program) {
		o.program = anchored(dir, o.program)
	}
}

func anchored(dir, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return dir + "/" + path // filepath.Join would apply a ".." to the link, and not to its target
}

func appFlag(field *string) bind.Flag {
	return bind.String(field, "app", "run the tasks of the installed application in `MODULE`, such as shop.celery, as this user and without a sandbox").NotEmpty()
}

// appFlags are those of a node's application executor.
func appFlags(app *python.AppConfig) bind.Flags {
	pool := bind.StringFlag("pool", "`POOLS` whose tasks --app runs, separated by commas, or * for all").DefaultText("the application's queues")
	return bind.Flags{
		appFlag(&app.Module),
		bind.Into(&app.Pools, pool, readPools),
	}
}

func readPools(v bind.Value) ([]string, error) {
	pools := v.List()
	if len(pools) == 0 {
		return nil, input.Usagef("--pool is empty: name pools, or leave it out for the application's queues")
	}
	return pools, nil
}

func (o *execOptions) appPools() ([]string, error) {
	if !o.poolGiven {
		return nil, nil
	}
	return readPools(bind.Value{Text: o.cfg.Executor.Pool})
}

// refuseStoredCodeFlags returns an error for a flag of belfry exec that would have no effect beside --app.
func refuseStoredCodeFlags(given []bind.Given) error {
	for _, flag := range given {
		if slices.Contains([]string{"sandbox", "read", "write", "base-slots", "idle-workers"}, flag.Name) || strings.HasPrefix(flag.Name, "package-") {
			return input.Usagef("--%s applies only to stored code, which an executor with --app does not run: leave it out", flag.Name)
		}
	}
	return nil
}
