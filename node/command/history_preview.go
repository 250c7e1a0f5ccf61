package command

import (
	"math"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

const (
	// unwrittenMark is the sequence of a mark that the leader is about to store.
	unwrittenMark = math.MaxUint64
	// excessShare is the part of KeepBytes from which a preview warns that a cut takes more than the limit asks: a tenth.
	excessShare = 10
)

// PreviewHistory says what limits remove next, if they hold from now on. It leaves erasures out.
func PreviewHistory(h projection.History, limits eventlog.HistoryLimits, now eventlog.Time, grace time.Duration) api.HistoryLimits {
	answer := api.HistoryLimits{HistoryLimits: limits, Since: h.First.Time, Bytes: h.Kept()}
	if limits == (eventlog.HistoryLimits{}) {
		return answer
	}

	r := retentionAfterGrace(h, limits, now, grace)
	pause := time.Duration(max(r.AgeCutDue-r.Uptime, 0)) // after the last cut
	mark, reason := r.NextCut()
	if reason == "" {
		mark = r.laterCut(pause)
	}
	if mark.Seq == 0 {
		return answer
	}

	cut := &api.NextCut{
		Before: mark.Time, Bytes: mark.Bytes - h.First.Bytes, Excess: r.excess(mark),
		All: mark.Seq == unwrittenMark, Soon: reason != "",
	}
	switch {
	case reason == eventlog.CutByKeepBytes:
		cut.At = max(now, timeAfter(mark.Time, grace))
	case limits.Keep != 0:
		cut.At = max(timeAfter(now, pause), timeAfter(mark.Time, time.Duration(limits.Keep)))
	}

	answer.NextCut = cut
	return answer
}

// retentionAfterGrace returns the leader's own rule, as of the time when a mark of now is old enough for a cut.
func retentionAfterGrace(h projection.History, limits eventlog.HistoryLimits, now eventlog.Time, grace time.Duration) Retention {
	if limits != h.Limits {
		h.AgeCutDue = 0
	}
	h.Limits = limits
	h.Erasing = false
	h.Marks = slices.Clone(h.Marks)

	r := Retention{History: &h, Now: timeAfter(now, grace), Uptime: h.Uptime, Grace: grace}
	if due, _ := r.MarkDue(); due {
		h.Marks = append(h.Marks, projection.Mark{Seq: unwrittenMark, Time: now, Bytes: h.Bytes})
	}

	for n, m := range h.Marks {
		h.Marks[n] = projection.Mark{Seq: m.Seq, Time: m.Time, Bytes: m.Bytes, Ripe: true}
	}
	return r
}

// laterCut returns the mark of the cut that is due after a pause, or else the next mark. It is zero if there is neither.
func (r Retention) laterCut(pause time.Duration) projection.Mark {
	r.Now = timeAfter(r.Now, pause)
	r.Uptime += eventlog.Duration(pause)
	if mark, reason := r.NextCut(); reason != "" {
		return mark
	}

	next := slices.IndexFunc(r.Marks, func(m projection.Mark) bool { return m.Seq > r.First.Seq })
	if next < 0 {
		return projection.Mark{}
	}
	return r.Marks[next]
}

// excess returns api.NextCut.Excess for a cut at a mark.
func (r Retention) excess(at projection.Mark) int64 {
	limit := int64(r.Limits.KeepBytes)
	tooOld := r.Limits.Keep != 0 && r.age(at.Time) >= r.Limits.Keep
	if limit == 0 || tooOld {
		return 0
	}

	beyondLimit := max(r.Kept()-limit, 0)
	excess := at.Bytes - r.First.Bytes - beyondLimit
	if excess < limit/excessShare {
		return 0
	}
	return excess
}

func timeAfter(t eventlog.Time, d time.Duration) eventlog.Time {
	return eventlog.TimeOf(t.Std().Add(d))
}
