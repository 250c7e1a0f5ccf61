package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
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
		return []string{c.name(), wire.AppExecutorName(c.name())}
	}
	return []string{c.name()}
}

// loadApp imports the application, unless it has done so.
func (n *Node) loadApp(ctx context.Context) (err error) {
	if n.app != nil {
		return nil
	}

	app := n.cfg.App
	app.Env = slices.Concat(n.addressVariables(), app.Env)

	cfg := python.Config{Python: n.cfg.Python, Env: n.cfg.FunctionEnv, Secrets: n.cfg.FunctionSecrets, MixedSecrets: n.cfg.MixedSecrets, Logger: n.cfg.Logger}
	n.app, err = python.LoadApp(ctx, cfg, app, wire.AppExecutorName(n.cfg.name()), n.cfg.Slots)
	if err != nil {
		return err
	}

	n.onStop(n.app.Close)
	return nil
}

// addressVariables make this node the default of the application's Python clients. BELFRY_HTTP would not do: a client
// with that variable stops enqueuing through its executor, and then needs a token.
func (n *Node) addressVariables() []string {
	if n.web == nil {
		return nil
	}

	local := n.localAccess()
	switch {
	case !n.secures(n.cfg.HTTPAddr):
		local.Fingerprint = ""
	case n.cfg.TLSCert != "": // a renewal may change the key, so clients verify the name
		local.URL = n.web.URLAt(n.cfg.siteHost())
		local.Fingerprint = ""
	}
	return []string{"BELFRY_NODE_HTTP=" + local.URL, "BELFRY_NODE_FINGERPRINT=" + local.Fingerprint}
}

// startApp starts the application and its executor, if the node has one.
func (n *Node) startApp(ctx context.Context) (err error) {
	if !n.cfg.hasApp() {
		return nil
	}

	defer func() {
		if err != nil && ctx.Err() == nil { // the caller reports it only after the grace
			n.appFailed.Store(true)

			cause, _, _ := strings.Cut(err.Error(), "\n")
			n.cfg.Logger.Error("the application has not started, so this node stops after its runs in progress", "error", cause)
		}
	}()

	n.cfg.Logger.Info("this node accepts work, and loads its application", "app", n.cfg.App.Module)
	if err := n.loadApp(ctx); err != nil {
		return err
	}
	if err := n.app.Start(ctx); err != nil {
		return err
	}
	if err := n.app.ReloadWith(ctx, n.appVariables); err != nil {
		return err
	}

	cfg := n.executorConfig()
	cfg.Name = wire.AppExecutorName(cfg.Name)
	cfg.Variables = n.appVariables
	if err := n.startOwnExecutor(ctx, cfg, n.app); err != nil {
		return err
	}

	n.appLoading.Store(false)
	return nil
}

// loadsApp is true until the executor of the application has joined, or cannot any more.
func (n *Node) loadsApp() bool { return n.appLoading.Load() && !n.appFailed.Load() }

// checkAppLoaded fails until the node runs the tasks of its application.
func (n *Node) checkAppLoaded() error {
	if n.appLoading.Load() {
		return fmt.Errorf("node %s is still loading the application %s", n.cfg.name(), n.cfg.App.Module)
	}
	return nil
}

// addAppStatus reports a problem rather than a note, because scripts wait for a start with cluster status --check.
func (n *Node) addAppStatus(st *api.ClusterStatus) {
	if n.appFailed.Load() {
		problem.AddWorst(st, problem.NotReady, fmt.Sprintf("the application %s has not started, so node %s stops after its runs in progress: "+
			"fix the error in its log, and start it again", n.cfg.App.Module, n.cfg.name()))
		return
	}

	if err := n.checkAppLoaded(); err != nil && n.phase.Err() == nil {
		problem.Add(st, problem.NotReady, err.Error()+": it accepts tasks, and runs them when it is ready")
	}
}

// nodeSecrets is the service.SecretSource of a node.
type nodeSecrets struct{ node *Node }

func (s nodeSecrets) Secret(name string) string { return s.node.variables.Secret(name) }

// Reread fails while the application loads. It has no executor yet, so cluster.reload would miss it and report success.
func (s nodeSecrets) Reread() error {
	if err := s.node.checkAppLoaded(); err != nil {
		return fmt.Errorf("%w: reload again when it is ready", err)
	}
	return s.node.variables.Reread()
}
