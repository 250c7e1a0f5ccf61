package command

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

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
	for n := len(of.Steps) - 1; n >= 0; n-- {
		step := of.Steps[n]
		if step.Choices {
			continue
		}
		if step.Logs = nil; step.Error != nil { // all steps must fit one event; the old run has their output and tracebacks
			step.Error = &eventlog.Error{Type: step.Error.Type, Message: step.Error.Message}
		}
		switch {
		case atEnd && step.Canceled() && isHandled(of.Steps, n):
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
	kept.Steps = append(kept.Steps, mergedChoices(of.Steps)...)
	kept.Partial = cmp.Or(kept.Partial, of.Partial)
	return kept
}

// isHandled reports whether a step has succeeded after the canceled step n, with no failure before it among the last threads.
// That step may depend on the cancellation. After a failure, a rerun would not cancel step n again.
func isHandled(steps []eventlog.RunStep, n int) bool {
	for _, earlier := range slices.Backward(steps[:n]) {
		if earlier.Error != nil && !earlier.Canceled() && earlier.Thread {
			return false
		}
		if !earlier.Thread {
			break
		}
	}
	return slices.ContainsFunc(steps[n+1:], func(later eventlog.RunStep) bool { return later.Error == nil && !later.Choices })
}

// mergedChoices returns all choices as one step under the last one's name, so that a thousand steps still fit one event.
// Their results have topics with fields, and a later field replaces an earlier one.
func mergedChoices(steps []eventlog.RunStep) []eventlog.RunStep {
	name := ""
	merged := map[string]map[string]jsontext.Value{}
	for _, step := range steps {
		var topics map[string]map[string]jsontext.Value
		if !step.Choices || json.Unmarshal(step.Result, &topics) != nil { // code may forge them
			continue
		}

		name = step.Name
		for topic, fields := range topics {
			if merged[topic] == nil {
				merged[topic] = map[string]jsontext.Value{}
			}
			maps.Copy(merged[topic], fields)
		}
	}
	if name == "" {
		return nil
	}

	result, _ := json.Marshal(merged, json.Deterministic(true)) // it was read from JSON
	return []eventlog.RunStep{{Name: name, Kind: eventlog.StepWork, Thread: true, Choices: true, Result: result}}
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
