package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// FollowZoneRules states a trigger's next run again, if this node's time zone database puts it at another time.
type FollowZoneRules struct {
	By
	ID string
}

// Target implements Command.
func (c FollowZoneRules) Target() (eventlog.Entity, string) { return eventlog.EntityTrigger, c.ID }

func (c FollowZoneRules) decide(state *projection.State) ([]eventlog.Event, error) {
	t := state.Trigger(c.ID)
	if t == nil || t.NextRun == 0 || t.RescheduleAfter != 0 {
		return nil, nil
	}

	p := planOf(t, c.Zones)
	next := p.next(p.doneUpTo(t))

	// Either would lose the run, so it keeps its stored time. catch_up may skip a time in the past.
	hasPassed := next <= c.Now
	skipsIt := next > p.settled(t.NextRun)
	if next == t.NextRun || hasPassed || skipsIt {
		return nil, nil
	}

	s := newSeries(c.By, t)
	s.add(&eventlog.TriggerRescheduled{NextRun: next})
	return s.events, nil
}

// doneUpTo is the moment after which a trigger's occurrences count. The last one that was decided may come later in this
// database, and must not run again.
func (p plan) doneUpTo(t *projection.Trigger) eventlog.Time {
	if t.DecidedUpTo == t.ModifiedDate { // the time of a creation, a resume or a new expression
		return t.DecidedUpTo
	}
	return max(p.settled(t.DecidedUpTo), t.ModifiedDate)
}
