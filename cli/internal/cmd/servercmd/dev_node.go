//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"slices"

	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// devNode is the node of belfry dev.
type devNode struct {
	cfg    server.Config
	node   *server.Node
	client *client.Client // connected within the process, so it can reach no other Belfry
}

// startDevNode calls fail if the node fails before ctx ends.
func startDevNode(ctx context.Context, cfg server.Config, fail func(error)) (*devNode, error) {
	n, err := server.New(cfg)
	if err != nil {
		return nil, err
	}

	d := &devNode{cfg: cfg, node: n}
	err = n.Start(ctx)
	if errors.Is(err, datadir.ErrInUse) { // its remedy is --data
		err = errors.New("another belfry dev runs this project: use it, or stop it first")
	}
	if err != nil {
		return nil, errors.Join(err, d.stop(ctx))
	}

	conn, err := n.CallerConn("belfry-dev")
	if err != nil {
		return nil, errors.Join(err, d.stop(ctx))
	}
	d.client = client.New(conn, api.Admin)

	go func() {
		select {
		case <-n.Done():
			fail(n.Err())
		case <-ctx.Done():
		}
	}()
	return d, nil
}

// runs says whether the node was started for this application.
func (d *devNode) runs(app python.AppConfig) bool {
	return app.Module == d.cfg.App.Module && slices.Equal(app.Env, d.cfg.App.Env)
}

// apply lets the files win in every conflict.
func (d *devNode) apply(ctx context.Context, p *project.Project) (project.Result, error) {
	return p.Apply(ctx, d.client, project.Options{Prune: true, Overwrite: true, ReleasePaused: true, BreakWaiting: true, AllowSplit: true})
}

// pruneRetained applies again after a reload, since the first apply retains the tasks that the old workers have.
func (d *devNode) pruneRetained(ctx context.Context, p *project.Project, first project.Result) (project.Result, error) {
	isRetained := func(c *project.Change) bool { return c.Action == project.Retain }
	if !slices.ContainsFunc(first.Changes, isRetained) {
		return first, nil
	}

	second, err := d.apply(ctx, p)
	second.Changes = append(slices.DeleteFunc(first.Changes, isRetained), second.Changes...)
	return second, err
}

// reload returns when ctx ends, even if the import hangs. stop then ends the import.
func (d *devNode) reload(ctx context.Context) error {
	outcome := make(chan error, 1)
	go func() { outcome <- d.node.Reload() }()

	select {
	case err := <-outcome:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (d *devNode) stop(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), StopTimeout+d.cfg.Grace)
	defer cancel()
	return d.node.Stop(ctx)
}
