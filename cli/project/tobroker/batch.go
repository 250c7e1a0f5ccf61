package tobroker

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/node/api"
)

// cancelTimeout bounds the cancel of a published batch, which continues after an interrupt. It outlasts a failover.
const cancelTimeout = time.Minute

// flush publishes the batch, and then cancels what the broker has confirmed. In the other order, a crash would lose tasks.
func (m *Move) flush(ctx context.Context) error {
	batch := m.batch
	m.batch = nil
	if len(batch) == 0 || ctx.Err() != nil {
		return ctx.Err()
	}

	jobs := make([]application.Job, len(batch))
	for n := range batch {
		jobs[n] = batch[n].Job
	}
	refusals, failure := m.cfg.Publisher.Publish(ctx, jobs, m.cfg.DryRun)

	var published []string
	for n, refusal := range refusals {
		if refusal == "" {
			published = append(published, batch[n].Run)
			continue
		}

		batch[n].refusal = refusal
		m.stay(batch[n])
	}

	if !m.cfg.DryRun && len(published) > 0 {
		if err := m.cancel(ctx, published); err != nil {
			return fmt.Errorf("%d published tasks may still be queued in Belfry too: %w", len(published), err)
		}
	}

	m.result.Moved += len(published)
	m.cfg.Progress(m.result.Moved)
	return failure
}

// cancel returns nil only if none of the runs is still queued.
func (m *Move) cancel(ctx context.Context, runs []string) error {
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), cancelTimeout)
	defer stop()

	for left := len(runs); left > 0; {
		response, err := m.cfg.Belfry.CancelRuns(ctx, m.cancelOf(runs))
		switch {
		case err != nil:
			return err
		case response.Matched == 0:
			m.result.Ended += left
			return nil
		case response.Canceled == 0:
			return api.Errorf(api.Conflict, "", "Belfry has not canceled %d of them: see belfry cluster status", response.Matched)
		}

		left -= response.Canceled
	}
	return nil
}

func (m *Move) cancelOf(runs []string) api.CancelRuns {
	return api.CancelRuns{RunList: api.RunList{Status: api.Queued}, IDs: &runs, Moved: true, Reason: "moved to " + m.result.Broker}
}
