package node

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/internal/appexec"
)

func (c Config) hasApp() bool { return c.App.Module != "" }

func (c Config) validateApp() error {
	if c.hasApp() && c.NoExec {
		return errors.New("--app starts an executor, and --no-exec forbids that: leave one out")
	}
	return c.App.Validate()
}

// executorNames returns the names of the executors that may run inside the node.
func (c Config) executorNames() []string {
	if c.hasApp() {
		return []string{c.name(), appexec.Name(c.name())}
	}
	return []string{c.name()}
}

// loadApp imports the application, if the node has one.
func (n *Node) loadApp(ctx context.Context) (err error) {
	if !n.cfg.hasApp() {
		return nil
	}

	cfg := python.Config{Python: n.cfg.Python, Env: n.cfg.FunctionEnv, Secrets: n.cfg.FunctionSecrets, Logger: n.cfg.Logger}
	n.app, err = python.LoadApp(ctx, cfg, n.cfg.App, appexec.Name(n.cfg.name()), n.cfg.Slots)
	if err != nil {
		return err
	}

	n.onStop(n.app.Close)
	return nil
}

// startApp starts the application and its executor, if the node has one.
func (n *Node) startApp(ctx context.Context) error {
	if n.app == nil {
		return nil
	}

	if err := n.app.Start(ctx); err != nil {
		return err
	}
	n.appVariables.OnCheckedReload(n.app.Reload)

	cfg := n.executorConfig()
	cfg.Name = appexec.Name(cfg.Name)
	cfg.Variables = n.appVariables
	return n.startOwnExecutor(ctx, cfg, n.app)
}
