package exec

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// recall hands back the attempts of a message that have not begun, and returns their reports.
func (w *workload) recall(m *wire.Recall, now time.Time) (reports []report, _ error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if err := w.leader.hear(m.Stream, m.Incarnation, m.Epoch, now); err != nil {
		return nil, err
	}

	for _, id := range m.Attempts {
		switch a := w.attempts.byID[id]; {
		case a == nil || a.state != wire.AttemptQueued:
		case a.reserved: // only its series knows whether it has begun
			a.recalled = true
		default:
			reports = append(reports, w.endQueued(a, wire.HandedBack, now))
		}
	}
	return reports, nil
}

// snoozeScope names the runs that wait with one that has snoozed.
type snoozeScope struct {
	owner   string // a limit, or a function without one
	group   string
	ofGroup bool
}

func scopeOf(r *wire.Run, snooze wire.Snooze) snoozeScope {
	scope := snoozeScope{owner: cmp.Or(r.Limit, r.Function)}
	if snooze == wire.SnoozeGroup {
		scope.group = r.Group
		scope.ofGroup = true
	}
	return scope
}

// snooze blocks the runs that wait with a running attempt, until its report is stored. By then the leader has recalled them,
// or has decided that they may start.
func (w *workload) snooze(a *attempt, snooze wire.Snooze) {
	if snooze != wire.SnoozeGroup && snooze != wire.SnoozeLimit {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if w.attempts.byID[a.id] == a {
		a.snoozes = new(scopeOf(a.run, snooze))
		w.attempts.snoozed[*a.snoozes]++
	}
}

// endSnooze ends the block of an attempt that is being forgotten.
func (s *attempts) endSnooze(a *attempt) {
	if a.snoozes == nil {
		return
	}

	s.snoozed[*a.snoozes]--
	if s.snoozed[*a.snoozes] == 0 {
		delete(s.snoozed, *a.snoozes)
	}
}

// blocked says that a queued attempt must not begin now.
func (s *attempts) blocked(a *attempt) bool {
	if a.recalled || len(s.snoozed) == 0 {
		return a.recalled
	}
	return s.snoozed[scopeOf(a.run, wire.SnoozeGroup)] > 0 || s.snoozed[scopeOf(a.run, wire.SnoozeLimit)] > 0
}
