//go:build !windows

package servercmd

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/server"
)

// devLoop keeps a node in agreement with the files of a project.
type devLoop struct {
	dir     string
	cfg     server.Config // from the flags
	console *devConsole

	project *project.Project // the last one that was read, even with faults
	node    *devNode         // nil until the project has loaded
	isReady bool             // the project has been applied
}

// run returns when ctx ends or the node fails.
func (l *devLoop) run(ctx context.Context, envFiles []string) error {
	if err := l.open(); l.project == nil {
		return &input.NotedError{Err: input.Usagef("%v", err), Note: "for an application without belfry.toml, use belfry dev --app MODULE"}
	}
	if err := makeDevDir(l.dir); err != nil {
		return err
	}

	running, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	watcher := newWatcher(watchConfig{Dir: l.dir, Match: l.watches, Files: envFiles})
	for running.Err() == nil {
		err := l.update(running, fail)
		if err != nil && running.Err() == nil {
			l.console.failed(err, l.isReady)
		}

		changed := watcher.Wait(running)
		l.console.changed(changed)
		removeBytecode(changed)
	}

	if ctx.Err() == nil {
		return errors.Join(context.Cause(running), l.stopNode(ctx))
	}
	l.console.say("stopping")
	return l.stopNode(ctx)
}

// watches includes the templates of an application, since its workers cache them.
func (l *devLoop) watches(file string) bool {
	return l.project.DependsOn(file) || l.project.App() != "" && strings.Contains("/"+file, "/templates/")
}

func (l *devLoop) open() error {
	p, err := project.OpenWithApp(l.dir, l.cfg.App.Module, input.Decode)
	l.project = cmp.Or(p, l.project)
	return err
}

// update returns the errors that a save can fix, and passes those of the node to fail.
func (l *devLoop) update(ctx context.Context, fail context.CancelCauseFunc) error {
	cfg, err := l.load(ctx)
	if err != nil {
		return err
	}

	needsStart := l.node == nil || !l.node.runs(cfg.App)
	if needsStart {
		if err := l.restartNode(ctx, cfg, fail); err != nil {
			fail(err)
			return nil
		}
	}

	result, err := l.node.apply(ctx, l.project)
	if err == nil && !needsStart { // after the apply, so that a fault in any file keeps the old workers too
		err = l.node.reload(ctx)
	}
	if err == nil {
		result, err = l.node.pruneRetained(ctx, l.project, result)
	}
	if err != nil {
		return err
	}

	l.console.applied(result)
	if needsStart || !l.isReady {
		l.console.ready(localAddr(cfg.HTTPAddr), cfg.App.Module != "")
	}
	l.isReady = true
	return nil
}

// load reads the project and imports its application. It returns the configuration of a node for them.
func (l *devLoop) load(ctx context.Context) (cfg server.Config, err error) {
	if err := l.open(); err != nil {
		return cfg, err
	}
	l.project.IgnorePools()
	if err := l.project.SetName(l.project.Name); err != nil { // this node has no other application, whatever a save changes
		return cfg, err
	}

	cfg = l.cfg
	cfg.FunctionEnv, cfg.FunctionSecrets, err = cfg.ReadVariables()
	if err != nil {
		return cfg, err
	}
	cfg.App = l.appConfig(cfg)

	var env []string
	for _, variables := range []map[string]string{cfg.FunctionEnv, cfg.FunctionSecrets} {
		for _, name := range slices.Sorted(maps.Keys(variables)) {
			env = append(env, name+"="+variables[name])
		}
	}
	if err := l.project.ImportApp(ctx, cfg.Python, append(env, cfg.App.Env...)); err != nil {
		return cfg, err
	}

	l.console.warn(l.project.Warnings())
	return cfg, nil
}

func (l *devLoop) appConfig(cfg server.Config) python.AppConfig {
	if l.project.App() == "" {
		return python.AppConfig{}
	}

	inherited := filepath.SplitList(cmp.Or(cfg.FunctionEnv["PYTHONPATH"], os.Getenv("PYTHONPATH")))
	searchPath := strings.Join(append([]string{l.project.SourceRoot()}, inherited...), ":")
	url := "http://" + localAddr(cfg.HTTPAddr) // the developer's shell may name a Belfry in production

	return python.AppConfig{
		Module: l.project.App(), Pools: []string{wire.AllPools}, Dir: l.dir,
		Env: []string{"PYTHONPATH=" + searchPath, "BELFRY_HTTP=" + url, "BELFRY_SERVER=" + url, "BELFRY_FINGERPRINT=", "BELFRY_TOKEN="},
	}
}

func (l *devLoop) restartNode(ctx context.Context, cfg server.Config, fail func(error)) (err error) {
	if err := l.stopNode(ctx); err != nil {
		return err
	}

	l.node, err = startDevNode(ctx, cfg, fail)
	return err
}

func (l *devLoop) stopNode(ctx context.Context) error {
	if l.node == nil {
		return nil
	}
	return l.node.stop(ctx)
}

// removeBytecode removes what Python has cached for these files. It would miss a save with the same size in the same second.
func removeBytecode(files []string) {
	for _, file := range files {
		cache := filepath.Join(filepath.Dir(file), "__pycache__")
		entries, _ := os.ReadDir(cache) // the directory may be missing

		for _, entry := range entries {
			module, _, _ := strings.Cut(entry.Name(), ".")
			if module+".py" == filepath.Base(file) {
				_ = os.Remove(filepath.Join(cache, entry.Name()))
			}
		}
	}
}
