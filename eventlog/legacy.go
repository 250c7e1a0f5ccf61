package eventlog

import "cmp"

// This file has what only the logs of earlier releases need.

// NodeOpened is in logs of earlier releases, where each node decided for some partitions. It is the first event of a
// process.
type NodeOpened struct {
	Process string `json:"process"`
	Stream  string `json:"stream"`
	Version string `json:"version"`
}

// PartitionsMoved is in logs of earlier releases. It gives partitions to another node. Their first message holds one
// with an empty From, which names the stream.
type PartitionsMoved struct {
	From       string `json:"from,omitzero"`
	To         string `json:"to"`
	Partitions []int  `json:"partitions"`
	Stream     string `json:"stream,omitzero"`
}

func (*NodeOpened) verb() string      { return "opened" }
func (*PartitionsMoved) verb() string { return "moved" }

// These values belong to functions whose events were written before the fields existed. They
// stay the same when the defaults of new functions change.
const (
	earlyIsolation    = IsolationWarm
	earlyProcessLimit = 64
	earlyFileLimit    = 256
	earlyOutputLimit  = Size(1 << 20)
)

// WithDefaults fills in what events of the first releases left out.
func (f FunctionSpec) WithDefaults() FunctionSpec {
	if f.IsTask() { // its zeros mean no limit
		return f
	}

	f.Isolation = cmp.Or(f.Isolation, earlyIsolation)
	f.ProcessLimit = cmp.Or(f.ProcessLimit, earlyProcessLimit)
	f.FileLimit = cmp.Or(f.FileLimit, earlyFileLimit)
	f.OutputLimit = cmp.Or(f.OutputLimit, earlyOutputLimit)
	return f
}
