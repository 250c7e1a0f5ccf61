package servercmd

import (
	"testing"
	"time"
)

func TestTheHeapGrowsWithTheRateOfAllocations(t *testing.T) {
	for name, c := range map[string]struct {
		percent int
		took    time.Duration
		liveMiB uint64
		want    int
	}{
		"a calm node keeps 16 MiB of garbage":          {100, time.Minute, 40, 40},
		"a small heap doubles at most":                 {100, time.Minute, 8, 100},
		"a large heap is not collected every 16 MiB":   {100, time.Minute, 1000, 25},
		"a burst gets Go's default after a collection": {40, 100 * time.Millisecond, 40, 100},
		"a moderate load is collected once a second":   {40, 500 * time.Millisecond, 40, 80},
	} {
		if got := nextPercent(c.percent, c.took, c.liveMiB<<20); got != c.want {
			t.Errorf("%s: got %d %%, want %d %%", name, got, c.want)
		}
	}
}
