package replica

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

// comparison has the states of all members' copies at one moment.
type comparison struct {
	own     string                     // this member
	members []string                   // all, sorted
	copies  map[string]membership.Copy // of the members that answered, by name
	entry   uint64                     // the last entry of the stream's log that any member has or had
	quorum  int                        // the majority of the members that hold the stream
}

func (r *Replica) compare(ctx context.Context, from *membership.Cluster) comparison {
	return newComparison(r.cfg.Name, from.State(), from.Copies(ctx))
}

func newComparison(own string, state membership.State, copies map[string]membership.Copy) comparison {
	c := comparison{own: own, members: slices.Sorted(maps.Keys(state.Members)), copies: copies}
	holders := 0
	for _, name := range c.members {
		had, copied := state.Progress[name], c.copies[name]
		c.entry = max(c.entry, had.Entry, copied.Entry)
		if had.Log != "" || copied.Last > 0 {
			holders++
		}
	}
	// Five members have only three copies until their leader has added the others.
	c.quorum = min(max(holders, CopiesMin), Copies(len(c.members)))/2 + 1
	return c
}

// mayDiscard says whether this member may discard its copy. This copy may have helped to commit
// events, so enough other members must have all events up to last. They are enough if each majority
// of the replicas contains one of them.
func (c comparison) mayDiscard(last uint64) bool {
	current, complete := 0, 0
	for name, copied := range c.copies {
		if name == c.own || !copied.Current {
			continue
		}
		current++
		if copied.Last >= last {
			complete++
		}
	}
	return current > len(c.members)/2 && complete >= c.quorum
}

// last returns the last sequence that any other member has, or 1.
func (c comparison) last() (last uint64) {
	for name, copied := range c.copies {
		if name != c.own {
			last = max(last, copied.Last)
		}
	}
	return max(last, 1)
}

// sorted returns the members that did not answer, those whose copy cannot be used, and those with a
// good copy.
func (c comparison) sorted() (silent, bad, good []string) {
	for _, name := range c.members {
		switch copied, answered := c.copies[name]; {
		case !answered:
			silent = append(silent, name)
		case copied.Fault != "":
			bad = append(bad, name)
		default:
			good = append(good, name)
		}
	}
	return silent, bad, good
}

// mostAreBad says that so many copies cannot be used that waiting does not help.
func (c comparison) mostAreBad() bool {
	_, bad, _ := c.sorted()
	return len(bad) >= c.quorum || len(c.members)-len(bad) <= len(c.members)/2
}

// newest returns the member with the most complete copy.
func (c comparison) newest(names []string) (best string) {
	for _, name := range names {
		a, b := c.copies[name], c.copies[best]
		if best == "" || a.Entry > b.Entry || a.Entry == b.Entry && a.Last > b.Last {
			best = name
		}
	}
	return best
}

// advice returns what the member waits for or, if waiting does not help, what the operator must do.
func (c comparison) advice() string {
	silent, bad, good := c.sorted()
	if !c.mostAreBad() {
		if len(silent) == 0 {
			return fmt.Sprintf("wait until %s are ready: this node gets a new copy from them", list(good))
		}
		return fmt.Sprintf("start %s: this node gets a new copy when most nodes have all events", list(silent))
	}
	if best := c.newest(good); best != "" && c.copies[best].Entry >= c.entry {
		return fmt.Sprintf("the copies of %s cannot be used; %s has the most complete one, up to sequence %d: %s", list(bad), best, c.copies[best].Last, membership.RescueFrom(best))
	}
	if len(silent) > 0 {
		return fmt.Sprintf("start %s: the copies of %s cannot be used", list(silent), list(bad))
	}
	if best := c.newest(good); c.copies[best].Last > 0 {
		return fmt.Sprintf("no node can read all events; %s has those up to sequence %d: put back the files that were changed, or give up the later events: %s", best, c.copies[best].Last, membership.RescueFrom(best))
	}
	return `no node can read all events: put back the files that were changed, or stop all nodes; found a new cluster on empty directories with "belfry node --restore FILE", with your last backup`
}

func list(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}
