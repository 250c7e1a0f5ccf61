package replica

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

const (
	// readingChecks is for how many checks a member waits for others that still read their copies:
	// 10 s. A member that takes longer compares its copy itself.
	readingChecks = 40
	// olderChecks is how many checks in a row must find older copies before a member acts on that. A
	// copy that is just being filled is older for a moment.
	olderChecks = 8
	// eventChecks is for how many checks a member waits for others to return the id of an event.
	// Members of an earlier release never return one.
	eventChecks = 8
)

// history is a comparison that also says whether the others have the same events as this member.
type history struct {
	comparison
	asked, same int      // how many members were asked for an event, and how many have the same one
	differ      []string // the members that have another one
}

// compareHistory returns "" when this member's server may start with its copy, which ends at last. If the others
// have gone on without some of its events, it returns that as the fault of this copy: the servers would delete those
// events. That happens when an operator restores most members from older copies.
func (r *Replica) compareHistory(ctx context.Context, members *membership.Cluster, last uint64) (fault string, err error) {
	advice := ""
	checks, found := 0, 0
	err = clock.Until(ctx, checkPause, func() (bool, error) {
		h := r.askHistory(ctx, members, last)
		newest, older := h.older()
		checks++
		if found++; newest == "" {
			found = 0
		}
		now := advice
		switch sure := found >= olderChecks; {
		case len(h.differ) >= h.quorum:
			fault = wentOn(h.differ)
		case sure && newest == h.own && h.haveGoneOn(older):
			fault = wentOn(older)
		case sure:
			now = h.olderAdvice(newest, older)
		case newest != "", checks <= readingChecks && anyReading(h.copies):
		case members.Progress().Log == "" && members.Overwritten():
			// Its server may have no events to compare, but what it knows of the other servers is newer, too.
			fault = "the other nodes continue without what this node has agreed to"
		case h.same+1 >= h.quorum, len(h.differ) == 0 && (h.same == h.asked || checks > eventChecks):
			return true, nil
		case len(h.differ) > 0:
			now = fmt.Sprintf("start the other nodes: the copies of %s and %s differ, and the majority decides which is right", h.own, list(h.differ))
		}
		if now != advice {
			advice = now
			r.cfg.Logger.Error("the copies of the event stream disagree: this node waits, and changes nothing", "do", advice)
			r.cfg.Waiting(advice)
		}
		return fault != "", nil
	})
	r.cfg.Waiting("")
	return fault, err
}

// askHistory asks each member for the event at which the shorter of its copy and this one ends.
func (r *Replica) askHistory(ctx context.Context, members *membership.Cluster, last uint64) history {
	h := history{comparison: r.compare(ctx, members)}
	at := make(map[string]uint64)
	for name, c := range h.copies {
		if c.Fault == "" && name != h.own && min(c.Last, last) > 0 {
			at[name] = min(c.Last, last)
		}
	}
	h.asked, h.same, h.differ = compareIDs(at, members.Events(ctx, at), r.Event)
	return h
}

func wentOn(names []string) string {
	return list(names) + " continue from older copies and are missing events that this node has"
}

// haveGoneOn says whether the members with older copies have stored something new, or can do so at any moment.
func (h history) haveGoneOn(older []string) bool {
	running := 0
	for _, name := range older {
		if h.copies[name].Running {
			running++
		}
	}
	return running >= h.quorum || len(h.differ) > 0
}

// olderAdvice says what to do about older copies. The member with the newest copy advises the rescue, because it knows
// best that it has all events of the others. If its server runs already, it compares no more, so the others advise.
func (h history) olderAdvice(newest string, older []string) string {
	do := "wait, and do what " + newest + " says"
	if h.same == h.asked && (newest == h.own || h.copies[newest].Running) {
		do = membership.RescueFrom(newest)
	}
	return fmt.Sprintf("the copies of %s are older than that of %s, which has all events up to sequence %d: %s", list(older), newest, h.copies[newest].Last, do)
}

func anyReading(copies map[string]membership.Copy) bool {
	for _, c := range copies {
		if c.Reading {
			return true
		}
	}
	return false
}

// older returns the member with the newest copy, and the members whose copies lack events that
// are committed there. It returns "" unless those members could elect a leader among them. That is
// possible only if files were restored from an older backup, because a majority has each committed
// event.
func (h history) older() (newest string, older []string) {
	copies, names := h.copies, slices.Sorted(maps.Keys(h.copies))
	for _, name := range names {
		if c := copies[name]; c.Fault == "" && c.Agreed > copies[newest].Agreed {
			newest = name
		}
	}
	best, complete := copies[newest], 0
	for _, name := range names {
		switch c := copies[name]; {
		case c.Fault != "" || c.Log != best.Log:
		case c.Held == 0, // an earlier release
			c.Held >= best.Agreed,
			c.Current && best.Current: // they differ only because they did not answer at the same moment
			complete++
		default:
			older = append(older, name)
		}
	}
	if complete >= h.quorum || len(older) < h.quorum {
		return "", nil
	}
	return newest, older
}

// compareIDs returns how many members have the same event as this one, and which members have another
// one. at has the sequence to compare for each member, and events the id of its event there. A member does not count as
// asked if one copy ends before the other begins: then only their Raft logs tell which is older.
func compareIDs(at map[string]uint64, events map[string]string, own func(seq uint64) string) (asked, same int, others []string) {
	asked = len(at)
	for _, name := range slices.Sorted(maps.Keys(events)) {
		switch id := own(at[name]); {
		case id == purged || events[name] == purged:
			asked--
		case id == "":
		case id == events[name]:
			same++
		default:
			others = append(others, name)
		}
	}
	return asked, same, others
}
