package webhook

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Element is the message for one element of a batch, or the reason why the element cannot be a message.
type Element struct {
	Message api.Message
	Err     error
	// HasID says that the vendor has given the element, or its batch, an id.
	HasID bool
}

// ReadBatch is Message for a hook with Each. Every message gets an id, so that the batch can be sent again after a failure in
// its middle. request names this HTTP request, for elements that are new in every delivery.
func ReadBatch(spec eventlog.HookSpec, post api.HookPost, request string) ([]Element, error) {
	body, err := readBody(post)
	if err != nil {
		return nil, err
	}

	list, err := listAt(spec.Each, body)
	if err != nil {
		return nil, err
	}

	length := lengthOf(list)
	if length > api.HookElementsMax {
		return nil, api.Errorf(api.TooLarge, "each", "the batch has %d elements, more than %d: let the vendor send smaller batches", length, api.HookElementsMax)
	}

	b := batch{spec: spec, subject: find(spec.SubjectFrom, post.Header, body), seen: map[messageKey]jsontext.Value{}}
	shared := find(spec.IDFrom, post.Header, body).text
	switch {
	case shared != "": // the fields around the list may differ in a retry
		b.id = digest(append([]byte(shared), list...))
	case OptionalID(spec):
		b.id = digest([]byte(request))
	default:
		b.id = digest(body)
	}

	elements := make([]Element, length)
	for n, value := range elementsOf(list) {
		m, err := b.message(n, value.Clone())
		elements[n] = Element{Message: m, Err: err, HasID: shared != "" || !strings.HasPrefix(m.ID, b.id)}
	}
	return elements, nil
}

// listAt returns the list at a place. Some vendors send a single event without a list, and a form has its list in a string.
func listAt(place string, body jsontext.Value) (jsontext.Value, error) {
	value := body
	if place != eventlog.HookBody {
		value = valueAt(place, asObject(body))
	}

	switch kind := value.Kind(); {
	case string(body) == "{}":
		return jsontext.Value("[]"), nil
	case kind == jsontext.KindBeginArray:
		return value, nil
	case kind == jsontext.KindBeginObject:
		return jsontext.Value("[" + string(value) + "]"), nil
	}

	if text := findOne(place, nil, body).text; strings.HasPrefix(text, "[") {
		return readJSON(text)
	}
	return nil, api.Errorf(api.Invalid, "each", "the delivery has no list in %s: send one, or change the webhook's each", place)
}

// batch has what the elements of a delivery share.
type batch struct {
	spec    eventlog.HookSpec
	subject found  // for elements without their own
	id      string // for elements without their own, together with their position
	seen    map[messageKey]jsontext.Value
}

type messageKey struct{ subject, id string }

func (b *batch) message(position int, value jsontext.Value) (m api.Message, err error) {
	m.Data, err = dataOf(value)
	if err != nil {
		return m, err
	}

	m.Subject, err = subjectOf(b.spec, cmp.Or(find(b.spec.SubjectFrom, nil, m.Data), b.subject))
	if err != nil {
		return m, err
	}

	m.ID = cmp.Or(find(b.spec.IDFrom, nil, m.Data).text, b.id+"/"+strconv.Itoa(position))

	key := messageKey{m.Subject, m.ID}
	if first := b.seen[key]; first == nil {
		b.seen[key] = m.Data
	} else if !bytes.Equal(first, m.Data) { // within one batch, this is another event and not a retry
		m.ID += "/" + digest(m.Data)
	}
	return m, nil
}

// BatchPlace returns the value of Each for a delivery that looks like a batch, or "".
func BatchPlace(spec eventlog.HookSpec, post api.HookPost) string {
	if !bytes.ContainsRune(post.Body, '[') {
		return ""
	}

	body, _ := readBody(post) // a broken body has no fields
	if body.Kind() == jsontext.KindBeginArray && string(body) != "[]" {
		return eventlog.HookBody
	}

	for _, place := range []string{spec.SubjectFrom, spec.IDFrom} {
		list, _, readsFirst := strings.Cut(place, ".0.")
		if readsFirst && lengthOf(valueAt(list, body)) > 1 {
			return list
		}
	}

	fields := fieldsOf(body)
	for _, name := range []string{"events", "value", "entry", "Records"} { // other lists, such as the lines of an order, are parts of one event
		if bytes.HasPrefix(fields[name], []byte("[{")) {
			return eventlog.HookBody + "." + name
		}
	}
	return ""
}
