package projection

import (
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// RateSlack is how early a start under a rate may come. Starts are spaced that much wider in each period. Without it, each
// late timer would cost a start, and a rate of 1,000 a second would reach half.
const RateSlack = 20 * time.Millisecond

// ClockJump is by how many milliseconds a stored time must be ahead to count as that of a wrong clock. Such a time holds
// nothing: else one claim by a clock that was a year ahead would stop a limit for that year.
const ClockJump eventlog.Time = 60_000

// Bound is what a limit allows, in all or in each group. A zero field bounds nothing.
type Bound struct {
	Concurrency int `json:"concurrency" cbor:"1,keyasint,omitempty"`
	// Step is the time between two starts, and Slack how early one may come. Both are in microseconds.
	Step  int64 `json:"step" cbor:"2,keyasint,omitempty"`
	Slack int64 `json:"slack" cbor:"3,keyasint,omitempty"`
}

// boundOf spaces starts so that no period has more than those of the rate and the burst.
func boundOf(concurrency *int, rate eventlog.Rate, burst int) (b Bound) {
	const slackMax = 1 << 60 // far from an overflow
	if concurrency != nil {
		b.Concurrency = *concurrency
	}
	if starts, period, err := rate.Parse(); err == nil && starts > 0 && period > 0 {
		b.Step = ((time.Duration(period) + RateSlack).Microseconds() + int64(starts) - 1) / int64(starts)
		b.Slack = RateSlack.Microseconds() + min(int64(burst), slackMax/b.Step)*b.Step
	}
	return b
}

// gateRow is what claims and snoozes have stored for a limit, a group, or a function without a limit.
type gateRow struct {
	Claimed      eventlog.Time `json:"claimed" cbor:"1,keyasint,omitempty"` // the last claim under a rate
	Next         int64         `json:"next" cbor:"2,keyasint,omitempty"`    // see eventlog.Limited
	Step         int64         `json:"step" cbor:"5,keyasint,omitempty"`    // of the Bound at that claim
	Snoozed      eventlog.Time `json:"snoozed" cbor:"3,keyasint,omitempty"`
	SnoozedUntil eventlog.Time `json:"snoozed_until" cbor:"4,keyasint,omitempty"`
	// SnoozedRevision is the HoldsRevision of the last snooze.
	SnoozedRevision uint64 `json:"snoozed_revision" cbor:"50,keyasint,omitempty"`
	// SnoozedBy is the TaskHash of the last snooze.
	SnoozedBy string `json:"snoozed_by,omitzero" cbor:"94,keyasint,omitempty"`
}

func gateKey(owner string, group *string) string {
	if group == nil {
		return owner
	}
	return owner + "/" + *group
}

// keepGates notes the times that an event of a job stores.
func (s *State) keepGates(e *eventlog.Event) {
	claim := func(limit string, group *string, next int64) {
		key := gateKey(limit, group)
		row := s.gates.get(key)
		row.Claimed, row.Next, row.Step = e.Time, next, s.Limit(limit).boundOf(group).Step
		s.gates.put(key, row)
	}
	switch d := e.Data.(type) {
	case *eventlog.Claimed:
		if d.NextStart != 0 {
			claim(d.Limit, nil, d.NextStart)
		}
		if d.GroupNextStart != 0 {
			claim(d.Limit, &d.Group, d.GroupNextStart)
		}
	case *eventlog.Snoozed:
		if d.Holds != "" {
			s.snooze(d, e.Time)
		}
	}
}

// Gate says when the next run of a limit, a group, or a function without a limit may start. It knows no running attempts.
type Gate struct {
	Bound
	// Paused and Snoozed are when these holds end; 0 without one.
	Paused, Snoozed eventlog.Time
	// SnoozedBy is the hash of the task whose snooze blocks its function, or "".
	SnoozedBy string
	next      int64
}

// Gate reads the gate of a function, of a limit, or with a group that of this group.
func (s *State) Gate(owner string, group *string, now eventlog.Time) (g Gate) {
	row := s.gates.peek(gateKey(owner, group))
	l := s.Limit(owner)
	g.Snoozed = row.snoozedUntil(l, group, now)
	if g.Snoozed != 0 {
		g.SnoozedBy = row.SnoozedBy
	}
	if l == nil {
		return g
	}
	g.Bound = l.boundOf(group)
	if until := l.PauseOf(group).Until; until > now {
		g.Paused = until
	}
	if g.Step > 0 && row.Claimed != 0 && row.Claimed <= now+ClockJump {
		g.next = row.nextUnder(g.Bound)
	}
	return g
}

// holdsGate says that a row may still delay a start.
func (s *State) holdsGate(key string, _ gateRow, now eventlog.Time) bool {
	var group *string
	owner, name, grouped := strings.Cut(key, "/")
	if grouped {
		group = &name
	}
	g := s.Gate(owner, group, now)
	return g.Snoozed != 0 || g.next > micros(now)
}

// nextUnder is Next under a bound that may have changed since the claim. A new rate acts at once, and the part of the burst
// that was used stays used: else each lower rate would start another burst.
func (r gateRow) nextUnder(b Bound) int64 {
	ahead := r.Next - micros(r.Claimed)
	if r.Step != 0 && r.Step != b.Step {
		ahead = int64(min(float64(ahead)/float64(r.Step)*float64(b.Step), float64(b.Step+b.Slack)))
	}
	if refunded := r.Next-micros(r.Claimed) < r.Step; !refunded {
		ahead = max(ahead, b.Step)
	}
	return micros(r.Claimed) + min(ahead, b.Step+b.Slack)
}

// RateOpens is from when the rate allows a start.
func (g Gate) RateOpens() eventlog.Time { return eventlog.Time((max(g.next-g.Slack, 0) + 999) / 1000) }

// Opens is from when no rate, pause or snooze is in the way.
func (g Gate) Opens() eventlog.Time { return max(g.Paused, g.Snoozed, g.RateOpens()) }

// Holds says that the rate is in the way, or has just been: a backlog under a high rate finds the gate open half of the time.
func (g Gate) Holds(now eventlog.Time) bool {
	return g.next != 0 && g.RateOpens()+eventlog.Time(RateSlack.Milliseconds()) > now
}

// NextStart is what a claim at this time stores: see eventlog.Limited. It is 0 without a rate.
func (g Gate) NextStart(now eventlog.Time) int64 {
	switch slack := RateSlack.Microseconds(); {
	case g.Step == 0:
		return 0
	case g.next < micros(now) && g.Step > slack:
		// After a quiet time, the next starts must not come early. The first period would have no margin for a slow call, and
		// an API with the same rate would refuse one. Only a high rate needs the slack here, to make up for a late claim.
		return micros(now) + slack + g.Step
	default:
		return max(g.next, micros(now)) + g.Step
	}
}

func micros(t eventlog.Time) int64 { return int64(t) * 1000 }
