package command

import (
	"math"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// PreviewHistory says what limits remove next, if they hold from now on. It leaves erasures out.
func PreviewHistory(h projection.History, limits eventlog.HistoryLimits, now eventlog.Time, grace time.Duration) api.HistoryLimits {
	answer := api.HistoryLimits{HistoryLimits: limits, Since: h.First.Time, Bytes: h.Kept()}
	if limits == (eventlog.HistoryLimits{}) {
		return answer
	}
	after := func(t eventlog.Time, d time.Duration) eventlog.Time { return eventlog.TimeOf(t.Std().Add(d)) }

	// The leader's own rule answers, as of the time when a mark of today is old enough for a cut.
	h.Limits, h.Erasing, h.AgeCutDue, h.Marks = limits, false, 0, slices.Clone(h.Marks)
	r := Retention{History: &h, Now: after(now, grace), Grace: grace}
	const unwritten = math.MaxUint64
	if due, _ := r.MarkDue(); due {
		h.Marks = append(h.Marks, projection.Mark{Seq: unwritten, Time: now, Bytes: h.Bytes})
	}
	for n := range h.Marks {
		m := &h.Marks[n]
		m.Ripe, m.Due, m.Erases = true, 0, false
	}
	mark, reason := r.NextCut()
	if reason == "" {
		next := slices.IndexFunc(h.Marks, func(m projection.Mark) bool { return m.Seq > h.First.Seq })
		if next < 0 {
			return answer
		}
		mark = h.Marks[next]
	}
	cut := &api.NextCut{Before: mark.Time, Bytes: mark.Bytes - h.First.Bytes, All: mark.Seq == unwritten, Soon: reason != ""}
	switch {
	case reason == eventlog.CutByKeepBytes:
		cut.At = max(now, after(mark.Time, grace))
	case limits.Keep != 0:
		cut.At = max(now, after(mark.Time, time.Duration(limits.Keep)))
	}
	answer.NextCut = cut
	return answer
}
