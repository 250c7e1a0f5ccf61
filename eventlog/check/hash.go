package check

// These names stand for states that no node holds: one made of a store and the log after
// it, and one made of the whole log.
const (
	SnapshotAndTail = "snapshot+tail"
	FullFold        = "full fold"
)

// Hash is the hash of a node's partition at a sequence.
type Hash struct {
	Node      string
	Partition int
	Seq       uint64
	Sum       [32]byte
}

// Hashes judges that all states of a partition at a sequence are the same: those of nodes
// (P1), and those of SnapshotAndTail and FullFold (P2).
func (v *Verdict) Hashes(hashes []Hash) {
	type of struct {
		partition int
		seq       uint64
	}
	first := map[of]Hash{}
	for _, h := range hashes { // what all are compared with
		if k := (of{h.Partition, h.Seq}); h.Node == FullFold {
			first[k] = h
		}
	}
	for _, h := range hashes {
		k := of{h.Partition, h.Seq}
		with, known := first[k]
		switch {
		case !known:
			first[k] = h
		case with.Sum != h.Sum:
			property := "P1"
			if h.Node == SnapshotAndTail || with.Node == SnapshotAndTail {
				property = "P2"
			}
			v.fail(property, place{seq: h.Seq, partition: h.Partition}, "partition %d at %d is %x on %s and %x on %s",
				h.Partition, h.Seq, h.Sum[:6], h.Node, with.Sum[:6], with.Node)
		}
	}
}
