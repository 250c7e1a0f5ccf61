package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query/ledger"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// missingSearch finds the due times that one trigger has left without a run. Its skips and its last backfill only say where
// to look. The ledger says which times are still missing.
type missingSearch struct {
	survey  *survey
	trigger projection.Trigger // a copy
	about   api.Attention      // the references of its entries
	said    *projection.Resolutions
}

// missingTimes is what the ledger says of some times.
type missingTimes struct {
	rows, count int // all of the period, and the missing ones among the wanted
	// first and last bound the oldest times that one backfill can run, without running others such as paused ones.
	first, last eventlog.Time
}

// findMissing lists skipped due times, and backfills that have ended early.
func (s *survey) findMissing(ctx context.Context) error {
	var ids []string
	err := s.reader.scheduler.Look(func(st *projection.State) {
		st.Triggers(func(t *projection.Trigger) bool {
			ids = append(ids, t.ID)
			return true
		})
	})
	if err != nil || len(ids) == 0 {
		return err
	}

	var searches []*missingSearch
	err = inPortions(ctx, s, ids, func(p *present, id string) {
		if t := p.state.Trigger(id); t != nil && findTarget(p.state, t.Target()) != nil {
			searches = append(searches, s.newMissingSearch(p.state, t))
		}
	})
	if err != nil {
		return err
	}

	share, cancel := timeShare(ctx)
	defer cancel()

	return s.scan(ctx, func(v *snapshot) {
		for _, m := range searches {
			if v.isLate() {
				return
			}

			m.checkSkips(share, v)
			m.checkBackfill(share, v)
		}
	})
}

func (s *survey) newMissingSearch(st *projection.State, t *projection.Trigger) *missingSearch {
	m := &missingSearch{survey: s, trigger: t.Copy(), said: projection.ResolutionsOf(findTarget(st, t.Target()))}
	m.about.Trigger = eventlog.Ref{ID: t.ID, Name: t.Name}
	m.about.Function, m.about.Automation = record.Target(st, t.Target())
	return m
}

func (m *missingSearch) timetable() command.Timetable {
	timetable, _ := command.NewTimetable(&m.trigger.TriggerSpec, m.trigger.Days(), m.survey.reader.scheduler.Zone) // without its zone, it has no times
	return timetable
}

// recentSkips returns the skips that may need a backfill, in the order of their times. Skips that a user has caused do not.
func (m *missingSearch) recentSkips(v *snapshot) (expired, others []projection.SkippedSpan) {
	t := &m.trigger
	since := m.survey.since

	from := since - eventlog.Time(time.Duration(t.CatchUpWindow).Milliseconds())
	if t.Expired.Count > 0 && t.Expired.Date >= since { // after a long outage, old times expire late
		from = min(from, t.Expired.From)
	}

	isDaily := m.timetable().AtMostDaily()
	onlyLatest := !isDaily && t.CatchUp != eventlog.CatchUpAll // one run replaces all earlier ones
	if onlyLatest && t.Expired.Count == 0 {
		return nil, nil
	}
	if onlyLatest {
		from = max(from, t.Expired.To)
	}

	byPolicy := []eventlog.Skip{eventlog.SkipOverlap, eventlog.SkipBacklog, eventlog.SkipMissed}
	for span := range v.SkippedSpans(t.ID, max(from, t.CreatedDate)) {
		switch {
		case v.isLate():
			return nil, nil
		case span.Reason == eventlog.SkipExpired && onlyLatest:
			span.From = span.To
			return []projection.SkippedSpan{span}, nil
		case span.Reason == eventlog.SkipExpired:
			expired = append(expired, span)
		case isDaily && span.To >= since && slices.Contains(byPolicy, span.Reason):
			others = append(others, span)
		}
	}
	return expired, others
}

func (m *missingSearch) checkSkips(ctx context.Context, v *snapshot) {
	expired, others := m.recentSkips(v)

	a := m.about
	a.ID = idExpiredOccurrences + m.trigger.ID
	a.Kind = api.AttentionExpired
	a.Reason = "catch_up_window"
	a.Message = "missed catch_up_window and never ran"
	m.addSkips(ctx, v, a, expired)

	a = m.about
	a.ID = idSkippedDays + m.trigger.ID
	a.Kind = api.AttentionSkipping
	a.Message = "got skipped and never ran"
	m.addSkips(ctx, v, a, others)
}

// addSkips completes an entry and adds it, if a time of the spans is missing and not dismissed.
func (m *missingSearch) addSkips(ctx context.Context, v *snapshot, a api.Attention, spans []projection.SkippedSpan) {
	dismissed := m.said.Of(failureNumber(a.ID)).UntilSeq
	spans = slices.DeleteFunc(spans, func(span projection.SkippedSpan) bool { return span.Seq <= dismissed })
	if len(spans) == 0 {
		return
	}

	// A skip names the time to which a calendar has moved a run, and the ledger the original one.
	newest := spans[len(spans)-1]
	period := api.LedgerPeriod{From: spans[0].From, To: newest.To}
	if _, movedFrom := m.timetable().Next(period.From - 1); movedFrom != 0 {
		period.From = min(period.From, movedFrom)
	}

	missing, _ := m.askLedger(ctx, v, period, func(due eventlog.Time) bool {
		n := sort.Search(len(spans), func(n int) bool { return spans[n].To >= due })
		return n < len(spans) && spans[n].From <= due && !m.awaitsBackfill(due)
	})
	if missing.count == 0 {
		return
	}

	a.Reason = cmp.Or(a.Reason, string(newest.Reason))
	a.Count = missing.count
	a.Since = missing.first
	a.Message = fmt.Sprintf("%s of the schedule %q %s", plural(a.Count, "due time"), m.trigger.Name, a.Message)
	m.addWithBackfill(a, missing.flags())
}

// awaitsBackfill says that the backfill in progress has yet to reach a time.
func (m *missingSearch) awaitsBackfill(due eventlog.Time) bool {
	b := &m.trigger.Backfill
	return b.UnderWay() && b.Next != 0 && b.Next <= due && due <= b.To
}

// checkBackfill adds the rest of a backfill that a change or a restore has ended.
func (m *missingSearch) checkBackfill(ctx context.Context, v *snapshot) {
	t := &m.trigger
	b := &t.Backfill
	left := b.Count - b.Started - b.Skipped

	a := m.about
	a.ID = idEndedBackfill + t.ID
	byRestore := command.EndedByRestore(b)
	if left <= 0 || !byRestore && !command.EndedByChange(b) || b.Finished < m.survey.shownFrom(m.said, a.ID) {
		return
	}

	by := command.By{Now: m.survey.now, Zones: m.survey.reader.scheduler.Zone}
	from, to := command.RestOfBackfill(t, by.Zones)
	period, err := by.Zones.PastPeriod(cmp.Or(b.TimeZone, t.TimeZone), from, to, by.Now)
	if err != nil || from == "" {
		period = api.LedgerPeriod{From: b.From, To: b.To}
	}

	missing, complete := m.askLedger(ctx, v, period, func(eventlog.Time) bool { return true })

	a.Kind = api.AttentionBackfillEnded
	a.Reason = string(eventlog.SkipChanged)
	a.Count = missing.count
	a.Since = b.Finished
	a.Message = fmt.Sprintf("the backfill of %q ended after %d of %d due times", t.Name, b.Started, b.Count)
	a.Detail = b.Reason
	if byRestore {
		a.Reason = string(eventlog.SkipRestored)
	}

	// The ledger has no rows for pruned times, nor for those before the trigger's creation that have had no run.
	isPruned := v.History().First.MayHavePruned(t, period.From)
	if isPruned || period.From < t.CreatedDate {
		a.Count += max(0, left-missing.rows)
	}

	rest := command.BackfillTrigger{By: by, Request: api.TriggerBackfill{From: from, To: to}}
	span, err := rest.Occurrences(t)

	switch {
	case !complete, a.Count == 0:
	case a.Count == missing.count:
		m.addWithBackfill(a, missing.flags())
	case missing.rows == 0 && !isPruned && err == nil && span.Count > 0 && !byRestore && b.Finished > v.Restored():
		// None of these times has had a run, so --missing would not find them. --if-missed refuses after any other backfill.
		m.addWithBackfill(a, fmt.Sprintf("--from %s --to %s --if-missed", from, to))
	default:
		a.Message += "; the ledger does not have all of the rest, so check which of them need a run"
		a.Remedy = fmt.Sprintf("belfry trigger ledger %s --from %v --to %v", t.ID, period.From, period.To)
		m.survey.found = append(m.survey.found, a)
	}
}

// askLedger finds the missing times of a period, among those for which isWanted returns true.
func (m *missingSearch) askLedger(ctx context.Context, v *snapshot, period api.LedgerPeriod, isWanted func(due eventlog.Time) bool) (found missingTimes, complete bool) {
	s := m.survey
	l, err := ledger.Open(ctx, v.Snapshot, m.trigger.ID, s.reader.scheduler.Zone, s.now)
	if err != nil { // one trigger must not hide the other entries
		s.incomplete = true
		return found, false
	}

	span := 0 // rows since found.first
	interrupted := false
	for row := range l.Outline(ctx, period) {
		if v.isLate() {
			break
		}

		found.rows++
		if found.count > 0 {
			span++
		}

		switch {
		case !row.Missing:
		case !isWanted(cmp.Or(row.MovedTo, row.Time)):
			interrupted = found.count > 0
		default:
			found.count++
			found.first = cmp.Or(found.first, row.Time)
			if !interrupted && found.count <= api.BackfillMissingMax && span < api.LedgerTotalsMax {
				found.last = row.Time
			}
		}
	}

	complete = ctx.Err() == nil && !v.expired
	s.incomplete = s.incomplete || !complete
	return found, complete
}

func (t missingTimes) flags() string {
	return fmt.Sprintf("--from %v --to %v --missing", t.first, t.last)
}

// addWithBackfill adds an entry whose remedy is a backfill with some flags.
func (m *missingSearch) addWithBackfill(a api.Attention, flags string) {
	t := &m.trigger
	a.Remedy = "belfry trigger backfill " + t.ID + " " + flags
	if !t.Active {
		a.Remedy = "belfry trigger resume " + t.ID + " && " + a.Remedy
	}

	m.survey.found = append(m.survey.found, a)
}
