package clock

import (
	"fmt"
	"time"
)

// This file says how far long work has come, and estimates the time that is left.

// Progress is the state of long work at one moment.
type Progress struct {
	Percent int // at most 99, since the work has not ended
	Left    time.Duration
}

// ProgressAfter estimates the rest of some work from its pace so far. done must be positive, and in the unit of total.
func ProgressAfter(took time.Duration, done, total uint64) Progress {
	share := min(float64(done)/float64(max(total, 1)), 1)
	left := time.Duration(float64(took) * (1 - share) / share)

	unit := time.Second
	if left >= 10*time.Minute {
		unit = time.Minute
	}
	return Progress{Percent: min(int(100*share), 99), Left: max(left.Round(unit), time.Second)}
}

// Step is the percentage as text.
func (e Progress) Step() string { return fmt.Sprintf("%d%%", e.Percent) }

func (e Progress) String() string { return fmt.Sprintf("%s, about %s left", e.Step(), e.Left) }
