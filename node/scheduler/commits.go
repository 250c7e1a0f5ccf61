package scheduler

import (
	"time"
)

// commits are on their way into the log: one gathers events, others wait, and one is
// being stored.
type commits struct {
	// open are the commits that are not yet stored, oldest first. The slice is
	// replaced, never changed, so that OpenCommits can keep it.
	open    []*commit
	filling *commit // takes new events; nil if the next event begins a commit
	sending *commit // with the committer; nil if it is idle

	folded uint64 // every message up to here is in the state and stored

	draining  bool      // the loop ends, so it takes nothing new, and commits gather no more
	yields    bool      // this node decides only until the next leader is elected: see Scheduler.Lead
	answered  int       // requests in the last stored commit
	waitUntil time.Time // how long the next one may wait for as many
}

func (c *commits) openBytes() (n int) {
	for _, open := range c.open {
		n += open.size
	}
	return n
}

// begin starts a commit. It is open once it has an event: see add.
func (c *commits) begin(id string) *commit {
	c.filling = newCommit(id)
	return c.filling
}

// add makes a commit the newest open one.
func (c *commits) add(newest *commit) {
	newest.seq = c.folded + uint64(len(c.open)) + 1
	c.open = append(c.open[:len(c.open):len(c.open)], newest)
}

// last is the newest open commit, nil if everything is stored. An answer that depends on the
// present state is sent when it is stored.
func (c *commits) last() *commit {
	if len(c.open) == 0 {
		return nil
	}
	return c.open[len(c.open)-1]
}

// nextPlace is the place in open of the commit that takes the next event.
func (c *commits) nextPlace() int {
	if last := c.last(); last != nil && last == c.filling {
		return len(c.open) - 1
	}
	return len(c.open)
}

// next takes the oldest open commit for the committer; nil if there is none to send
// now.
func (c *commits) next(now time.Time) *commit {
	if c.sending != nil || len(c.open) == 0 || now.Before(c.gathersUntil()) {
		return nil
	}
	c.sending = c.open[0]
	c.sending.sealed = now
	if c.sending == c.filling {
		c.filling = nil
	}
	return c.sending
}

// stored removes the commit that was sent from the open ones: the log has it as the next message. Took is how long that took.
func (c *commits) stored(took time.Duration) {
	stored := c.sending
	stored.stored = true
	c.sending, c.open = nil, c.open[1:]
	c.answered, c.waitUntil = stored.requests, time.Now().Add(min(took, gatherMax))
	if c.yields {
		c.waitUntil = time.Now().Add(yieldFor)
	}
}

// drop ends all open commits, as they will never be stored. Folded is the last message in the state without them.
func (c *commits) drop(folded uint64) {
	for _, open := range c.open {
		close(open.done)
		for _, a := range open.ended {
			close(a.over) // that end was never stored
		}
	}
	c.open, c.filling, c.folded = nil, nil, folded
}

// gathersUntil is how long the oldest open commit waits for more events; zero if it is sent at once. A commit with a
// claim never waits.
//
// Callers that got an answer from the last commit tend to send their next request at once. If the next commit were sent
// with the first of these requests, all others would wait for a whole append. So it waits until as many requests have
// come, but no longer than the last append took.
//
// No caller waits for a commit that holds only results of runs, so it may gather more of them.
func (c *commits) gathersUntil() time.Time {
	first := c.open[0]
	switch {
	case c.yields && !c.draining:
		return c.waitUntil
	case first != c.filling, len(first.claimed) > 0, c.draining:
		return time.Time{}
	case !first.urgent && first.requests == 0 && !first.awaited.Load():
		return first.begun.Add(first.resultsWait())
	case first.requests < c.answered:
		return c.waitUntil
	}
	return time.Time{}
}
