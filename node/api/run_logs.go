package api

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// RunLogs is the response of run.logs.
type RunLogs struct {
	Lines []eventlog.LogLine `json:"lines"` // the lines of output
	// Truncated says that output is missing: it is left out, was lost, or is no longer kept. In a response
	// to a request without the fields after and wait, it is also true with More.
	Truncated bool `json:"truncated"`
	// Missing names the lines that were lost or are no longer kept, such as "lines 3 to 7".
	Missing string `json:"missing,omitzero"`
	// HistorySince is when history begins. It is set if the run is older, and lines or earlier attempts are missing.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
	// LeftOut says which part of a long output is not kept: neither its beginning nor its end.
	LeftOut *LeftOut `json:"left_out,omitzero"`
	// Live are the lines that may still change, such as a progress bar. They follow Lines. Each response
	// about a running attempt has all of them.
	Live []eventlog.LogLine `json:"live,omitzero"`
	// More says that the response has no room for lines that are there already: request them with Next.
	More bool `json:"more"`
	// Attempt is the attempt that printed the lines. Without lines it is the last attempt that has
	// begun, or 0.
	Attempt int `json:"attempt"`
	// Error is why that attempt failed. It comes with the last lines.
	Error  *eventlog.Error `json:"error,omitzero"`
	Status Status          `json:"status"` // the status of the run
	// HasSteps says that each attempt continues where the last one ended. So a response has the lines of all attempts.
	HasSteps bool  `json:"has_steps,omitzero"`
	Waiting  *Wait `json:"waiting,omitzero"` // the step in which the run waits
	// Progress is that of the run. A change of it ends a wait.
	Progress *eventlog.Progress `json:"progress,omitzero"`
	// Next is the field after of the next request, which gets the lines that follow.
	Next string `json:"next"`
	// Ended says that no more lines follow: the run has ended, or the attempt that was asked for.
	Ended bool `json:"ended"`
}

// LeftOut is the middle of a long output.
type LeftOut struct {
	Line  int   `json:"line"`  // the index in the response's lines of the line that stands in its place
	Lines int   `json:"lines"` // how many lines are left out
	Bytes int64 `json:"bytes"` // their size
}

// Append adds the response that follows l. The position and the state of the run are those of next.
func (l *RunLogs) Append(next RunLogs) {
	if next.LeftOut != nil {
		next.LeftOut.Line += len(l.Lines)
	} else {
		next.LeftOut = l.LeftOut
	}
	if next.Missing != "" {
		l.Miss(next.Missing)
	}
	next.Lines, next.Missing = append(l.Lines, next.Lines...), l.Missing
	next.HistorySince = max(next.HistorySince, l.HistorySince)
	next.Truncated = next.Missing != "" || next.LeftOut != nil
	*l = next
}

// missingMax bounds the length of RunLogs.Missing, which people read.
const missingMax = 200

// Miss adds lines to Missing.
func (l *RunLogs) Miss(lines string) {
	switch {
	case l.Missing == "":
		l.Missing = lines
	case len(l.Missing)+len(lines) <= missingMax:
		l.Missing += ", " + lines
	case !strings.HasSuffix(l.Missing, " and more"):
		l.Missing += " and more"
	}
}

// FirstOutput is the After of a request for the output from the first attempt on.
const FirstOutput = "1.0.0"

// RunLogsInput asks for the output of a run. Attempt defaults to the last one. If it is not set,
// the output of later attempts follows. After is the Next of the response before. With Wait, a
// duration, the response comes when there is new output, when the run has ended, or when the wait is
// over.
type RunLogsInput struct {
	ID      string `json:"id,omitzero"`
	Name    string `json:"name,omitzero"` // the whole name, in place of ID
	Key     string `json:"key,omitzero"`  // in place of ID
	Strong  bool   `json:"strong,omitzero"`
	Attempt *int   `json:"attempt,omitzero"` // the number of the attempt; default: the last one, and those that follow
	After   string `json:"after,omitzero"`   // the field next of the previous response
	Wait    string `json:"wait,omitzero"`
}
