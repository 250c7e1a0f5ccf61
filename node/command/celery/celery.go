// Package celery finds the further tasks that a Celery message starts, such as the rest of a chain.
//
// The sender chooses them, but a worker sends or calls them, without the sender's token. So the leader checks them with the
// first message. valstorm/celery/_message.py defines the format.
package celery

import (
	"bytes"
	"compress/zlib"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

type object = map[string]any

const builtIn = "celery."

// largeValue is the field of an object that stands for a value in a file: see valstorm/_large.py.
const largeValue = "belfry_value"

var (
	errForm  = errors.New("it has an unknown form")
	errLarge = errors.New("its body or its further tasks are too large for an item")
)

// Tasks returns the sorted names of the tasks that the data of a function starts. It fails unless it can tell them all.
func Tasks(function string, data []byte) ([]string, error) {
	if !strings.HasPrefix(function, builtIn) && !hasEnvelope(data) {
		return nil, nil
	}

	m, err := readMessage(data)
	if err != nil {
		return nil, err
	}

	var s search
	s.options(m.Canvas)
	s.options(m.Headers)
	s.options(m.Properties)
	if strings.HasPrefix(function, builtIn) {
		s.arguments(function, m)
	}

	slices.Sort(s.tasks)
	return slices.Compact(s.tasks), s.err
}

func hasEnvelope(data []byte) bool {
	var outer struct {
		Envelope jsontext.Value `json:"_celery"`
	}
	return len(data) > 0 && (json.Unmarshal(data, &outer) != nil || outer.Envelope != nil)
}

// message is the envelope _celery, with all arguments in Args and Kwargs.
type message struct {
	ID         string   `json:"id"`
	Positional []string `json:"positional"`
	Args       list     `json:"args"`
	Kwargs     object   `json:"kwargs"`
	Canvas     object   `json:"canvas"`
	Headers    object   `json:"headers"`
	Properties object   `json:"properties"`

	Body     body   `json:"body"` // in place of the arguments and Canvas
	Type     string `json:"content_type"`
	Encoding string `json:"content_encoding"`
}

// list has positional arguments. If they are in a file, it has only an object with largeValue.
type list []any

func (l *list) UnmarshalJSON(text []byte) error {
	if jsontext.Value(text).Kind() == jsontext.KindBeginObject {
		*l = list{object{largeValue: nil}}
		return nil
	}
	return json.Unmarshal(text, (*[]any)(l))
}

// body is Celery's body, unless that is in a file.
type body []byte

func (b *body) UnmarshalJSON(text []byte) error {
	if jsontext.Value(text).Kind() == jsontext.KindBeginObject {
		return errLarge
	}
	return json.Unmarshal(text, (*[]byte)(b))
}

func isLarge(value any) bool {
	fields, _ := value.(object)
	_, has := fields[largeValue]
	return has
}

func readMessage(data []byte) (message, error) {
	var outer struct {
		Message message `json:"_celery"`
		Named   object  `json:",embed"`
	}

	err := json.Unmarshal(data, &outer)
	if errors.Is(err, errLarge) {
		return message{}, errLarge
	}
	if err != nil {
		return message{}, errForm
	}

	m := outer.Message
	if m.Body != nil {
		if err := m.readBody(); err != nil {
			return m, err
		}
	}

	var first []any
	for _, name := range m.Positional {
		first = append(first, outer.Named[name])
		delete(outer.Named, name)
	}
	m.Args = append(first, m.Args...)

	kwargs := object{}
	maps.Copy(kwargs, m.Kwargs)
	maps.Copy(kwargs, outer.Named)
	m.Kwargs = kwargs
	return m, nil
}

func (m *message) readBody() error {
	if m.Type != "application/json" || m.Encoding != "utf-8" {
		return errors.New("its body is not JSON")
	}
	if err := m.inflate(); err != nil {
		return err
	}
	if m.Positional != nil || m.Args != nil || m.Kwargs != nil || m.Canvas != nil {
		return errForm
	}

	var parts [3]jsontext.Value
	if json.Unmarshal(m.Body, &parts) != nil {
		return errors.New("its body is not strict JSON, which has no NaN")
	}
	if errors.Join(json.Unmarshal(parts[0], &m.Args), json.Unmarshal(parts[1], &m.Kwargs), json.Unmarshal(parts[2], &m.Canvas)) != nil {
		return errForm
	}
	return nil
}

// inflatedBytesMax bounds the work for one message in the leader's loop.
const inflatedBytesMax = 4 << 20

// inflate undoes zlib, with which the transport compresses a message that is too large for an item.
func (m *message) inflate() error {
	method := m.Headers["compression"]
	if method == nil {
		return nil
	}

	reader, err := zlib.NewReader(bytes.NewReader(m.Body))
	if err != nil || method != "application/x-gzip" { // kombu's name for zlib
		return errors.New("its body has another compression than zlib")
	}

	m.Body, err = io.ReadAll(io.LimitReader(reader, inflatedBytesMax+1))
	if err != nil {
		return errForm
	}
	if len(m.Body) > inflatedBytesMax {
		return fmt.Errorf("its body has more than %d MiB", inflatedBytesMax>>20)
	}
	return nil
}

// search collects the names of tasks, and a reason why some may be missing.
type search struct {
	tasks []string
	err   error
}

// options searches values that Celery reads. It moves them between options, headers and keywords, so one rule covers all.
func (s *search) options(value any) {
	fields, isObject := value.(object)
	if value != nil && !isObject { // Python would make a dict of a list of pairs
		s.err = errForm
	}

	for _, name := range slices.Sorted(maps.Keys(fields)) {
		switch name {
		case "task", "tasks", "header", "body", "chain", "chord", "callback", "callbacks", "errbacks", "link", "link_error":
			s.signatures(fields[name])
		case "options", "headers", "kwargs", "properties", "stamps":
			s.options(fields[name])
		case "subtask_type", "__type__": // it would decode to something else
			s.err = errForm
		case largeValue:
			s.err = errLarge
		}
	}
}

// signatures searches a signature, the name of a task, or a list of these.
func (s *search) signatures(value any) {
	switch value := value.(type) {
	case nil:
	case string:
		if strings.HasPrefix(value, builtIn) && value != "celery.accumulate" { // a result could become its task
			s.err = fmt.Errorf("%.100q follows another task", value)
		}
		s.tasks = append(s.tasks, value)
	case []any:
		for _, element := range value {
			s.signatures(element)
		}
	case object:
		s.signature(value)
	default:
		s.err = errForm
	}
}

func (s *search) signature(whole object) {
	task, isNamed := whole["task"].(string)
	kind, _ := whole["subtask_type"].(string)

	rest := maps.Clone(whole)
	delete(rest, "subtask_type")

	switch {
	case task == builtIn+kind && slices.Contains([]string{"chain", "group", "chord"}, kind):
		delete(rest, "task") // Celery sends only the members
	case isNamed && whole["subtask_type"] == nil:
		delete(rest, "kwargs") // they belong to the application
	default:
		s.err = errForm
	}
	s.options(rest)
}

// arguments searches the arguments of a built-in task.
func (s *search) arguments(function string, m message) {
	if m.ID == "" { // without it, headers replace the arguments
		s.err = errForm
	}

	if isLarge(m.Kwargs) || slices.ContainsFunc(m.Args, isLarge) || isLarge(m.Kwargs["task"]) {
		s.err = errLarge
	}

	switch function {
	case "celery.chord_unlock":
		s.signatures(m.argument(1, "callback"))
	case "celery.map", "celery.starmap":
		called, _ := m.argument(0, "task").(object)
		if called == nil || called["subtask_type"] != nil {
			s.err = errForm
		}
		s.signatures(called["task"])
	case "celery.accumulate", "celery.backend_cleanup":
	default:
		s.err = fmt.Errorf("%s can start any task", function)
	}
}

func (m *message) argument(position int, name string) any {
	if position < len(m.Args) {
		return m.Args[position]
	}
	return m.Kwargs[name]
}
