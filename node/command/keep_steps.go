package command

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// KeepSteps gives a repetition the finished steps of the run that it repeats. of is the whole record of that run.
func (c *Call) KeepSteps(of *projection.Job, journal eventlog.Journal) {
	kept := KeptSteps(journal)
	c.New.Steps, c.New.Partial = kept.Steps, kept.Partial
	// Such a run would only complete, and so hide from alarms that no work has succeeded.
	if of.Status == projection.Completed && len(kept.Steps) == len(journal.Steps) && bytes.Equal(c.New.Data, of.Live.Data) {
		c.DoneIn = of.Live.Run.Ended.FunctionVersion
	}
}

// VersionOf is the version of a function's code, or the revision of an automation; 0 for nil.
func VersionOf(r projection.Record) int {
	switch r := r.(type) {
	case nil:
		return 0
	case *projection.Function:
		return r.Version
	default:
		return int(r.Header().Revision)
	}
}

// KeptSteps returns what a run keeps of the one that it repeats: all steps but those that failed at its end. A failure before
// other steps was handled by the code, which may have undone something. So that one stays.
func KeptSteps(of eventlog.Journal) (kept eventlog.Journal) { return keptSteps(of, true) }

// keptSteps keeps all failures unless the last step of the journal is atEnd of the run.
func keptSteps(of eventlog.Journal, atEnd bool) (kept eventlog.Journal) {
	for n := len(of.Steps) - 1; n >= 0; n-- {
		step := of.Steps[n]
		if step.Logs = nil; step.Error != nil { // all steps must fit one event; the old run has their output and tracebacks
			step.Error = &eventlog.Error{Type: step.Error.Type, Message: step.Error.Message}
		}
		switch {
		case step.Error == nil || !atEnd:
			atEnd = atEnd && step.Thread // threads end in any order
			kept.Steps = append(kept.Steps, step)
		case step.Failures != nil:
			kept.Partial, atEnd = &eventlog.Partial{RunStep: step}, false
			if of.Failed != nil && of.Failed.Name == step.Name {
				kept.Partial.Marks = of.Failed.Marks
			}
		default:
			atEnd = step.Thread
		}
	}
	slices.Reverse(kept.Steps)
	kept.Partial = cmp.Or(kept.Partial, of.Partial)
	return kept
}
