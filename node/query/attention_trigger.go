package query

import (
	"context"
	"fmt"
	"time"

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
	said *projection.Resolutions // nil if its function is deleted
	// about has the references of all its entries. waiting adds why its occurrences wait, and has no Remedy if they do not.
	about, waiting api.Attention
	// stuck says why its backfill does not advance, and has no Remedy if it does.
	stuck api.Attention
}

// findTriggers lists the triggers that fall behind, keep skipping, or have left occurrences without a run.
func (s *survey) findTriggers(ctx context.Context) error {
	var ids []string
	err := s.reader.scheduler.Look(func(st *projection.State) {
		st.Triggers(func(t *projection.Trigger) bool {
			if s.isBehind(t) || t.Skips.Count > 0 || t.Expired.Count > 0 || t.Backfill.UnderWay() || t.Backfill.Started+t.Backfill.Skipped < t.Backfill.Count {
				ids = append(ids, t.ID)
			}
			return true
		})
	})
	if err != nil {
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
		if t.said != nil {
			s.checkExpired(t)
			s.checkBackfill(t)
		}
	}
	return err
}

func (s *survey) newSuspect(p *present, of *projection.Trigger) *suspect {
	t := &suspect{Trigger: of.Copy(), stuck: s.causeOfBackfill(p, of)}
	if target := findTarget(p.state, t.Target()); target != nil {
		t.said = projection.ResolutionsOf(target)
	}

	switch open := p.state.OpenRuns(t.ID); {
	case p.state.Cluster().Held():
		t.waiting = api.Attention{Reason: string(api.HeldRestored), Message: inRecoveryMode, Remedy: endRecoveryMode}
	case len(open) > 0:
		t.waiting, _ = s.waitingFor(p, p.state.Job(open[0]))
		t.waiting.Reason = string(eventlog.SkipOverlap)
	}

	for _, a := range []*api.Attention{&t.about, &t.waiting, &t.stuck} {
		a.Trigger = eventlog.Ref{ID: t.ID, Name: t.Name}
		a.Function, a.Automation = record.Target(p.state, t.Target())
	}
	return t
}

// causeOfBackfill returns the part of an entry that says why a backfill is stuck, or the zero value. A run that cannot
// begin has its own entry.
func (s *survey) causeOfBackfill(p *present, t *projection.Trigger) (a api.Attention) {
	b := &t.Backfill
	if !b.UnderWay() || !bool(t.Active) {
		return a
	}
	if c := p.state.Cluster(); c.Held() && c.Hold.Since <= s.overdue {
		return api.Attention{Reason: string(api.HeldRestored), Since: c.Hold.Since, Message: inRecoveryMode, Remedy: endRecoveryMode}
	}

	open := []string{b.Run}
	if !b.Open {
		open = p.state.OpenRuns(t.ID)
	}
	if len(open) == 0 || p.state.BackfillGoesOn(t) {
		return a
	}

	job := p.state.Job(open[0])
	if job == nil || job.FirstClaimed == 0 || !s.seemsHung(job.FirstClaimed, b.LongestMS) {
		return a
	}
	// A backfill has no due time. So its first run may take as long as its timeout allows.
	if b.LongestMS == 0 && s.now.Std().Sub(job.FirstClaimed.Std()) < time.Duration(job.Live.Run.Timeout) && job.Status == projection.Processing {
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
			a.Message = "it has too many unfinished runs; choose a longer interval, add executors, or cancel its queued runs with this command"
			a.Remedy = "belfry run cancel-many --trigger " + t.ID + " --status Queued --until " + s.now.String()
		}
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

func (s *survey) checkExpired(t *suspect) {
	a := t.about
	a.ID = idExpiredOccurrences + t.ID
	if t.Expired.Date < s.shownFrom(t.said, a.ID) {
		return
	}

	a.Kind = api.AttentionExpired
	a.Reason = "catch_up_window"
	a.Count = t.Expired.Count
	a.Since = t.Expired.From
	a.Message = fmt.Sprintf("%s of the schedule %q missed catch_up_window and never ran", plural(a.Count, "due time"), t.Name)
	a.Remedy = s.backfillRemedy(t, a.ID, t.FirstToBackfill().String(), t.Expired.To.String())
	s.found = append(s.found, a)
}

func (s *survey) checkBackfill(t *suspect) {
	b := &t.Backfill
	a := t.about
	a.Count = b.Count - b.Started - b.Skipped

	switch id := idEndedBackfill + t.ID; {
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
	case command.EndedByChange(b) && b.Finished >= s.shownFrom(t.said, id):
		from, to := command.RestOfBackfill(&t.Trigger, s.reader.scheduler.Zone)
		a.ID = id
		a.Kind = api.AttentionBackfillEnded
		a.Reason = string(eventlog.SkipChanged)
		a.Since = b.Finished
		a.Message = fmt.Sprintf("the backfill of %q ended after %d of %d due times", t.Name, b.Started, b.Count)
		a.Detail = b.Reason
		a.Remedy = s.backfillRemedy(t, id, from, to)
	default:
		return
	}

	s.found = append(s.found, a)
}

// backfillRemedy is the command that backfills a time. If no backfill would accept that time, it dismisses the entry.
func (s *survey) backfillRemedy(t *suspect, id, from, to string) string {
	c := command.BackfillTrigger{By: command.By{Now: s.now, Zones: s.reader.scheduler.Zone}, Request: api.TriggerBackfill{From: from, To: to}}
	if span, err := c.Occurrences(&t.Trigger); err != nil || span.Count == 0 {
		return "belfry run resolve " + id
	}

	remedy := fmt.Sprintf("belfry trigger backfill %s --from %s --to %s --if-missed", t.ID, from, to)
	if !t.Active {
		return "belfry trigger resume " + t.ID + " && " + remedy
	}
	return remedy
}
