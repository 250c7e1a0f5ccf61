package python

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
)

// inherit lets the worker mask the secrets in the results that a run gets from its steps. Its function may not name them, or
// they may have changed since. They stay masked in the output of later runs, because a global may keep them. The guard forgets
// them, so that a run does not fail for a value that has become a plain variable.
func (w *worker) inherit(spec *wire.RunSpec) {
	if w.guard.inherited {
		w.guard = newGuard(w.key.stored)
	}

	for n := range spec.Steps {
		w.inheritFrom(&spec.Steps[n])
	}
}

func (w *worker) inheritFrom(step *wire.Step) {
	for _, s := range step.Secrets {
		w.guard.mask.AddGuarded(s.Name, s.Value)
		w.mask.AddValue(s.Name, s.Value)
		if step.Kind != "step" {
			w.guard.ofCalls.AddGuarded(s.Name, s.Value)
		}
	}
	if len(step.Secrets) > 0 {
		w.guard.inherited = true
		w.mask = w.guard.extend(w.mask)
	}
}

// maskStep masks the result of a step. It refuses a secret if the leader would give a replay the masked result.
func (w *worker) maskStep(step *wire.Step) *leakError {
	what := fmt.Sprintf("the result of the step %q", step.Name)
	step.Unmasked = nil // forged

	if len(step.Result) > wire.ResultBytesMax { // storeStep refuses it
		return nil
	}
	if !w.guard.mask.None() && !step.Result.IsValid() {
		return w.guard.check(what, step.Result)
	}

	step.Result, step.Unmasked = w.guard.maskResult(step.Result)
	if step.Unmasked != nil && !w.spec.EncryptsResults {
		return &leakError{what: w.mask.Text(what), names: namesOf(step.Unmasked.Secrets), needsUpgrade: true}
	}
	return nil
}

// maskResult returns a result as people see it. If that differs from the true one, it also returns what the leader encrypts.
func (g guard) maskResult(result jsontext.Value) (jsontext.Value, *wire.Unmasked) {
	if g.mask.None() {
		return result, nil
	}

	var secrets []wire.Secret
	for _, f := range g.mask.Find(string(result)) {
		s := wire.Secret{Name: f.Variable, Value: f.Plain}
		if !slices.Contains(secrets, s) {
			secrets = append(secrets, s)
		}
	}
	if secrets == nil {
		return result, nil
	}

	return g.maskJSON(result), &wire.Unmasked{Result: result, Secrets: secrets}
}

// maskJSON masks secrets in strings, keys and numbers. If that is not enough, or makes two keys equal, it masks the whole value.
func (g guard) maskJSON(value jsontext.Value) jsontext.Value {
	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(value))
	encoder := jsontext.NewEncoder(&out)

	for {
		token, err := decoder.ReadToken()
		if err != nil {
			break
		}
		if text := token.String(); len(text) >= secretmask.GuardedBytesMin && g.mask.Variables(text) != "" {
			token = jsontext.String(g.mask.Text(text))
		}
		if encoder.WriteToken(token) != nil {
			break
		}
	}

	result := jsontext.Value(bytes.TrimSpace(out.Bytes()))
	if !result.IsValid() || g.mask.Variables(string(result)) != "" {
		return jsontext.Value(`"` + secretmask.Masked + `"`)
	}
	return result
}

func namesOf(secrets []wire.Secret) string {
	var names []string
	for _, s := range secrets {
		names = append(names, s.Name)
	}

	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}
