// Package progress says how far long work has come, and estimates the time that is left.
package progress

import (
	"fmt"
	"time"
)

// Estimate is the progress at one moment.
type Estimate struct {
	Percent int // at most 99, since the work has not ended
	Left    time.Duration
}

// After estimates the rest of some work from its pace so far. done must be positive, and in the unit of total.
func After(took time.Duration, done, total uint64) Estimate {
	share := min(float64(done)/float64(max(total, 1)), 1)
	left := time.Duration(float64(took) * (1 - share) / share)

	unit := time.Second
	if left >= 10*time.Minute {
		unit = time.Minute
	}
	return Estimate{Percent: min(int(100*share), 99), Left: max(left.Round(unit), time.Second)}
}

// Step is the percentage as text.
func (e Estimate) Step() string { return fmt.Sprintf("%d%%", e.Percent) }

func (e Estimate) String() string { return fmt.Sprintf("%s, about %s left", e.Step(), e.Left) }
