// Package forecast estimates the end of a backlog from its recent sizes and rates.
//
// The window of the rates is the last minute, and up to five while the earlier minutes had about the same rates. It begins
// after the burst that has caused the backlog, so that burst does not count as a rate. It also begins after a pause.
// For slow runs, it reaches further back.
package forecast

import (
	"math"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Times are in milliseconds.
const (
	sampleEvery eventlog.Time = 5_000
	// windowUsual contains one burst of a schedule that fires each minute.
	windowUsual eventlog.Time = 60_000
	windowMin   eventlog.Time = 15_000
	windowCalm  eventlog.Time = 5 * 60_000 // it evens out chance, and still follows a slow change
	windowMax   eventlog.Time = 15 * 60_000

	// burstFactor is how many times more runs arrive in each sample of a burst than in any sample after it.
	burstFactor = 4
	// A later burst has at least burstMin runs in one sample, and lasts for at most burstSamples.
	burstMin     = 10
	burstSamples = 3
	// chanceMax is by how many standard deviations two counts of the same rate may differ.
	chanceMax = 3

	// gapsSeen is how many gaps between ends show how slow the runs are. The window has room for as many of the longest.
	gapsSeen = 3
	// steadyShare is by how much arrivals and completions may differ in a steady backlog.
	steadyShare = 0.05
	// forecastMax bounds a forecast, far from an overflow.
	forecastMax = 10 * 365 * 24 * time.Hour
)

// point is the backlog at one time, and what has happened since the time before.
type point struct {
	backlog int
	projection.Flow
}

type linePoint struct {
	line projection.Line
	point
}

type sample struct {
	at    eventlog.Time
	lines []linePoint // the active ones
}

// History has the recent samples of a state. The zero History is empty. Later samples do not change a copy.
type History struct {
	state   *projection.State
	samples []sample // the oldest first
}

// Record takes a sample if one is due. Only the state's writer may call it.
func (h *History) Record(state *projection.State, now eventlog.Time) {
	if len(h.samples) > 0 {
		since := now - h.samples[len(h.samples)-1].at
		if h.state != state || since < 0 || since > windowUsual { // the log was read again, or the clock has jumped
			h.samples = nil
		} else if since < sampleEvery {
			return
		}
	}

	h.state = state
	if !state.HasAllDue(now) { // the others would count as arrivals of the next sample
		return
	}

	points := map[projection.Line]point{}
	for line, flow := range state.TakeFlows() {
		points[line] = point{Flow: flow}
	}
	for backlog := range state.Backlogs(now) {
		p := points[backlog.Line]
		p.backlog += backlog.Count
		points[backlog.Line] = p
	}
	h.add(now, points)
}

func (h *History) add(now eventlog.Time, points map[projection.Line]point) {
	next := sample{at: now, lines: make([]linePoint, 0, len(points))}
	for line, p := range points {
		next.lines = append(next.lines, linePoint{line, p})
	}

	h.samples = append(h.samples, next)
	for now-h.samples[0].at > windowMax {
		h.samples = h.samples[1:]
	}
}

// Series has a point for each sample of a History. nil is a series of zeros.
type Series []point

// ByLine returns the series of the lines that are active in some sample.
func (h History) ByLine() map[projection.Line]Series {
	all := map[projection.Line]Series{}
	for n, s := range h.samples {
		for _, p := range s.lines {
			series := all[p.line]
			if series == nil {
				series = make(Series, len(h.samples))
				all[p.line] = series
			}
			series[n] = p.point
		}
	}
	return all
}

// Plus returns the sum of two series. It may change s, and never changes other.
func (s Series) Plus(other Series) Series {
	if s == nil {
		return slices.Clone(other)
	}

	for n, p := range other {
		s[n].backlog += p.backlog
		s[n].Left += p.Left
		s[n].Ended += p.Ended
	}
	return s
}

// Forecast tells what becomes of a backlog that has this size now.
func (h History) Forecast(s Series, backlog int, now eventlog.Time) api.QueueForecast {
	forecast := api.QueueForecast{Trend: api.TrendUnknown}
	if backlog == 0 {
		forecast.Trend = api.TrendEmpty
	}
	if len(h.samples) < 2 {
		return forecast
	}
	if s == nil {
		s = make(Series, len(h.samples))
	}

	first, known := h.window(s)
	last := len(s) - 1
	sum := s.flow(first, last)
	window := h.samples[last].at - h.samples[first].at
	minutes := float64(window) / float64(time.Minute.Milliseconds())

	forecast.WindowMS = int64(window)
	forecast.Arrivals = float64(s.arrivals(first, last)) / minutes
	forecast.Completions = float64(sum.Ended) / minutes

	shrinks := forecast.Completions - forecast.Arrivals
	switch margin := steadyShare * forecast.Completions; {
	case backlog == 0, !known, sum.Ended == 0 && window < windowUsual:
	case sum.Ended == 0:
		forecast.Trend = api.TrendStalled
	case s.hasLoneBurst(first), shrinks > margin && h.hasGoneSilent(s):
	case shrinks > margin:
		forecast.Trend = api.TrendDraining
		forecast.DoneAt = now + eventlog.Time(math.Round(min(float64(backlog)/shrinks, forecastMax.Minutes())*float64(time.Minute.Milliseconds())))
	case shrinks < -margin:
		forecast.Trend = api.TrendGrowing
	default:
		forecast.Trend = api.TrendSteady
	}
	return forecast
}

// window returns the sample at which the rates begin. known is false if the backlog is too young for a forecast.
func (h History) window(s Series) (first int, known bool) {
	last := len(s) - 1
	between := func(from, to int) eventlog.Time { return h.samples[to].at - h.samples[from].at }

	first = h.minuteBefore(last)

	began := h.afterPause(s, s.began())
	calm := h.endOfBurst(s, began)
	if between(calm, last) < windowMin {
		return first, false
	}

	first = h.extend(s, max(first, calm), calm)
	wanted := gapsSeen * h.longestGap(s, began)
	for between(first, last) < wanted && first > began && between(began, first-1) >= windowUsual { // a burst may have filled the first minute
		first--
	}
	return first, true
}

// began returns the first sample of the present backlog.
func (s Series) began() int {
	n := len(s) - 1
	for n > 0 && s[n].backlog > 0 && s[n-1].backlog > 0 {
		n--
	}
	return n
}

// afterPause returns the sample in which a backlog has moved again after a pause, or else began. Unlike the gaps between slow
// runs, a pause leaves slots free. Silences that recur, as under a rate limit, are part of the rate.
func (h History) afterPause(s Series, began int) int {
	last := len(s) - 1
	isSilent := func(n int) bool { return s[n].Left == 0 && s[n].Ended == 0 }

	silentTo := last
	for silentTo > began && !isSilent(silentTo) {
		silentTo--
	}
	silentFrom := silentTo
	for silentFrom > began && isSilent(silentFrom) {
		silentFrom--
	}

	since := s.flow(silentTo, last)
	isLong := h.samples[silentTo].at-h.samples[silentFrom].at >= windowMin
	if longest, _ := h.gaps(s, began, silentFrom); isLong && longest <= windowMin && since.Left > since.Ended {
		return silentTo + 1
	}
	return began
}

// hasGoneSilent says that no attempt has ended for much longer than ever before in this backlog, so its runs may hang.
func (h History) hasGoneSilent(s Series) bool {
	longest, open := h.gaps(s, s.began(), len(s)-1)
	return open > max(windowMin, gapsSeen*longest)
}

// gaps returns the longest time that has passed until an attempt ended, and the time since the last end, between two samples.
func (h History) gaps(s Series, from, to int) (longest, open eventlog.Time) {
	for n := from + 1; n <= to; n++ {
		open += h.samples[n].at - h.samples[n-1].at
		if s[n].Ended > 0 {
			longest = max(longest, open)
			open = 0
		}
	}
	return longest, open
}

// hasLoneBurst says that the window has the only burst since the start of the backlog, and that it would distort the forecast.
// Only a further burst shows whether it recurs.
func (s Series) hasLoneBurst(first int) bool {
	last := len(s) - 1
	peak := 0
	for n := first + 1; n <= last; n++ {
		peak = max(peak, s.arrivals(n-1, n))
	}
	if peak < burstMin || peak*burstFactor < s.flow(first, last).Ended {
		return false
	}

	isLarge := func(n int) bool { return s.arrivals(n-1, n)*burstFactor >= peak }
	bursts := 0
	largeInWindow := 0
	for n := s.began() + 2; n <= last; n++ {
		if isLarge(n) && !isLarge(n-1) {
			bursts++
		}
		if isLarge(n) && n > first {
			largeInWindow++
		}
	}
	return bursts == 1 && largeInWindow <= burstSamples
}

// minuteBefore returns the sample that is windowUsual before another one, or else the oldest.
func (h History) minuteBefore(end int) int {
	first := end
	for first > 0 && h.samples[end].at-h.samples[first].at < windowUsual {
		first--
	}
	return first
}

// endOfBurst returns the last sample of the burst with which a backlog began. Without such a burst, it returns began.
func (h History) endOfBurst(s Series, began int) int {
	end := began
	least := math.MaxInt
	for n := began + 1; n < len(s)-1 && h.samples[n].at-h.samples[began].at <= windowUsual; n++ {
		least = min(least, s.arrivals(n-1, n))

		most := 0
		for later := n + 1; later < len(s) && h.samples[later].at-h.samples[n].at < windowUsual; later++ {
			most = max(most, s.arrivals(later-1, later))
		}
		if least > burstFactor*most {
			end = n
		}
	}
	return end
}

// extend moves the start of a window back by whole minutes, while their rates differ from its own only by chance.
func (h History) extend(s Series, first, earliest int) int {
	last := len(s) - 1
	for {
		from := h.minuteBefore(first)
		window := h.samples[last].at - h.samples[first].at
		added := h.samples[first].at - h.samples[from].at
		if from < earliest || added < windowUsual || window >= windowCalm {
			return first
		}

		share := float64(added) / float64(window+added)
		if !isChance(s.arrivals(from, first), s.arrivals(from, last), share) || !isChance(s.flow(from, first).Ended, s.flow(from, last).Ended, share) {
			return first
		}
		first = from
	}
}

// isChance says that a constant rate explains why part of all events fell into this share of their period.
func isChance(part, all int, share float64) bool {
	expected := float64(all) * share
	return math.Abs(float64(part)-expected) <= chanceMax*math.Sqrt(expected*(1-share))
}

// longestGap is the longest of the last times that have passed until an attempt ended. It leaves out the time since the last
// end, so that a backlog whose runs hang is soon stalled.
func (h History) longestGap(s Series, began int) (longest eventlog.Time) {
	var ends []eventlog.Time // the latest first
	for n := len(s) - 1; n >= began && len(ends) <= gapsSeen; n-- {
		if s[n].Ended > 0 || n == began {
			ends = append(ends, h.samples[n].at)
		}
	}

	for n := 1; n < len(ends); n++ {
		longest = max(longest, ends[n-1]-ends[n])
	}
	return longest
}

// arrivals counts the runs that became due between two samples.
func (s Series) arrivals(from, to int) int {
	return max(0, s[to].backlog-s[from].backlog+s.flow(from, to).Left)
}

// flow is what has happened between two samples.
func (s Series) flow(from, to int) (sum projection.Flow) {
	for _, p := range s[from+1 : to+1] {
		sum.Left += p.Left
		sum.Ended += p.Ended
	}
	return sum
}
