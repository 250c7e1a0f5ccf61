package hook

import (
	"bytes"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Message turns a delivery into a message, whose subject begins with the words of the hook's. The caller must check it like
// any other message.
func Message(spec eventlog.HookSpec, post api.HookPost) (m api.Message, err error) {
	header := http.Header(post.Header)
	if m.Data, err = readBody(header.Get("Content-Type"), post.Body); err != nil {
		return m, err
	}
	m.Subject = spec.Subject
	if spec.SubjectFrom != "" {
		rest, kind := find(spec.SubjectFrom, header, m.Data)
		if rest == "" || kind != jsontext.KindString {
			return m, api.Errorf(api.Invalid, "subject_from", "the delivery has no text in %s: send one, or change the hook's subject_from", spec.SubjectFrom)
		}
		m.Subject += "." + rest
	}
	if spec.IDFrom != "" {
		if m.ID, _ = find(spec.IDFrom, header, m.Data); m.ID == "" {
			return m, api.Errorf(api.Invalid, "id_from", "the delivery has no text or number in %s: send one, or change the hook's id_from", spec.IDFrom)
		}
	}
	return m, nil
}

// find returns the string or the number at header.NAME or body.a.b. For other values the text is empty.
func find(part string, header http.Header, value jsontext.Value) (text string, kind jsontext.Kind) {
	if name, found := strings.CutPrefix(part, "header."); found {
		return strings.ToValidUTF8(header.Get(name), "\uFFFD"), jsontext.KindString
	}
	for _, name := range strings.Split(part, ".")[1:] {
		value = member(value, name)
	}
	if value.Kind() == jsontext.KindNumber {
		return string(value), jsontext.KindNumber
	}
	_ = json.Unmarshal(value, &text) // only a string has a text
	return text, value.Kind()
}

// member returns a field of an object, or an element of a list by its number. It returns nil for a missing one.
func member(of jsontext.Value, name string) jsontext.Value {
	var list []jsontext.Value
	if n, err := strconv.Atoi(name); err == nil && json.Unmarshal(of, &list) == nil && n >= 0 && n < len(list) {
		return list[n]
	}
	var fields map[string]jsontext.Value
	_ = json.Unmarshal(of, &fields) // only an object has fields
	return fields[name]
}

// readBody returns a body as a JSON object. It recognises JSON by its first character, as vendors also send it as text/plain,
// and curl as a form.
func readBody(contentType string, body []byte) (jsontext.Value, error) {
	text := bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\uFEFF")))
	kind, params, _ := mime.ParseMediaType(contentType) // an invalid type is an unknown one
	switch {
	case len(text) == 0:
		return jsontext.Value("{}"), nil
	case text[0] == '{' || text[0] == '[':
		return readJSON(text)
	case kind == "application/x-www-form-urlencoded":
		if fields, err := url.ParseQuery(strings.ReplaceAll(string(text), ";", "%3B")); err == nil {
			return readForm(fields)
		}
	case kind == "multipart/form-data":
		if form, err := multipart.NewReader(bytes.NewReader(body), params["boundary"]).ReadForm(int64(len(body))); err == nil {
			return readForm(form.Value)
		}
	}
	return nil, api.Errorf(api.Invalid, "", "the body is neither a JSON object or list, nor a form: let the vendor send one of these, without compression")
}

// readJSON puts a list into the field items. It replaces broken characters, which vendors make when they cut a text.
func readJSON(text []byte) (jsontext.Value, error) {
	data := jsontext.Value(bytes.Clone(text))
	if err := data.Format(jsontext.AllowInvalidUTF8(true)); err != nil {
		return nil, api.Errorf(api.Invalid, "", "the body is not valid JSON (%v): correct it", err)
	}
	if data.Kind() == jsontext.KindBeginArray {
		return jsontext.Value(`{"items":` + string(data) + `}`), nil
	}
	return data, nil
}

// readForm makes a list of a field that comes several times. GitHub and Slack send JSON in the single field payload.
func readForm(fields url.Values) (jsontext.Value, error) {
	if payload := fields.Get("payload"); len(fields) == 1 && strings.HasPrefix(payload, "{") {
		return readJSON([]byte(payload))
	}
	data := map[string]any{}
	for name, values := range fields {
		if data[name] = values; len(values) == 1 {
			data[name] = values[0]
		}
	}
	text, err := json.Marshal(data, json.Deterministic(true))
	if err != nil {
		return nil, api.Errorf(api.Invalid, "", "the form is not in UTF-8: choose that encoding at the vendor")
	}
	return text, nil
}
