package ledger

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"sort"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const (
	forever   = eventlog.Time(math.MaxInt64)
	oneSecond = eventlog.Time(time.Second / time.Millisecond)
	oneDay    = eventlog.Time(24 * time.Hour / time.Millisecond)
)

// phase is a time during which a trigger had one timetable, and was either active or paused.
type phase struct {
	after, until eventlog.Time     // after is exclusive
	timetable    command.Timetable // zero while the trigger is deleted
	zone         *time.Location    // nil while the trigger is deleted
	times        string            // the fields that name its times
	zoneName     string
	servedUntil  eventlog.Time // its times up to this one are on a day that has had its run
	calendarSeq  uint64        // of the calendar's last change
	pause        *pause        // nil while the trigger is active
	seq          uint64        // of the change that began it
	deleted      bool
}

type pause struct {
	by, reason string
	seq        uint64
	until      eventlog.Time // 0 without an end
}

// backfill is the start of one.
type backfill struct {
	by      string
	seq     uint64
	missing bool
	last    eventlog.Time // of its due times
	phase   phase         // in which it has started
}

// past is what the changes of a trigger say about its times.
type past struct {
	name, timeZone string // the latest
	// Invariant: each phase begins where the one before it ends, and the last lasts forever.
	phases    []phase
	pauses    map[uint64]*pause // by commit
	backfills []backfill        // the oldest first
	rewinds   []rewind
	targets   map[string]bool // the ids of all functions and automations that it has had
	retimed   bool            // the phases do not all name the same times
	lead      eventlog.Time   // how far the rows of a phase may lie beyond its end
}

func (p *past) zoneName() string { return cmp.Or(p.timeZone, "UTC") }

// backfillOf returns the backfill that has fired a run in a commit. It is zero if its start is pruned.
func (p *past) backfillOf(fired uint64) backfill {
	n := sort.Search(len(p.backfills), func(n int) bool { return p.backfills[n].seq > fired })
	if n == 0 {
		return backfill{}
	}
	return p.backfills[n-1]
}

// phasesFrom returns the phases that have not ended before a time.
func (p *past) phasesFrom(at eventlog.Time) []phase {
	return p.phases[sort.Search(len(p.phases), func(n int) bool { return p.phases[n].until >= at }):]
}

// isDue says that the phase of a time has an occurrence then.
func (p *past) isDue(at eventlog.Time) bool {
	next, _ := p.phasesFrom(at)[0].timetable.Next(at - 1)
	return next == at
}

// droppedMove returns the skip of a closed time whose moved run a later phase has dropped. No event records that. It
// returns nil if the time had no run of its own, or if another run takes its place, as after a change of the hour.
func (p *past) droppedMove(of *phase, at, movedTo eventlog.Time) (skip *projection.SkippedSpan) {
	if _, from := of.timetable.Next(movedTo - 1); from != at {
		return nil
	}

	for _, later := range p.phasesFrom(of.until + 1) {
		next, from := later.timetable.Next(later.after)
		if next != 0 && next <= later.until && cmp.Or(from, next) < movedTo+oneDay {
			return nil
		}

		if skip == nil && next != movedTo {
			skip = &projection.SkippedSpan{Reason: eventlog.SkipChanged, Seq: later.seq}
			if later.deleted {
				skip.Reason = eventlog.SkipDeleted
			}
		}
	}
	return skip
}

// begin adds a phase. It replaces those that began later: the end of a pause and a changed calendar reach back a
// little, and so does any change after the clock went back.
func (p *past) begin(next phase) {
	kept := sort.Search(len(p.phases), func(n int) bool { return p.phases[n].after >= next.after })
	if kept > 0 {
		p.phases[kept-1].until = next.after
	}

	next.until = forever
	p.phases = append(p.phases[:kept], next)
}

// pastBuilder folds the steps of a replay.
type pastBuilder struct {
	past     past
	replay   *replay
	pause    *pause
	calendar *projection.Calendar // the last one that was decoded; phases share it
	seq      uint64               // of the last step
	times    string               // the fields that name the times of the last phase
	err      error
}

func (l *Ledger) readPast(ctx context.Context) (*past, error) {
	b := &pastBuilder{past: past{pauses: map[uint64]*pause{}, targets: map[string]bool{}}, replay: l.newReplay()}
	err := b.replay.run(ctx, b.add)

	if l.current != nil && l.current.RescheduleAfter != 0 { // its event is yet to come
		b.beginPhase(l.current.RescheduleAfter)
	}

	b.past.measureLead()
	b.past.name = field[string](b.replay.trigger.fields, "name")
	b.past.timeZone = field[string](b.replay.trigger.fields, "time_zone")
	return &b.past, cmp.Or(err, b.err)
}

func (b *pastBuilder) add(s step) {
	b.seq = s.Seq

	switch {
	case s.of.entity == eventlog.EntityTrigger:
		b.addOwn(s)
	case s.of.entity == eventlog.EntityCalendar && b.pause != nil: // an active trigger has an event for that
		b.beginPhase(max(s.Time, b.lastPhase().after))
	}
}

func (b *pastBuilder) lastPhase() phase { return b.past.phases[len(b.past.phases)-1] }

func (b *pastBuilder) addOwn(s step) {
	switch s.Verb {
	case verbCreated, verbRestated:
		b.pause = nil
		if !field[bool](s.Fields, "active") {
			b.pause = &pause{by: s.By, seq: s.Seq, reason: field[string](s.Fields, "pause_reason"), until: field[eventlog.Time](s.Fields, "paused_until")}
		}
		b.beginPhase(cmp.Or(s.After, b.replay.ledger.begins.Time))
	case verbPaused:
		b.pause = &pause{by: s.By, seq: s.Seq, reason: field[string](s.Fields, "reason"), until: field[eventlog.Time](s.Fields, "until")}
		b.past.pauses[s.Seq] = b.pause
		b.beginPhase(s.After)
	case verbResumed:
		b.pause = nil
		b.beginPhase(s.After)
	case verbRescheduled:
		if s.After != 0 { // else the rules of the zone have changed, and all phases follow this node's database anyway
			b.beginPhase(s.After)
		}
	case verbUpdated:
		if s.Fields["decided_up_to"] != nil {
			b.past.rewinds = append(b.past.rewinds, b.replay.ledger.newRewind(s.After, s.Seq))
		}
		b.beginPhase(s.After)
	case verbDeleted:
		b.past.begin(phase{after: s.After, seq: s.Seq, deleted: true})
	case verbBackfillStarted:
		b.past.backfills = append(b.past.backfills, backfill{
			by: s.By, seq: s.Seq, missing: field[bool](s.Fields, "missing"), last: field[eventlog.Time](s.Fields, "to"), phase: b.lastPhase(),
		})
	}
}

// beginPhase begins one with the fields that the trigger and its calendar have now.
func (b *pastBuilder) beginPhase(after eventlog.Time) {
	trigger := b.replay.trigger.fields
	spec := eventlog.TriggerSpec{
		CronSchedule: field[string](trigger, "cron_schedule"),
		TimeZone:     field[string](trigger, "time_zone"),
		OnClosed:     field[eventlog.OnClosed](trigger, "on_closed"),
		Anchor:       field[eventlog.Time](trigger, "anchor"),
		StartsAt:     field[eventlog.Time](trigger, "starts_at"),
		EndsAt:       field[eventlog.Time](trigger, "ends_at"),
	}

	b.past.targets[field[eventlog.Ref](trigger, "function").ID+field[eventlog.Ref](trigger, "automation").ID] = true

	calendar := b.usedCalendar()
	timetable, err := command.NewTimetable(&spec, calendar, b.replay.ledger.zones)
	b.err = cmp.Or(b.err, err)

	times := fmt.Sprint(spec.CronSchedule, spec.TimeZone, spec.Anchor)
	b.past.retimed = b.past.retimed || b.times != "" && b.times != times
	b.times = times

	zone, _ := b.replay.ledger.zones.Find("", spec.TimeZone) // the timetable has reported that
	next := phase{after: after, timetable: timetable, times: times, zone: zone, zoneName: cmp.Or(spec.TimeZone, "UTC"), pause: b.pause, seq: b.seq}
	next.servedUntil = field[eventlog.Time](trigger, "served_until")
	if calendar != nil {
		next.calendarSeq = calendar.Seq
	}
	b.past.begin(next)
}

func (b *pastBuilder) usedCalendar() *projection.Calendar {
	used := b.replay.known[field[eventlog.Ref](b.replay.trigger.fields, "calendar").ID]
	if used == nil {
		return nil
	}

	if b.calendar == nil || b.calendar.ID != used.id || b.calendar.Revision != used.changes {
		b.calendar = &projection.Calendar{
			Meta: eventlog.Meta{ID: used.id, Seq: used.seq, Revision: used.changes},
			Spec: eventlog.CalendarSpec{Closed: field[[]string](used.fields, "closed"), Dates: field[[]string](used.fields, "dates")},
		}
	}
	return b.calendar
}
