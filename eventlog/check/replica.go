package check

// Replica judges the log of one node. It has the same messages as the judged log (L4) and no
// gap (L3). It may end earlier, but not later, so read the judged log last. It may begin anywhere
// up to the last cleared cut.
func (v *Verdict) Replica(node string, commits []Commit) {
	next := uint64(1)
	if len(commits) > 0 && commits[0].Seq <= v.past.cleared {
		next = max(commits[0].Seq, 1)
	}
	for _, c := range commits {
		at := place{seq: c.Seq, partition: -1}
		if c.Seq != next {
			v.fail("L3", at, "on %s sequence %d follows %d", node, c.Seq, next-1)
		}
		next = c.Seq + 1
		switch {
		case c.Seq == 0 || c.Seq > v.stream.end():
			v.fail("L4", at, "%s holds a message at %d, the log ends at %d", node, c.Seq, v.stream.end())
			return
		case v.stream.differs(c):
			v.fail("L4", at, "%s holds another message at %d than the log, of node %s", node, c.Seq, c.node())
		}
	}
}
