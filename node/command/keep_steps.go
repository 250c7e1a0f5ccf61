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
	if of.Status == projection.Completed && countSteps(kept.Steps) == countSteps(journal.Steps) && bytes.Equal(c.New.Data, of.Live.Data) {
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
	choices := mergeChoices(of.Steps)

	for n := len(of.Steps) - 1; n >= 0; n-- {
		step := of.Steps[n]
		if step.Choices || choices.isUncaught(step) || step.Canceled() && followsFailure(of.Steps, n) {
			continue
		}
		if step.Logs = nil; step.Error != nil { // all steps must fit one event; the old run has their output and tracebacks
			step.Error = &eventlog.Error{Type: step.Error.Type, Message: step.Error.Message}
		}
		switch {
		case step.Canceled(): // the code has continued without it
			kept.Steps = append(kept.Steps, step)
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
	kept.Steps = append(kept.Steps, choices.forRerun()...)
	kept.Partial = cmp.Or(kept.Partial, of.Partial)
	return kept
}

// followsFailure reports whether the canceled step n comes after a failure, and only canceled steps come after it. A TaskGroup
// does that. Its rerun would not cancel the step again.
func followsFailure(steps []eventlog.RunStep, n int) bool {
	isOfCode := func(step eventlog.RunStep) bool { return !step.Choices && !step.Canceled() }
	if slices.ContainsFunc(steps[n:], isOfCode) {
		return false
	}

	for _, earlier := range slices.Backward(steps[:n]) {
		if isOfCode(earlier) {
			return earlier.Error != nil
		}
	}
	return false
}

// countSteps leaves out the choices.
func countSteps(steps []eventlog.RunStep) (count int) {
	for n := range steps {
		if !steps[n].Choices {
			count++
		}
	}
	return count
}
