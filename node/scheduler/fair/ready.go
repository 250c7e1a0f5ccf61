package fair

import "github.com/belfryhq/belfry/eventlog"

// CountReady counts the runs of Ready in all pools, and the parked ones. oldest is their earliest due time, or 0. Its cost
// grows with the groups that could start a run, and hardly with their runs.
func (q *Queue) CountReady() (count int, oldest eventlog.Time) {
	var t tally
	for _, pool := range q.pools {
		t.addNode(pool)
	}
	for l := range q.parked {
		if l.parent.gate.open() {
			t.addNode(&l.node)
		}
	}
	for due := range q.ParkedRuns {
		t.count++
		t.addTime(due.At)
	}
	return t.count, t.oldest
}

type tally struct {
	count  int
	oldest eventlog.Time
}

func (t *tally) addTime(at eventlog.Time) {
	if t.oldest == 0 || at < t.oldest {
		t.oldest = at
	}
}

func (t *tally) addNode(n *node) {
	t.count += len(n.runs)
	t.addTimes(n, 0)

	for _, kid := range n.kids {
		t.addNode(kid)
	}
}

// addTimes searches the heap of a leaf from an index downwards. The runs of one priority stand by their For, and no run is
// due before its For.
func (t *tally) addTimes(leaf *node, index int) {
	if index >= len(leaf.runs) {
		return
	}

	r := leaf.runs[index]
	if t.oldest != 0 && r.Priority == leaf.lowest && r.For >= t.oldest {
		return
	}

	t.addTime(r.At)
	t.addTimes(leaf, 2*index+1)
	t.addTimes(leaf, 2*index+2)
}
