package command

import (
	"cmp"
	"iter"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
)

// DueTimes visits the occurrences of a span, each with the time that the schedule's expression names for it.
func (c BackfillTrigger) DueTimes(t *projection.Trigger, span eventlog.Span) iter.Seq2[eventlog.Time, eventlog.Time] {
	p := planOf(t, c.Zones).backTo(span.From)

	return func(yield func(due, named eventlog.Time) bool) {
		for due := p.next(span.From - 1); due != 0 && due <= span.To; due = p.next(due) {
			named := due
			if p.days != nil {
				named = cmp.Or(p.days.movedFrom(due.Std()), due)
			}

			if !yield(due, named) {
				return
			}
		}
	}
}

// startNeeded starts the backfill in Needed. If no time needs a run, it does nothing.
func (c BackfillTrigger) startNeeded(s series) ([]eventlog.Event, error) {
	span := c.Needed.Span
	if span.Count == 0 {
		return nil, nil
	}

	first, last, count := planOf(s.t, c.Zones).backTo(span.From).between(span.From-1, span.To)
	if (eventlog.Span{From: first, To: last, Count: count}) != span || s.t.Backfill.Run != c.LastBackfillRun {
		return nil, api.Errorf(api.Conflict, "", "the schedule has just changed, or another backfill has run: try again; nothing was stored")
	}

	s.add(c.Needed)
	return s.events, nil
}

// backfillNeeded runs or skips an occurrence. It checks at each turn, since a user may rerun or settle a time during the backfill.
func (s *series) backfillNeeded(state *projection.State, fired *eventlog.TriggerFired, step eventlog.BackfillStep) {
	only := s.t.Backfill.OnlyNeeded
	named := cmp.Or(fired.MovedFrom, fired.ScheduledFor)
	row := withSameDay(state, state.DueWork(s.t.ID, named), only.Also(fired.ScheduledFor))

	runs := row.NeedsRun() && !MayBePruned(state.History().First, s.t, named)
	if runs {
		kept, doubts := samework.In(state).Continuation(row, only.Restart)
		runs = len(doubts) == 0 && (kept == nil || otherInputs(state, fired, kept) == "" && continueRun(state, fired, kept) == nil)
	}

	if !runs {
		s.add(&eventlog.BackfillSkipped{ScheduledFor: fired.ScheduledFor, Run: cmp.Or(row.Success(), row.Open()).ID, BackfillStep: step})
		return
	}
	s.fireBackfill(state, fired, step)
}

// MayBePruned says that a schedule may have run a due time itself, and that retention has pruned the evidence.
func MayBePruned(begins projection.Mark, t *projection.Trigger, named eventlog.Time) bool {
	return named >= t.CreatedDate && begins.MayHavePruned(t, named)
}
