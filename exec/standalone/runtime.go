package standalone

import (
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/python"
)

// startRuntime starts Python. offer says what the executor runs, for the line "ready …".
func (p *Process) startRuntime(ctx context.Context) (_ exec.Runtime, offer string, _ error) {
	if p.cfg.App.Module != "" {
		return p.startApp(ctx)
	}

	runtime, err := python.New(p.cfg.Python)
	if err != nil {
		return nil, "", err
	}

	p.onStop(func(context.Context) error { return runtime.Close() })
	p.cfg.Executor.Variables.OnReload(runtime.Reload)
	return runtime, fmt.Sprintf("pool=%s slots=%d", p.cfg.Executor.Pool, p.cfg.Executor.Slots), nil
}

func (p *Process) startApp(ctx context.Context) (_ exec.Runtime, offer string, _ error) {
	app, err := python.LoadApp(ctx, p.cfg.Python, p.cfg.App, p.cfg.Executor.Name, p.appSlots)
	if err != nil {
		return nil, "", err
	}
	p.onStop(func(context.Context) error { app.Close(); return nil })

	if err := app.Start(ctx); err != nil {
		return nil, "", err
	}
	if err := app.ReloadWith(ctx, p.cfg.Executor.Variables); err != nil {
		return nil, "", err
	}

	return app, fmt.Sprintf("app=%s pool=%s slots=%d", p.cfg.App.Module, strings.Join(app.Tasks().Pools, ","), app.Slots()), nil
}
