package command

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Retention decides when history is sealed, marked and cut.
type Retention struct {
	*projection.History
	Now eventlog.Time
	// Uptime is History.Uptime as of now.
	Uptime eventlog.Duration
	// Grace is how old a mark must be for a cut, since a repeated request is answered from its commit.
	Grace time.Duration
}

const (
	// marksPerLimit is how many marks divide a limit at least.
	marksPerLimit = 4

	// A section is the history between two marks. It ends after sectionAge, once it has sectionBytesMin: about 40 runs.
	sectionAge      = eventlog.Duration(24 * time.Hour)
	sectionBytesMin = 64 << 10
	// In a burst it ends sooner: when it has burstBytesMin, and is one of burstSections equal parts of history.
	burstBytesMin = 256 << 20
	burstSections = 16
)

func (r Retention) age(t eventlog.Time) eventlog.Duration {
	return eventlog.Duration(r.Now.Std().Sub(t.Std()))
}

// SealDue is true once an hour. Under a short Keep it is true more often, since seals note how marks ripen.
func (r Retention) SealDue() bool {
	every := eventlog.Duration(time.Hour)
	if r.Limits.Keep != 0 {
		every = min(every, r.Limits.Keep/20)
	}
	return r.age(r.Sealed) >= every || r.age(r.Sealed) <= -every // a clock that was ahead must not end the seals
}

// MarkDue says that a limit or an erasure needs a mark. It also says whether the mark needs padding: an age or an erasure
// promises that the bytes go, too.
func (r Retention) MarkDue() (due, padded bool) {
	last := r.LastMark()
	limits := r.Limits
	switch {
	case r.Erasing, limits.Keep != 0 && (last.Seq == 0 || r.quarterOfKeep(r.Now) != r.quarterOfKeep(last.Time)):
		return true, true
	case limits.KeepBytes == 0:
		return false, false
	default:
		return last.Seq == 0 || r.sectionHas(int64(limits.KeepBytes)/marksPerLimit), false
	}
}

// quarterOfKeep numbers the periods that each begin with a padded mark. They are fixed, so other marks cannot delay that one.
func (r Retention) quarterOfKeep(t eventlog.Time) int64 {
	return t.Std().UnixMilli() / max(time.Duration(r.Limits.Keep/marksPerLimit).Milliseconds(), 1)
}

// SectionEnds says that a mark is due whatever the limits are, so that a limit which is set later can prune in small steps.
//
// After each mark, the log repeats the code that runs. A section must outweigh its restatedCode, in bytes, or a few runs of
// large functions would fill the disk with copies.
func (r Retention) SectionEnds(restatedCode int64) bool {
	least := max(burstBytesMin, r.Kept()/burstSections)
	if r.sinceMark() >= sectionAge {
		least = sectionBytesMin
	}
	return r.sectionHas(max(least, restatedCode))
}

// sectionHas is false just after a mark, too. Each mark costs restatements, so they keep a distance.
func (r Retention) sectionHas(bytes int64) bool {
	return r.Bytes-r.LastMark().Bytes >= bytes && r.sinceMark() >= eventlog.Duration(r.Grace/10)
}

// sinceMark is how far the last mark, or else the first event, is from now. A clock that was ahead must not end the marks.
func (r Retention) sinceMark() eventlog.Duration {
	age := r.age(cmp.Or(r.LastMark().Time, r.First.Time))
	return max(age, -age)
}

// NextCut returns the mark at which history should begin now, and why. The reason is "" if no cut is due.
func (r Retention) NextCut() (at projection.Mark, reason string) {
	young := r.firstYoungMark()
	for n, m := range r.Marks {
		// An erasure must not wait for the time of a clock that was ahead.
		if age, grace := r.age(m.Time), eventlog.Duration(r.Grace); m.Seq <= r.First.Seq || age < grace && (!m.Erases || age > -grace) {
			continue
		}
		before := r.First // history would begin here without this mark
		if n > 0 {
			before = r.Marks[n-1]
		}
		switch {
		case m.Erases:
			at = m
			reason = eventlog.CutByErasure
		case r.Limits.KeepBytes != 0 && r.Bytes-before.Bytes > int64(r.Limits.KeepBytes):
			at = m
			reason = eventlog.CutByKeepBytes
		case r.Limits.Keep != 0 && n < young && r.age(m.Time) >= r.Limits.Keep && m.Ripe && r.Uptime >= max(m.Due, r.AgeCutDue):
			at = m
			reason = eventlog.CutByKeep
		}
	}
	if slices.ContainsFunc(r.Marks, func(m projection.Mark) bool { return m.Erases && m.Seq > r.First.Seq && m.Seq <= at.Seq }) {
		reason = eventlog.CutByErasure
	}
	return at, reason
}

// firstYoungMark returns the index of the first mark within Keep, or the number of marks. If a later mark seems older, its
// clock was behind, and the history before it must stay.
func (r Retention) firstYoungMark() int {
	for n, m := range r.Marks {
		if age := r.age(m.Time); age >= 0 && age < r.Limits.Keep {
			return n
		}
	}
	return len(r.Marks)
}
