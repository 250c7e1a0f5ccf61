package wire

import "time"

// Timing of the output that executors hold.
const (
	// CheckpointEvery is the shortest time between two checkpoints of an executor. Its crash loses the lines of that time.
	CheckpointEvery = 5 * time.Second
	// OutputWaitMax is how long an executor delays the answer to an OutputRequest with Wait.
	OutputWaitMax = 5 * time.Second
)

// OutputRequest asks an executor for the lines of an attempt that the log stream may still be missing. HeldOutput answers it.
type OutputRequest struct {
	Attempt
	// After is the number of the last line that the node has. Without Lines, the answer has only the lines that may still change.
	After int  `json:"after,omitzero"`
	Lines bool `json:"lines,omitzero"`
	// Wait delays the answer until the output has another version than Version.
	Wait    bool   `json:"wait,omitzero"`
	Version uint64 `json:"version,omitzero"`
}

// HeldOutput is output of an attempt from the memory of its executor. A message of a checkpoint is a list of these.
type HeldOutput struct {
	Attempt
	// Version grows with each change. It is 0 if the executor holds nothing of the attempt.
	Version uint64 `json:"version,omitzero"`
	// Stored is the number of the last line that the log stream has acknowledged as a chunk.
	Stored int `json:"stored,omitzero"`
	// Lines come after those. Live are the lines that may still change. In both lists, only the first line has a number.
	Lines []LogLine `json:"lines,omitzero"`
	Live  []LogLine `json:"live,omitzero"`
	// More says that further lines did not fit. Ended says that Lines are the last ones of the attempt.
	More  bool `json:"more,omitzero"`
	Ended bool `json:"ended,omitzero"`
}

// OutputSubject is where an incarnation of an executor receives an OutputRequest. It has the form of a RunSubject, which
// existing permissions allow. Other incarnations do not subscribe to it, so NATS says at once that no answer will come.
func (p Prefix) OutputSubject(executor, incarnation string) string {
	return p.RunSubject("_output-"+incarnation, executor)
}

// CheckpointSubject is where an incarnation of an executor stores the lines that it holds, for the case of its crash.
// generation is a number, or "*" for all.
func (p Prefix) CheckpointSubject(executor, incarnation, generation string) string {
	return p.String() + ".logs." + executor + ".checkpoint." + incarnation + "." + generation
}
