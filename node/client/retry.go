package client

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// pollInterval is the pause between two polls.
const pollInterval = 200 * time.Millisecond

// temporary returns an error that a retry may solve, and nil for others.
func temporary(err error) *api.Error {
	apiErr, ok := errors.AsType[*api.Error](err)
	if ok && apiErr.Outcome() != api.Rejected {
		return apiErr
	}
	return nil
}

// spread returns about d, since many clients lose the same node at once.
func spread(d time.Duration) time.Duration { return d/2 + rand.N(d) }

// sleep pauses for about d. It returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(spread(d))
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
