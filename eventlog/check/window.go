package check

import (
	"maps"
	"slices"
	"time"
)

// window is when the run of an occurrence may start.
type window struct {
	from, to time.Time
	required bool // its run completed, so it started
	run      *Run
}

// judgeStartTimes judges C3 of each trigger. Each run starts between its due time and Lateness
// later, or later because of faults. Each start belongs to an occurrence, whatever run it
// names: the earliest deadline gets the first start.
func (j *journal) judgeStartTimes() {
	wins := map[string][]window{}
	for _, l := range j.jobs.all {
		r := j.jobs.runs[l.ID]
		if r == nil || r.Trigger == "" || r.Manual {
			continue
		}
		from := later(r.Due, r.released)
		to := from.Add(j.settings.Lateness)
		to = to.Add(j.faults.delay(from, to, j.last))
		if j.jobs.limits.everHeld[r.target] {
			to = to.AddDate(10_000, 0, 0)
		}
		wins[r.Trigger] = append(wins[r.Trigger], window{r.Due.Add(-j.settings.Skew), to, r.Status == completed && !r.ranAutomation(), r})
	}
	starts, seen := map[string][]time.Time{}, map[string]bool{}
	for n := range j.lines { // by their start: the first one of each run
		r := j.jobs.runs[j.lines[n].ID]
		if r != nil && r.Trigger != "" && !r.Manual && !seen[r.ID] {
			seen[r.ID] = true
			starts[r.Trigger] = append(starts[r.Trigger], j.lines[n].Start)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(wins)) {
		over, left := assignStarts(wins[id], starts[id])
		for _, at := range over {
			j.findings.fail("C3", place{j.stream.end(), id, Partition(id)}, "a run of trigger %s started at %s, in the window of no occurrence", id, timeText(at))
		}
		for _, w := range left {
			j.findings.fail("C3", place{w.run.lastSeq(), id, Partition(id)}, "no run of trigger %s started from %s to %s, as its occurrence of then should have", id, timeText(w.from), timeText(w.to))
		}
	}
}

// assignStarts returns the starts of one trigger that have no window, and the required windows
// without a start. A run that did not complete may have started or not, so its window is not
// required. If nothing is returned, one assignment gives each start a window and each required
// window a start, by a theorem of Mendelsohn and Dulmage.
func assignStarts(wins []window, starts []time.Time) (over []time.Time, left []window) {
	slices.SortFunc(wins, func(a, b window) int { return a.from.Compare(b.from) })
	_, over = match(wins, starts)
	wins = slices.DeleteFunc(wins, func(w window) bool { return !w.required })
	left, _ = match(wins, starts)
	return over, left
}

// match gives each start the open window with the earliest end. It returns the remaining
// windows and starts, in order.
func match(wins []window, starts []time.Time) (left []window, over []time.Time) {
	var open []window // by their end
	next := 0
	for _, at := range starts {
		for ; next < len(wins) && !wins[next].from.After(at); next++ {
			place, _ := slices.BinarySearchFunc(open, wins[next].to, func(w window, to time.Time) int { return w.to.Compare(to) })
			open = slices.Insert(open, place, wins[next])
		}
		for len(open) > 0 && open[0].to.Before(at) {
			left, open = append(left, open[0]), open[1:]
		}
		if len(open) == 0 {
			over = append(over, at)
			continue
		}
		open = open[1:]
	}
	return append(append(left, open...), wins[next:]...), over
}
