package clock_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

func TestTheEstimateFollowsThePace(t *testing.T) {
	for _, c := range []struct {
		took        time.Duration
		done, total uint64
		want        string
	}{
		{30 * time.Second, 25, 100, "25%, about 1m30s left"},
		{61 * time.Second, 1, 100, "1%, about 1h41m0s left"},
		{time.Minute, 110, 100, "99%, about 1s left"},
	} {
		if got := clock.ProgressAfter(c.took, c.done, c.total).String(); got != c.want {
			t.Errorf("%d of %d in %s is %q, want %q", c.done, c.total, c.took, got, c.want)
		}
	}
}
