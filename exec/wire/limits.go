package wire

import "time"

// Version of these messages. The leader gives no runs to an executor of another version.
const Version = 1

// Limits of the messages, each with its reason.
const (
	// CodeBytesMax bounds a function's source, DataBytesMax the data of a run and
	// ResultBytesMax the JSON of its result: each must fit a commit of 500 KB.
	CodeBytesMax   = 256 << 10
	DataBytesMax   = 256 << 10
	ResultBytesMax = 256 << 10
	// TracebackBytesMax and MessageBytesMax bound an error.
	TracebackBytesMax = 16 << 10
	MessageBytesMax   = 4 << 10
	// InlineLogBytesMax is how much output travels with the report. If there is more, all of it
	// also goes to the log stream.
	InlineLogBytesMax = 4 << 10
	// OutputBytesMax bounds the beginning of an attempt's output that is kept, LastOutputBytesMax its
	// end, where the reason of a failure stands. What lies between is left out.
	OutputBytesMax     = 1 << 20
	LastOutputBytesMax = 256 << 10
	// OutputChunksMax bounds the messages with one attempt's output in the log stream, so that
	// readers know when to stop. An attempt sends fewer.
	OutputChunksMax = 4096
	// RunBytesMax is the largest message that NATS carries by default.
	RunBytesMax = 1 << 20
	// WindowMax bounds a window, so that the loss of an executor interrupts few attempts.
	WindowMax = 1024
	// BacklogTime is how long the attempts beyond an executor's slots keep these busy. It is longer than the leader takes
	// to store a report and to send the next run.
	BacklogTime = 25 * time.Millisecond
)

// Timing of the wire.
const (
	HeartbeatEvery = time.Second
	// LostAfter is how long an executor may be silent before it no longer counts as alive. Without a connection, it is then lost.
	LostAfter = 5 * HeartbeatEvery
	// ReportEvery is how often an executor repeats a report that is not stored yet.
	ReportEvery = 500 * time.Millisecond
	// LastReportsWait is how long a stopping executor of Belfry waits for its reports to be stored. It outlasts an election.
	LastReportsWait = 10 * time.Second
	// HandBackAfter is how long a claimed attempt may wait for a slot before
	// the executor hands it back.
	HandBackAfter = time.Second
)
