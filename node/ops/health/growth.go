package health

import (
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

const (
	day = 24 * time.Hour
	// The rate is that of the last week in which the node ran, so weekends and weekly jobs have their true weight.
	periodLength = time.Hour
	periodsMax   = 7 * 24
	// spanMin is the least time that gives a rate. Less would take one import for the rule.
	spanMin = 6 * time.Hour
	// forecastMax is how far a forecast reaches.
	forecastMax = 10 * 365 * day
)

// sample has the size of history at one moment.
type sample struct {
	at      time.Time
	files   int64
	history projection.History
}

// period says by how many bytes history has grown: in files, and as keep_bytes counts it. It has no time of day and spans
// no restart, so clock jumps, downtime and restores do not change the rate.
type period struct {
	Seconds float64 `json:"seconds"`
	Files   int64   `json:"files"`
	Logged  int64   `json:"logged"`
}

// growth has the periods of the last week, the oldest first. Those with a pruning are zero, since it hides their growth.
type growth struct {
	Periods []period `json:"periods"`

	began sample // of the current period
	// shrinking says that history may have been pruned just before. Its files shrink a little later.
	shrinking bool
}

// add takes a measurement, and reports whether it ends a period.
func (g *growth) add(now sample) bool {
	if g.began.at.IsZero() {
		g.began = now
		g.shrinking = now.history.First.Seq != 0
	}

	span := now.at.Sub(g.began.at)
	if span < periodLength {
		return false
	}

	var ended period
	pruned := now.history.First.Seq != g.began.history.Cleared
	if !pruned && !g.shrinking {
		ended = period{Seconds: span.Seconds(), Files: now.files - g.began.files, Logged: now.history.Bytes - g.began.history.Bytes}
	}

	g.Periods = append(g.Periods, ended)
	g.Periods = g.Periods[max(len(g.Periods)-periodsMax, 0):]
	g.began = now
	g.shrinking = pruned
	return true
}

func (g *growth) total() (sum period) {
	for _, p := range g.Periods {
		sum.Seconds += p.Seconds
		sum.Files += p.Files
		sum.Logged += p.Logged
	}
	return sum
}

// fills returns when the files will have taken room more bytes. It is 0 if the periods are too few, or a limit ends the
// growth first.
func (g *growth) fills(room int64, now sample) time.Duration {
	grown := g.total()
	if grown.Seconds < spanMin.Seconds() || grown.Files <= 0 || grown.Logged <= 0 || room <= 0 {
		return 0
	}

	h := now.history
	fits := float64(room) * float64(grown.Logged) / float64(grown.Files) // as keep_bytes counts
	if h.Limits.KeepBytes != 0 && float64(h.Kept())+fits > float64(h.Limits.KeepBytes) {
		return 0
	}

	// lasts is how long the disk lasts, if history is pruned up to a mark in time.
	lasts := func(first projection.Mark) time.Duration {
		freed := float64(first.Bytes - h.First.Bytes)
		seconds := (fits + freed) * grown.Seconds / float64(grown.Logged)
		if seconds > forecastMax.Seconds() {
			return 0
		}
		return time.Duration(seconds * float64(time.Second))
	}

	left := lasts(h.First)
	keep := time.Duration(h.Limits.Keep)
	if keep == 0 || len(h.Marks) == 0 {
		return left
	}

	// Each pruning postpones the date. From the next mark on, it frees as much as is added.
	next := projection.Mark{Time: eventlog.TimeOf(h.LastMark().Time.Std().Add(min(keep/4, day)))}
	for _, mark := range append(slices.Clip(h.Marks), next) {
		if mark != next && mark.Seq <= h.First.Seq {
			continue
		}

		// Pruning by age may come a tenth late. Once it is overdue, it promises nothing.
		prunedIn := mark.Time.Std().Add(keep + keep/10).Sub(now.at)
		if prunedIn <= 0 || left < prunedIn {
			return left
		}
		left = lasts(mark)
	}
	return 0
}

// roomForHistory takes from room what backups on the same disk will need. They grow in proportion to history, but each by
// no more than history itself: after a large pruning, the old ones are out of proportion.
func roomForHistory(room, files, backupBytes int64, backups int) int64 {
	copies := min(float64(backupBytes)/float64(max(files, 1)), float64(backups))
	return int64(float64(room) / (1 + copies))
}
