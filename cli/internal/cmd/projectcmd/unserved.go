package projectcmd

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// noteUnserved warns if an application has got new tasks while no executor runs any application.
func noteUnserved(ctx context.Context, term *terminal.Terminal, belfry *client.Client, app string, result project.Result) {
	isNewFunction := func(c *project.Change) bool { return c.Action == project.Create && c.Kind == eventlog.EntityFunction }
	if app == "" || !slices.ContainsFunc(result.Changes, isNewFunction) {
		return
	}

	status, err := belfry.ClusterStatus(ctx)
	if err != nil { // the deploy has succeeded, and a narrowed token may not read the status
		return
	}

	if !slices.ContainsFunc(status.Executors, func(e api.ExecStatus) bool { return e.Alive && e.App != "" }) {
		term.Note("no executor runs an application yet, so its tasks wait: start belfry up or belfry exec with --app %s", app)
	}
}
