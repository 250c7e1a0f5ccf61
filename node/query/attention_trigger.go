package query

import (
	"cmp"
	"context"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// skipsMin is from how many skips in a row, or runs that each caused a skip, a trigger "keeps skipping".
const skipsMin = 3

// suspect is a copy of a trigger that may need attention. Counting its occurrences is slow, and so happens without the lock.
type suspect struct {
	projection.Trigger
	// about has the references of all its entries. waiting adds why its occurrences wait, and has no Remedy if they do not.
	about, waiting api.Attention
	// stuck says why its backfill does not advance, and has no Remedy if it does.
	stuck api.Attention
	// openSince is when the run was created for which its occurrences wait.
	openSince eventlog.Time
}

// findTriggers lists the triggers that fall behind or keep skipping.
func (s *survey) findTriggers(ctx context.Context) error {
	var ids []string
	err := s.reader.scheduler.Look(func(st *projection.State) {
		st.Triggers(func(t *projection.Trigger) bool {
			if s.isBehind(t) || t.Skips.Count > 0 || t.Backfill.UnderWay() {
				ids = append(ids, t.ID)
			}
			return true
		})
	})
	if err != nil {
		return err
	}
	if err := s.readDurationsOfOpenRuns(ctx, ids); err != nil {
		return err
	}

	var suspects []*suspect
	err = inPortions(ctx, s, ids, func(p *present, id string) {
		if t := p.state.Trigger(id); t != nil {
			suspects = append(suspects, s.newSuspect(p, t))
		}
	})
	s.rows += len(suspects)

	share, cancel := timeShare(ctx)
	defer cancel()

	for _, t := range suspects {
		if share.Err() != nil {
			s.incomplete = true
			break
		}

		s.checkSchedule(t)
		s.checkBackfill(t)
	}
	return err
}

// readDurationsOfOpenRuns is readDurations for the oldest open run of each trigger.
func (s *survey) readDurationsOfOpenRuns(ctx context.Context, triggers []string) error {
	var targets []string
	err := inPortions(ctx, s, triggers, func(p *present, id string) {
		if open := p.state.OpenRuns(id); len(open) > 0 {
			targets = append(targets, p.state.OpenJobOf(open[0]).Target)
		}
	})
	if err != nil {
		return err
	}
	return s.readDurations(ctx, targets)
}

func (s *survey) newSuspect(p *present, of *projection.Trigger) *suspect {
	t := &suspect{Trigger: of.Copy(), stuck: s.causeOfBackfill(p, of)}

	drain := causeOfDeferral(p, of)

	switch open := p.state.OpenRuns(t.ID); {
	case p.state.Cluster().Held():
		t.waiting = api.Attention{Reason: string(api.HeldRestored), Message: inRecoveryMode, Remedy: s.recoveryRemedy(p)}
	case drain.Remedy != "":
		t.waiting = drain
	case len(open) > 0:
		job := p.state.OpenJobOf(open[0])
		t.openSince = job.Created
		t.waiting, _ = s.waitingFor(p, job)
		t.waiting.Reason = string(eventlog.SkipOverlap)
	}

	for _, a := range []*api.Attention{&t.about, &t.waiting, &t.stuck} {
		a.Trigger = eventlog.Ref{ID: t.ID, Name: t.Name}
		a.Function, a.Automation = record.Target(p.state, t.Target())
	}
	return t
}

// causeOfDeferral returns the part of an entry that says why occurrences wait during a drain, or the zero value.
func causeOfDeferral(p *present, t *projection.Trigger) (a api.Attention) {
	drains := p.state.Cluster().Drains
	f := p.state.FunctionByRef(t.Target(), true)
	if len(drains) == 0 || f == nil && !drains.All() {
		return a
	}

	var pool string
	live := p.live
	if f != nil {
		live = live.For(f)
		pool = cmp.Or(t.Pool, f.Pool)
	}

	switch name, drained := live.Drain(pool); {
	case drained:
		a.Reason = string(api.HeldDrained)
		explainDrain(name, pool, &a)
	case !live.Serves(pool):
		a.Reason = string(api.HeldNoExecutor)
		explainNoExecutor(p, f, pool, &a)
	}
	return a
}

// causeOfBackfill returns the part of an entry that says why a backfill is stuck, or the zero value. A run that cannot
// begin has its own entry.
func (s *survey) causeOfBackfill(p *present, t *projection.Trigger) (a api.Attention) {
	b := &t.Backfill
	if !b.UnderWay() || !bool(t.Active) {
		return a
	}
	if c := p.state.Cluster(); c.Held() && c.Hold.Since <= s.overdue {
		return api.Attention{Reason: string(api.HeldRestored), Since: c.Hold.Since, Message: inRecoveryMode, Remedy: s.recoveryRemedy(p)}
	}

	open := []string{b.Run}
	if !b.Open {
		open = p.state.OpenRuns(t.ID)
	}
	if len(open) == 0 || p.state.BackfillGoesOn(t) {
		return a
	}

	job := p.state.OpenJobOf(open[0])
	if job != nil && job.HandsOn {
		job = p.state.Run(p.state.Work(job).Open().ID)
	}
	if job == nil || job.FirstClaimed == 0 {
		return a
	}

	// A backfill has no due time. So its first run may take as long as its timeout allows.
	firstWaitsLong := b.LongestMS == 0 && job.Status != projection.Processing && s.outlastsPatience(job)
	if !firstWaitsLong && !s.exceeds(job.FirstClaimed, b.LongestMS) {
		return a
	}

	a, _ = s.waitingFor(p, job)
	a.Reason = string(eventlog.SkipOverlap)
	a.Since = job.FirstClaimed
	return a
}

func (s *survey) isBehind(t *projection.Trigger) bool {
	return t.NextRun != 0 && t.NextRun <= s.overdue
}

// checkSchedule adds at most one entry about the present.
func (s *survey) checkSchedule(t *suspect) {
	a := t.waiting
	skips := t.Skips

	switch {
	case t.NextRun == 0:
		return
	case a.Remedy != "" && s.isBehind(&t.Trigger):
		a.Kind = api.AttentionBehind
		a.Count = command.CountDue(&t.Trigger, s.reader.scheduler.Zone, s.now)
		a.Since = t.NextRun
		a.Message = fmt.Sprintf("the schedule %q is %s behind: %s", t.Name, plural(a.Count, "due time"), a.Message)
		s.found = append(s.found, a)
		return
	case skips.Runs >= skipsMin && skips.InARow <= 2*(skips.Count-skips.InARow)/skips.Runs: // else the open run is unusually slow
		a = t.about
		a.Message = "its runs take longer than its interval; choose a longer interval, or let them overlap"
		a.Remedy = "belfry trigger update " + t.ID + " --overlap allow"
		if t.Overlap == eventlog.OverlapAllow {
			a.Message = "it has too many unfinished runs; choose a longer interval, or add executors"
			a.Remedy = "belfry run list --trigger " + t.ID + " --status Queued"
		}
	case t.openSince > max(t.DecidedUpTo, t.Expired.Date): // this run, such as a backfill's, has not caused the skips
		return
	case a.BlockedBy != "" && (skips.InARow >= skipsMin || skips.InARow > 0 && skips.Since <= s.overdue):
	default:
		return
	}

	a.Kind = api.AttentionSkipping
	a.Reason = string(skips.Reason)
	a.Count = skips.Count
	a.Since = skips.Since
	a.Message = fmt.Sprintf("the schedule %q has skipped %s: %s", t.Name, plural(a.Count, "due time"), a.Message)
	s.found = append(s.found, a)
}

func (s *survey) checkBackfill(t *suspect) {
	b := &t.Backfill
	a := t.about
	a.Count = b.Count - b.Started - b.Skipped

	switch {
	case t.stuck.Remedy != "":
		a = t.stuck
		a.Kind = api.AttentionBehind
		a.Count = b.Count - b.Ended - b.Skipped
		a.Message = fmt.Sprintf("the backfill of %q has %s left: %s", t.Name, plural(a.Count, "due time"), a.Message)
	case a.Count <= 0:
		return
	case b.UnderWay() && !bool(t.Active) && t.ModifiedDate <= s.overdue:
		a.Kind = api.AttentionBehind
		a.Reason = string(api.HeldPaused)
		a.Since = t.ModifiedDate
		a.Until = t.PausedUntil
		a.Detail = detail(t.PauseReason)
		a.Message = fmt.Sprintf("the backfill of %q has %s left: the schedule is paused", t.Name, plural(a.Count, "due time"))
		a.Remedy = "belfry trigger resume " + t.ID
	default:
		return
	}

	s.found = append(s.found, a)
}
