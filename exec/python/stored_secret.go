package python

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/wire"
)

// guardedBytesMin is the length of the shortest stored secret that is kept out of data. Shorter values, such as a port or
// "prod", occur there by chance.
const guardedBytesMin = 8

// guard keeps stored secrets out of the data that events contain. It masks them in a result. It refuses data that code reads
// later, since that code would continue with a wrong value.
type guard struct{ mask mask }

func newGuard(stored storedSecrets) (g guard) {
	for name, value := range stored.all {
		if isSetting(name, value) {
			continue
		}

		for _, text := range append(credentialsIn(value), value) {
			text = strings.TrimSpace(text)
			if len(text) >= guardedBytesMin {
				g.mask.addForms(name, text)
			}
		}
	}
	return g
}

// extend returns a mask for output that also finds all that the guard finds.
func (g guard) extend(m mask) mask {
	for _, s := range g.mask.secrets {
		m.add(s.variable, s.text)
	}
	return m
}

// leakError says that a run wants to store a secret.
type leakError struct{ what, names string }

func (e *leakError) Error() string {
	return e.what + " contains the secret " + e.names + ", so it is not stored: leave the value out, and read it from os.environ where it is needed"
}

func (e *leakError) outcome() wire.Outcome {
	o := failed(errorSecretInData, e.Error())
	o.Final = true
	return o
}

// check returns nil unless the JSON of data contains a secret.
func (g guard) check(what string, data any) *leakError {
	if g.mask.none() {
		return nil
	}

	encoded, _ := json.Marshal(data, lenient) // it was read with these options
	if names := g.mask.variables(string(encoded)); names != "" {
		return &leakError{what: g.mask.text(what), names: names}
	}
	return nil
}

// checkQuestion checks what a worker asks the leader to store during a run.
func (g guard) checkQuestion(r *response) *leakError {
	switch {
	case r.Schedule != nil:
		return g.check("an item that the run schedules", r.Schedule)
	case r.Begin != nil:
		return g.check("the name of a step", r.Begin.Name)
	case r.Step != nil:
		return g.check(fmt.Sprintf("the result of the step %q", r.Step.Name), r.Step.Result)
	}
	return nil
}

// clean takes the secrets out of the end of an attempt. It returns the names of those that it has masked.
func (g guard) clean(done *wire.Outcome) (names string) {
	if g.mask.none() {
		return ""
	}
	if leak := g.check("a call or a wait", done.Wait); leak != nil {
		*done = leak.outcome()
		return ""
	}

	names = g.mask.variables(string(done.Result))
	if names != "" {
		done.Result = g.maskJSON(done.Result)
	}
	return names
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
		if text := token.String(); len(text) >= guardedBytesMin && g.mask.variables(text) != "" {
			token = jsontext.String(g.mask.text(text))
		}
		if encoder.WriteToken(token) != nil {
			break
		}
	}

	result := jsontext.Value(bytes.TrimSpace(out.Bytes()))
	if !result.IsValid() || g.mask.variables(string(result)) != "" {
		return jsontext.Value(`"` + masked + `"`)
	}
	return result
}
