package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// WorkCopy is how far a queued run has copied the work that it keeps. Its fields are those of eventlog.WorkCopied.
type WorkCopy struct {
	From   string `json:"from" cbor:"1,keyasint"` // the id of a job
	Copied int    `json:"copied" cbor:"2,keyasint,omitempty"`
	Pruned bool   `json:"pruned" cbor:"3,keyasint,omitempty"`
}

func (job *Job) beginCopy(from string) {
	if from == "" {
		return
	}

	job.Live.KeepsSteps = true
	job.progress().Large = true
	job.progress().Copy = &WorkCopy{From: from}
}

func (job *Job) workCopied(d *eventlog.WorkCopied) {
	l := job.progress()
	if d.Done || l.Copy == nil {
		l.Copy = nil
	} else {
		l.Copy = &WorkCopy{From: l.Copy.From, Copied: d.Copied, Pruned: d.Pruned}
	}

	for _, row := range d.Rows {
		l.CallRows = max(l.CallRows, row.Number)
	}

	l.KeptCalls = slices.Clone(l.KeptCalls)
	for _, kept := range d.KeptCalls {
		last := len(l.KeptCalls) - 1
		if last >= 0 && l.KeptCalls[last].Step == kept.Step && l.KeptCalls[last].Target == kept.Target {
			l.KeptCalls[last].List = slices.Concat(l.KeptCalls[last].List, kept.List)
		} else {
			l.KeptCalls = append(l.KeptCalls, kept)
		}
	}
}
