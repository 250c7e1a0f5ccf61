package runwait

import (
	"context"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/node/api"
)

// awaitSuccessors waits for the end of the work that a run has handed on, and ends like its last successor.
func (o *Options) awaitSuccessors(ctx context.Context, s *cmdkit.Session, run string) error {
	raw, err := Poll(ctx, s, "run", waitPause, api.GetOf("run", run), func(end outcome) bool { return end.Work == nil || end.Work.Status.Final() })
	if err != nil {
		return fmt.Errorf("%w; the successors of run %s continue, see belfry run get %[2]s", err, run)
	}

	end, err := lenient.Decode[outcome](raw)
	switch {
	case err != nil || end.Work == nil: // a node of an earlier release has responded
		return err
	case end.Work.Run == "":
		return fmt.Errorf("the successor of run %s has ended %s: see belfry run get %[1]s", run, end.Work.Status)
	}
	return o.Await(ctx, s, "run", end.Work.Run)
}
