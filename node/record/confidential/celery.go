package confidential

import (
	"bytes"
	"compress/zlib"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// signatureField is in each signature that Celery has written.
const signatureField = `"subtask_type"`

// inflatedBytesMax bounds the work for one message. A larger body is encrypted unread.
const inflatedBytesMax = 4 << 20

func mayHaveOtherCalls(data jsontext.Value) bool {
	isEncoded := bytes.Contains(data, []byte(`"content_encoding"`)) && bytes.Contains(data, []byte(signature.Envelope))
	return isEncoded || bytes.Contains(data, []byte(signatureField))
}

// Tasks returns the tasks that have confidential arguments.
func Tasks(state *projection.State) (tasks []*eventlog.FunctionSpec) {
	for _, r := range state.Records(eventlog.EntityFunction) {
		if f := r.(*projection.Function); f.IsTask() && len(f.Confidential) > 0 {
			tasks = append(tasks, &f.FunctionSpec)
		}
	}
	return tasks
}

// otherCalls finds the arguments in the signatures within a value: links, callbacks, the body of a chord, and signatures that
// are arguments themselves.
func (s *search) otherCalls(at jsontext.Pointer, value jsontext.Value) {
	if len(s.tasks) == 0 || !bytes.Contains(value, []byte(signatureField)) {
		return
	}

	members := membersOf(value)
	called := textOf(members["task"])
	mapped := textOf(membersOf(members["task"])["task"]) // the arguments of celery.map and celery.starmap are task and it

	for _, f := range s.tasks {
		switch f.Task.Name {
		case called:
			s.signature(f, at, members)
		case mapped:
			s.parts[at.AppendToken("it")] = mappedArguments(f, members["it"])
		}
	}

	for name, member := range members {
		s.otherCalls(at.AppendToken(name), member)
	}
	for n, member := range elementsOf(value) {
		s.otherCalls(element(at, n), member)
	}
}

// signature finds the arguments in a signature of f. Celery may put others before the positional ones, such as a result.
func (s *search) signature(f *eventlog.FunctionSpec, at jsontext.Pointer, members map[string]jsontext.Value) {
	s.named(f.Confidential, at.AppendToken("kwargs"), membersOf(members["kwargs"]))

	isImmutable := members["immutable"].Kind() == jsontext.KindTrue
	parameters := len(signature.Positional(f.Task))

	for n, value := range elementsOf(members["args"]) {
		argument := element(at.AppendToken("args"), n)
		if isImmutable {
			s.positional(f, n, argument, value)
			continue
		}

		for position := n; position <= max(n, parameters); position++ {
			if HasPosition(f, position) {
				s.doubt(argument)
			}
		}
	}
}

// mappedArguments returns the confidential arguments in the values of a map. In a starmap, each value is a list of arguments.
func mappedArguments(f *eventlog.FunctionSpec, values jsontext.Value) (arguments []Argument) {
	for _, value := range elementsOf(values) {
		call := elementsOf(value)
		if call == nil {
			call = []jsontext.Value{value}
		}
		arguments = append(arguments, argumentsOf(f, call, nil)...)
	}
	return arguments
}

// encoded adds the body of a message if it may have a confidential argument, and the sender's description of its arguments.
func (s *search) encoded(f *eventlog.FunctionSpec, at jsontext.Pointer, envelope map[string]jsontext.Value) {
	if envelope["body"] == nil {
		return
	}

	headers := membersOf(envelope["headers"])
	body, isReadable := bodyOf(envelope["body"], textOf(headers["compression"]) != "")

	mayCall := func(other *eventlog.FunctionSpec) bool {
		return !isReadable || bytes.Contains(body, []byte(other.Task.Name))
	}
	if len(f.Confidential) == 0 && !slices.ContainsFunc(s.tasks, mayCall) {
		return
	}

	s.parts[at.AppendToken("body")] = argumentsInBody(f, body)
	for _, name := range []string{"argsrepr", "kwargsrepr"} {
		if text := textOf(headers[name]); text != "" && text != "()" && text != "[]" && text != "{}" {
			s.doubt(at.AppendToken("headers").AppendToken(name))
		}
	}
}

// bodyOf returns the bytes of a body, or none for one in a file. Of all compressions, it reads only the transport's own.
func bodyOf(value jsontext.Value, isCompressed bool) (body []byte, isReadable bool) {
	_ = json.Unmarshal(value, &body) // the sender checks a body before it uploads it
	if !isCompressed || body == nil {
		return body, true
	}

	reader, err := zlib.NewReader(bytes.NewReader(body))
	if err != nil {
		return nil, false
	}

	body, err = io.ReadAll(io.LimitReader(reader, inflatedBytesMax))
	return body, err == nil && len(body) < inflatedBytesMax
}

// argumentsInBody returns the confidential arguments of the task itself, if the body is plain JSON.
func argumentsInBody(f *eventlog.FunctionSpec, body jsontext.Value) []Argument {
	argsAndKwargs := elementsOf(body)
	if len(argsAndKwargs) < 2 {
		return nil
	}
	return argumentsOf(f, elementsOf(argsAndKwargs[0]), membersOf(argsAndKwargs[1]))
}

func argumentsOf(f *eventlog.FunctionSpec, args []jsontext.Value, kwargs map[string]jsontext.Value) (arguments []Argument) {
	inner := search{parts: Parts{}}
	inner.named(f.Confidential, "/kwargs", kwargs)
	for n, value := range args {
		inner.positional(f, n, element("/args", n), value)
	}

	for _, part := range slices.Sorted(maps.Keys(inner.parts)) { // equal data must give equal references
		arguments = append(arguments, inner.parts[part]...)
	}
	return arguments
}
