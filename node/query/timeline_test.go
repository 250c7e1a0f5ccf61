package query

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// The answer has one step for each day of a month, and never many more.
func TestStepsAreRound(t *testing.T) {
	for span, want := range map[time.Duration]time.Duration{
		0: time.Second, time.Hour: 2 * time.Minute, 24 * time.Hour: time.Hour, 30 * 24 * time.Hour: 24 * time.Hour, 31 * 24 * time.Hour: 24 * time.Hour, 366 * 24 * time.Hour: 12 * 24 * time.Hour,
	} {
		if got := stepOf(span, api.StatsStepsMax); got != want {
			t.Errorf("%s has steps of %s, want %s", span, got, want)
		}
	}
}
