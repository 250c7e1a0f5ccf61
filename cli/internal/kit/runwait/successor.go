package runwait

import (
	"context"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// successor is an item to which a run has handed its work on.
type successor struct {
	Status   api.Status `json:"status"`
	Run      string     `json:"run"`
	FirstRun string     `json:"first_run"`

	Data struct {
		Envelope struct {
			Properties struct {
				Work struct {
					Decides bool `json:"decides"`
				} `json:"belfry_work"`
			} `json:"properties"`
		} `json:"_celery"`
	} `json:"data"`
}

// decides is false for a member of a group. The data may be hidden, and another user's successor has no first run.
func (item successor) decides() bool {
	return item.FirstRun != "" || item.Data.Envelope.Properties.Work.Decides
}

// awaitSuccessor ends like the last successor of a run. It follows the items where it can, since the outcome of a rerun's
// work may be that of an earlier run.
func (o *Options) awaitSuccessor(ctx context.Context, s *cmdkit.Session, run, id string) error {
	raw, err := Poll(ctx, s, "item", waitPause, api.GetOf("item", id), func(item successor) bool { return item.Run != "" || item.Status.Final() })
	if err != nil {
		return errUnfollowed(err, run)
	}

	item, err := render.Decode[successor](raw)
	switch {
	case err != nil:
		return err
	case !item.decides():
		return o.awaitWork(ctx, s, run)
	case item.Run == "":
		return o.Await(ctx, s, "item", id)
	}
	return o.Await(ctx, s, "run", item.Run)
}

func errUnfollowed(cause error, run string) error {
	return fmt.Errorf("%w; the successors of run %s continue, see belfry run get %[2]s", cause, run)
}

// awaitWork waits for the end of the work that a run has handed on to a group.
func (o *Options) awaitWork(ctx context.Context, s *cmdkit.Session, run string) error {
	raw, err := Poll(ctx, s, "run", waitPause, api.GetOf("run", run), func(end outcome) bool { return end.Work == nil || end.Work.Status.Final() })
	if err != nil {
		return errUnfollowed(err, run)
	}

	end, err := render.Decode[outcome](raw)
	switch {
	case err != nil || end.Work == nil:
		return err
	case end.Work.Run == "":
		return fmt.Errorf("the successor of run %s has ended %s: see belfry run get %[1]s", run, end.Work.Status)
	}
	return o.Await(ctx, s, "run", end.Work.Run)
}
