package eventlog

// NodeElected says that a node decides from here on: it was elected or started, or has read the log again after a
// defect. Its process writes all that follows, up to the next NodeElected. The first one of a stream names the stream.
type NodeElected struct {
	Process string `json:"process"` // drawn anew at each start
	Stream  string `json:"stream"`  // the stream's incarnation
	Version string `json:"version"` // of the program
}

// NodeMarked proves that its node could append. All that was stored before it was decided
// stands before it in the log, so a strong read waits for one.
type NodeMarked struct {
	Process string `json:"process"` // that decides
}

// StreamOf is the name that the first event of a stream gives it; "" for most other events.
func StreamOf(e *Event) string {
	switch d := e.Data.(type) {
	case *NodeElected:
		return d.Stream
	case *PartitionsMoved:
		return d.Stream
	}
	return ""
}

func (*NodeElected) verb() string { return "elected" }
func (*NodeMarked) verb() string  { return "marked" }
