package rehearsal

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// errorReplay is the type of the error with which Python ends a run that comes to another step than before.
const errorReplay = "ReplayDiffers"

const advice = "use what steps return, and put clocks, random numbers and what the code reads into steps"

// secondPlay lets the code of a run go on after each of its steps, and stops it at the next one.
type secondPlay struct {
	runtime exec.Runtime
	files   files
	state   *projection.State // of the first play
	report  *Report
}

// play leaves out a run without steps: all its work would be done twice.
func (p secondPlay) play(ctx context.Context, r *run) error {
	steps := r.spec.Steps
	for n := 1; n < len(steps) || n == len(steps) && r.result != nil; n++ {
		next := slices.IndexFunc(steps[n:], func(s wire.Step) bool { return s.HasChoices() || !s.Thread })
		if next >= 0 && steps[n+next].HasChoices() { // before they are stored, a race may end otherwise
			continue
		}

		reached, outcome := p.goOn(ctx, r, n)
		if err := broken(ctx, outcome); err != nil {
			return err
		}
		p.report.Stops++
		if difference := p.compare(r, ofCode(steps[n:]), reached, outcome); difference != "" {
			done := append([]wire.Step{{}}, ofCode(steps[:n])...)
			p.report.find(Differs, "if %s is stopped after the step %q, %s", r.name(), done[len(done)-1].Name, difference)
			break
		}
	}
	return nil
}

// ofCode leaves out the choices.
func ofCode(steps []wire.Step) []wire.Step {
	return slices.DeleteFunc(slices.Clone(steps), func(step wire.Step) bool { return step.HasChoices() })
}

// goOn executes a run that has its first n steps. It returns the step to which the code comes, or one for each thread.
func (p secondPlay) goOn(ctx context.Context, r *run, n int) (reached []wire.Step, _ wire.Outcome) {
	spec := r.spec
	spec.Steps, spec.Fresh, spec.Rehearsal = spec.Steps[:n], true, wire.RehearsalDry
	stop := wire.CallbackResult{Error: &wire.CallbackError{Message: "the first play did not come here"}}
	calls := fanOut{state: p.state, job: p.state.Job(r.id)}
	outcome := p.runtime.Run(ctx, &spec, exec.Callbacks{
		Log:   func(wire.LogLine) {},
		Calls: calls.move,
		File:  p.files.of(spec.Run),
		Step: func(_ context.Context, step wire.Step) (wire.CallbackResult, error) {
			if step.HasChoices() {
				return wire.CallbackResult{Step: &step}, nil
			}

			step.Kind = string(eventlog.StepWork)
			reached = append(reached, step)
			return stop, nil // it ends the attempt as a crash does
		},
		Schedule: func(_ context.Context, item wire.Item) (wire.CallbackResult, error) {
			if item.Operation != "" {
				return enqueuer{run: spec.Run, user: spec.UserID, now: p.report.Start, show: func(*api.Item) {}}.respond(item)
			}
			return cmp.Or(r.items[item.Identity()], stop), nil
		},
	})
	if outcome.Wait != nil {
		reached = append(reached, stepOfWait(calls.whole(*outcome.Wait)))
	}
	return reached, outcome
}

// compare says how the code has left the way of the first play, on which the steps in rest follow; "" if it has not.
func (p secondPlay) compare(r *run, rest, reached []wire.Step, outcome wire.Outcome) string {
	// Steps of threads come in any order.
	was, next := "returned "+excerpt(canonical(r.result), 0), slices.IndexFunc(rest, func(s wire.Step) bool { return !s.Thread })
	if len(rest) > 0 {
		was = fmt.Sprintf("came to %q", rest[max(next, 0)].Name)
	}
	for _, step := range reached {
		n := slices.IndexFunc(rest, func(s wire.Step) bool { return s.Name == step.Name && s.Kind == step.Kind })
		if n < 0 && step.Thread && r.result == nil {
			continue // the first play has ended before it
		}
		if n < 0 || !step.Thread && n != next {
			return fmt.Sprintf("it comes to %q, and in one go it %s: %s", step.Name, was, advice)
		}
		if difference := p.compareInputs(step, r.inputs[step.Name]); difference != "" {
			return difference
		}
	}
	switch first, second := canonical(r.result), canonical(outcome.Result); {
	case len(reached) > 0:
	case outcome.Error != nil && outcome.Error.Type == errorReplay:
		return outcome.Error.Message
	case outcome.Error != nil:
		p.report.Error = (*eventlog.Error)(outcome.Error)
		return fmt.Sprintf("it fails with %s: %s, and in one go it %s: %s", outcome.Error.Type, outcome.Error.Message, was, advice)
	case len(rest) > 0:
		return fmt.Sprintf("it returns %s, and in one go it %s: %s", excerpt(second, 0), was, advice)
	case first != second:
		first, second = excerpts(first, second)
		return fmt.Sprintf("it returns %s, and in one go it returned %s: %s", second, first, advice)
	}
	return ""
}

// compareInputs only warns of global variables, as they may be caches.
func (p secondPlay) compareInputs(step wire.Step, before map[string]string) string {
	all := maps.Clone(before)
	if all == nil {
		all = map[string]string{}
	}
	maps.Copy(all, step.Inputs)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if before[name] == step.Inputs[name] {
			continue
		}
		if global, is := strings.CutPrefix(name, "global "); is {
			p.report.warn("steps use the global variable %s, which has another value after a stop: unless it is a cache, use what steps return", global)
			continue
		}
		first, second := excerpts(cmp.Or(before[name], "nothing"), cmp.Or(step.Inputs[name], "nothing"))
		return fmt.Sprintf("%q gets %s as its %s, and in one go it got %s: %s", step.Name, second, name, first, advice)
	}
	return ""
}

// stepOfWait has what the code gave to a wait as the inputs of a step.
func stepOfWait(w *wire.Wait) wire.Step {
	inputs := map[string]string{"time": w.At + w.After, "function": w.Function}
	for n, call := range w.Calls {
		inputs[fmt.Sprintf("data at index %d", n)] = canonical(call.Data)
	}
	return wire.Step{Name: w.Name, Kind: w.Kind, Inputs: inputs}
}

// canonical is JSON whose objects are sorted.
func canonical(value jsontext.Value) string {
	value = value.Clone()
	_ = value.Format(jsontext.ReorderRawObjects(true)) // what is not JSON stays as it is
	return string(value)
}

// excerptMax bounds a value in a sentence, in bytes.
const excerptMax = 100

// excerpts cuts two texts to the place where they differ.
func excerpts(a, b string) (_, _ string) {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	if max(len(a), len(b)) <= excerptMax {
		n = 0
	}
	return excerpt(a, n), excerpt(b, n)
}

// excerpt cuts a text to what surrounds a place.
func excerpt(text string, place int) string {
	if from := place - excerptMax/4; from > 0 {
		text = "…" + strings.ToValidUTF8(text[from:], "")
	}
	if len(text) > excerptMax {
		text = strings.ToValidUTF8(text[:excerptMax], "") + "…"
	}
	return text
}
