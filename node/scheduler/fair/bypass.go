package fair

// mayBypass says that executors may have slots for the line alone: spare ones for triggers, or dedicated ones.
func (l *line) mayBypass() bool { return l.ofTrigger || l.slots > 0 }

// FirstBypass is First for a pool whose first run waits for a slot. It returns the first run that fits, among the runs of
// triggers and of functions that set their slots. Its cost does not depend on the other functions.
func (q *Queue) FirstBypass(pool string, fits func(Choice) bool) (first Choice, found bool) {
	if q.behind {
		return Choice{}, false
	}

	root := q.pools[pool]
	for l := range q.bypassing {
		if l.waiting == 0 {
			delete(q.bypassing, l)
			continue
		}

		ready := l.place > 0 && l.parent.place > 0 && l.parent.parent == root
		if !ready || found && !l.precedes(first.leaf.line) {
			continue
		}

		// A run must not use up its limit ahead of the run whose turn it is there.
		leaf := l.kids[0]
		if leaf.gate.flow.limit != nil {
			leaf = firstLeaf(l.parent)
		}

		if next := q.choice(leaf); leaf.line == l && fits(next) {
			first = next
			found = true
		}
	}
	return first, found
}

// precedes says whether a line has its turn before another one of its pool.
func (l *line) precedes(other *line) bool {
	if l.parent == other.parent || l.priority != other.priority {
		return l.before(&other.node)
	}
	return l.parent.before(other.parent)
}
