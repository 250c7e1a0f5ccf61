package login

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// endDelay is how long after a revocation its watches end. So a caller who deletes their own token still gets the answer.
const endDelay = 250 * time.Millisecond

// watch is a connection or a request that depends on a token.
type watch struct {
	caller Caller
	verbs  []string    // the rights on which it depends besides
	end    *time.Timer // set to the expiry of the token
}

// holds says whether the caller still has the token, and the same rights as at the beginning.
func (w *watch) holds(st *projection.State) bool {
	now := st.UserByRef(w.caller.User.ID, true)
	_, valid := now.Token(w.caller.Token.Hash, eventlog.TimeOf(time.Now()))
	changed := func(verb string) bool { return access.May(now, verb) != access.May(w.caller.User, verb) }
	return valid && !slices.ContainsFunc(w.verbs, changed)
}

type watches struct {
	mu   sync.Mutex
	open map[*watch]struct{}
}

// never is the delay of a timer that only a revocation sets off.
const never = 100 * 365 * 24 * time.Hour

// Watch calls end soon after the caller's token expires or is deleted, or the caller gains or loses the right to a verb. verb
// may be "". end may be called more than once. Call stop when the connection or the request is over.
func (g *Gate) Watch(c Caller, verb string, end func()) (stop func()) {
	return g.watch(c, end, verb)
}

func (g *Gate) watch(c Caller, end func(), verbs ...string) (stop func()) {
	left := never
	if c.Token.Expires != 0 {
		left = min(left, time.Until(c.Token.Expires.Std()))
	}
	w := &watch{caller: c, verbs: verbs, end: time.AfterFunc(left, end)}
	g.watches.add(w)
	g.check(w) // the revocation may have come between Admit and now
	return func() {
		g.watches.remove(w)
		w.end.Stop()
	}
}

// UsersChanged has the watches checked. It does not block.
func (g *Gate) UsersChanged() {
	select {
	case g.changed <- struct{}{}:
	default: // a check is due already
	}
}

func (g *Gate) checkWatches(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.changed:
			g.check(g.watches.all()...)
		}
	}
}

// check ends the watches that no longer hold.
func (g *Gate) check(some ...*watch) {
	_ = g.Look(func(st *projection.State) { // after a defect the node stops
		for _, w := range some {
			if !w.holds(st) && g.watches.remove(w) {
				w.end.Reset(endDelay)
			}
		}
	})
}

func (all *watches) add(w *watch) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.open == nil {
		all.open = map[*watch]struct{}{}
	}
	all.open[w] = struct{}{}
}

func (all *watches) remove(w *watch) (found bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	_, found = all.open[w]
	delete(all.open, w)
	return found
}

func (all *watches) all() []*watch {
	all.mu.Lock()
	defer all.mu.Unlock()
	return slices.Collect(maps.Keys(all.open))
}
