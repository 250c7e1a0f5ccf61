package clock

import (
	"context"
	"time"
)

// Until calls try until it is done or returns an error, with a pause between two
// attempts. It returns the error of try, or the cause of ctx if that ends first.
func Until(ctx context.Context, pause time.Duration, try func() (done bool, err error)) error {
	return Backoff(ctx, pause, pause, try)
}

// Backoff is Until with a pause that doubles after each attempt, from first up to most.
func Backoff(ctx context.Context, first, most time.Duration, try func() (done bool, err error)) error {
	for pause := first; ; pause = min(2*pause, most) {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if done, err := try(); done || err != nil {
			return err
		}
		if !Sleep(ctx, pause) {
			return context.Cause(ctx)
		}
	}
}

// Sleep waits for d. It returns false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return ctx.Err() == nil
	}
}

// tickOffset keeps the moments of Tick away from full seconds, at which schedules are due.
const tickOffset = 130 * time.Millisecond

// Tick is Sleep for periodic checks. It waits for the next multiple of every on one grid, so that the checks of an idle node
// share their wake-ups. The first wait may be shorter than every.
func Tick(ctx context.Context, every time.Duration) bool {
	onGrid := time.Duration(time.Now().UnixNano()) - tickOffset
	return Sleep(ctx, every-onGrid%every)
}
