package node

import (
	"context"
	"errors"
	"slices"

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

	app := n.cfg.App
	app.Env = slices.Concat(n.addressVariables(), app.Env)

	cfg := python.Config{Python: n.cfg.Python, Env: n.cfg.FunctionEnv, Secrets: n.cfg.FunctionSecrets, Logger: n.cfg.Logger}
	n.app, err = python.LoadApp(ctx, cfg, app, appexec.Name(n.cfg.name()), n.cfg.Slots)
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
