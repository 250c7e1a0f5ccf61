package python

import (
	"bytes"
	"slices"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/wire"
)

// passOn masks the secrets that a run has from the results of its calls, where it gives them to another call or to an item.
// Code often passes on a whole result of which the receiver reads only other fields, so the guard must not refuse that.
func (w *worker) passOn(r *response) {
	if w.guard.ofCalls.None() {
		return
	}

	p := passing{mask: w.guard.ofCalls}
	switch {
	case r.Schedule != nil && r.Schedule.Operation == "": // the client falls back to HTTP: see refuseEnqueue
		r.Schedule.Name = p.text("the item's name", r.Schedule.Name)
		r.Schedule.Key = p.text("the item's key", r.Schedule.Key)
		r.Schedule.Data = p.data(r.Schedule.Data)
	case r.Calls != nil:
		p.calls(r.Calls.Stage)
	case r.Done != nil:
		p.calls(r.Done.Wait)
	}

	warning := p.fields.Warning()
	if warning != "" && warning != w.guard.warned {
		w.guard.warned = warning
		w.proc.pipes.out.warn("the run " + warning)
	}
}

// passing masks the parts of one message, and collects their masked fields.
type passing struct {
	mask   mask
	fields wire.MaskedFields
}

func (p *passing) calls(wait *wire.Wait) {
	if wait == nil {
		return
	}
	for n := range wait.Calls {
		wait.Calls[n].Data = p.data(wait.Calls[n].Data)
	}
}

func (p *passing) text(field, text string) string {
	if secrets := p.mask.Variables(text); secrets != "" {
		p.fields.Add([]string{field}, secrets)
	}
	return p.mask.Text(text)
}

// data leaves an object to the guard if it can only be masked as a whole.
func (p *passing) data(data jsontext.Value) jsontext.Value {
	if p.mask.Variables(string(data)) == "" {
		return data
	}

	result := guard{mask: p.mask}.maskJSON(data)
	if result.Kind() != jsontext.KindBeginObject {
		return data
	}

	decoder := jsontext.NewDecoder(bytes.NewReader(data))
	for {
		token, err := decoder.ReadToken()
		if err != nil {
			return result
		}
		if secrets := p.mask.Variables(token.String()); secrets != "" {
			p.fields.Add(p.path(decoder), secrets)
		}
	}
}

// path names the field of the token that a decoder has just read.
func (p *passing) path(decoder *jsontext.Decoder) []string {
	names := slices.Collect(decoder.StackPointer().Tokens())
	for n, name := range names {
		names[n] = p.mask.Text(name)
		if kind, _ := decoder.StackIndex(n + 1); kind == jsontext.KindBeginArray {
			names[n] = "[]"
		}
	}
	return names
}
