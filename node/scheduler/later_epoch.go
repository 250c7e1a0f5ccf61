package scheduler

import "slices"

// laterEpoch finds out why an executor follows a higher epoch than this node's. Either another node was elected, or an older
// copy of the stream was restored. Only after a restore does the log take another commit of this node.
type laterEpoch struct {
	epoch uint64
	proof *commit // sent after this node heard of the epoch; nil if the executor follows no higher one
}

// hear notes the epoch in a heartbeat. Call it only while this node decides.
func (l *laterEpoch) hear(d *decider, epoch uint64) {
	switch {
	case epoch <= d.state.Cluster().Leader.Seq:
		*l = laterEpoch{}
	case epoch != l.epoch || l.proof == nil || !l.proof.stored && !slices.Contains(d.commits.open, l.proof):
		l.epoch = epoch
		l.proof, _ = d.unsentCommit() // the next heartbeat tries again
	}
}

// replaced returns the epoch if the stream was restored, and else 0: see wire.Ask.
func (l *laterEpoch) replaced() uint64 {
	if l.proof == nil || !l.proof.stored {
		return 0
	}
	return l.epoch
}
