// Package confidential finds the arguments that functions declare as confidential, in the data of a job.
//
// Most of them are members of the data. A Celery message may have further ones: see valstorm/celery/_message.py.
package confidential

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// djangoPrefix begins the keys that valstorm/django/_arguments.py makes up, such as _django_0 for one of *args.
const djangoPrefix = "_django_"

// Parts are the values in data that people must not see. Each has the confidential arguments that are known to be in it.
// A part without any may have one, such as a pickle.
type Parts map[jsontext.Pointer][]Argument

// Argument is the value of a confidential parameter.
type Argument struct {
	Name  string
	Value jsontext.Value
}

// Find returns the parts in the data of a job of f, which may be nil. It reads the state only for a Celery message that has
// signatures of other tasks, or an encoded body.
func Find(state *projection.State, f *eventlog.FunctionSpec, data jsontext.Value) Parts {
	if f == nil || len(f.Confidential) == 0 && (!f.IsTask() || !mayHaveOtherCalls(data)) {
		return nil
	}

	s := search{parts: Parts{}}
	if f.IsTask() && mayHaveOtherCalls(data) {
		s.tasks = Tasks(state)
	}

	if len(f.Confidential) > 0 || len(s.tasks) > 0 {
		s.ownCall(f, data)
		s.otherCalls("", data)
	}
	return s.parts
}

// Own is Find without the arguments of other tasks.
func Own(f *eventlog.FunctionSpec, data jsontext.Value) Parts {
	if len(f.Confidential) == 0 {
		return nil
	}

	s := search{parts: Parts{}}
	s.ownCall(f, data)
	return s.parts
}

// HasPosition says whether the argument at a position of a call may be confidential. A decorator that takes *args may pass
// it on to any parameter that the signature does not show.
func HasPosition(f *eventlog.FunctionSpec, position int) bool {
	if len(f.Confidential) == 0 {
		return false
	}

	if names := signature.Positional(f.Task); position < len(names) {
		return slices.Contains(f.Confidential, names[position])
	}

	known := signature.Of(f)
	return slices.ContainsFunc(f.Confidential, func(name string) bool { return !known.Names(name) })
}

// search collects the parts of one value.
type search struct {
	parts Parts
	tasks []*eventlog.FunctionSpec // those with confidential arguments, if the value may have calls of them
}

// ownCall finds the arguments of the job itself.
func (s *search) ownCall(f *eventlog.FunctionSpec, data jsontext.Value) {
	members := membersOf(data)
	s.named(f.Confidential, "", members)
	if !f.IsTask() {
		return
	}

	at := jsontext.Pointer("").AppendToken(signature.Envelope)
	envelope := membersOf(members[signature.Envelope])

	// The sender has named these after its own code, which may differ from that of the task.
	labels := slices.Concat(elementsOf(members[signature.DjangoArgs]), elementsOf(envelope["positional"]))
	for position, label := range labels {
		if key := textOf(label); members[key] != nil {
			s.positional(f, position, jsontext.Pointer("").AppendToken(key), members[key])
		}
	}

	for n, value := range elementsOf(envelope["args"]) {
		s.positional(f, len(labels)+n, element(at.AppendToken("args"), n), value)
	}

	s.named(f.Confidential, at.AppendToken("kwargs"), membersOf(envelope["kwargs"]))
	s.encoded(f, at, envelope)
}

func (s *search) named(names []string, at jsontext.Pointer, members map[string]jsontext.Value) {
	for _, name := range names {
		for _, key := range []string{name, djangoPrefix + name} {
			if value := members[key]; value != nil {
				s.parts[at.AppendToken(key)] = []Argument{{Name: name, Value: value}}
			}
		}
	}
}

func (s *search) positional(f *eventlog.FunctionSpec, position int, at jsontext.Pointer, value jsontext.Value) {
	if !HasPosition(f, position) {
		return
	}

	if names := signature.Positional(f.Task); position < len(names) {
		s.parts[at] = []Argument{{Name: names[position], Value: value}}
	}
	s.doubt(at)
}

// doubt adds a part that may have a confidential argument.
func (s *search) doubt(at jsontext.Pointer) {
	if _, isKnown := s.parts[at]; !isKnown {
		s.parts[at] = nil
	}
}

// With returns the parts of both, and may change p.
func (p Parts) With(other Parts) Parts {
	if p == nil {
		return other
	}

	maps.Copy(p, other)
	return p
}

// Within says whether a part is below a value.
func (p Parts) Within(value jsontext.Pointer) bool {
	for part := range p {
		if strings.HasPrefix(string(part), string(value)+"/") {
			return true
		}
	}
	return false
}

func element(list jsontext.Pointer, n int) jsontext.Pointer { return list.AppendToken(strconv.Itoa(n)) }

// membersOf, elementsOf and textOf take a value of another kind as empty.
func membersOf(value jsontext.Value) (members map[string]jsontext.Value) {
	if value.Kind() == jsontext.KindBeginObject {
		_ = json.Unmarshal(value, &members)
	}
	return members
}

func elementsOf(value jsontext.Value) (elements []jsontext.Value) {
	if value.Kind() == jsontext.KindBeginArray {
		_ = json.Unmarshal(value, &elements)
	}
	return elements
}

func textOf(value jsontext.Value) string {
	text, _ := jsontext.AppendUnquote(nil, value)
	return string(text)
}
