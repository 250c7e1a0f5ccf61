package exec

import (
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// longRun caps the duration of a run in the mean, so that the mean recovers after long runs.
const longRun = time.Second

// window is how many attempts the leader may have open here: one for each slot, and a short backlog. Automatic slots
// beyond the base come on top of it.
type window struct {
	size      int
	announced int           // in the last heartbeat
	set       time.Time     // when size was computed
	meanRun   time.Duration // how long a run occupies a slot; 0 before the first run
}

// addRun adds the time that a run occupied a slot to the mean.
func (w *window) addRun(d time.Duration) {
	d = min(max(d, time.Microsecond), longRun)
	if w.meanRun == 0 {
		w.meanRun = d
	}
	w.meanRun += (d - w.meanRun) / 8
}

// resize computes the size. It says whether the size has changed by a quarter or more since it was announced. An
// executor that takes no more runs has 0 slots. busy is how long all slots have been busy with the same runs.
func (w *window) resize(slots int, busy time.Duration, now time.Time) (changed bool) {
	w.size, w.set = min(slots+w.backlog(slots, busy), wire.WindowMax), now
	return max(w.size-w.announced, w.announced-w.size) >= max(1, w.announced/4)
}

// backlog estimates how many attempts end within wire.BacklogTime. If busy is longer than the mean run, it replaces the mean.
func (w *window) backlog(slots int, busy time.Duration) int {
	if w.meanRun == 0 {
		return 0
	}
	return int(min(time.Duration(slots)*wire.BacklogTime/max(w.meanRun, busy), wire.WindowMax))
}
