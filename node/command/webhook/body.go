package webhook

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// readBody returns a body as a JSON object or list. It recognises JSON by its first character, as vendors also send it as
// text/plain, and curl as a form.
func readBody(post api.HookPost) (jsontext.Value, error) {
	kind, params, _ := mime.ParseMediaType(http.Header(post.Header).Get("Content-Type")) // an invalid type is an unknown one
	text, err := toUTF8(string(post.Body), params["charset"])
	if err != nil {
		return nil, err
	}
	text = strings.TrimSpace(text)

	switch {
	case text == "":
		return jsontext.Value("{}"), nil
	case text[0] == '{' || text[0] == '[':
		return readJSON(text)
	case kind == "application/x-www-form-urlencoded":
		if fields, err := url.ParseQuery(strings.ReplaceAll(text, ";", "%3B")); err == nil {
			return readForm(fields, params["charset"])
		}
	case kind == "multipart/form-data":
		if form, err := multipart.NewReader(bytes.NewReader(post.Body), params["boundary"]).ReadForm(int64(len(post.Body))); err == nil {
			return readForm(form.Value, params["charset"])
		}
	}
	return nil, api.Errorf(api.Invalid, "", "the body is neither a JSON object or list, nor a form: let the vendor send one of these, without compression")
}

// readJSON replaces broken characters, which vendors make when they cut a text. It leaves duplicate fields to dataOf, so that
// they spoil only their own element of a batch.
func readJSON(text string) (jsontext.Value, error) {
	value := jsontext.Value(text)
	if err := value.Format(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)); err != nil {
		return nil, api.Errorf(api.Invalid, "", "the body is not valid JSON (%v): correct it", err)
	}
	return value, nil
}

// readForm makes a list of a field that comes several times. GitHub and Slack send JSON in the single field payload.
func readForm(encoded url.Values, charset string) (jsontext.Value, error) {
	fields, err := formToUTF8(encoded, cmp.Or(charset, encoded.Get("_charset_"), encoded.Get("charset")))
	if err != nil {
		return nil, err
	}
	if payload := fields.Get("payload"); len(fields) == 1 && strings.HasPrefix(payload, "{") {
		return readJSON(payload)
	}

	data := map[string]any{}
	for name, values := range fields {
		data[name] = values
		if len(values) == 1 {
			data[name] = values[0]
		}
	}

	text, err := json.Marshal(data, json.Deterministic(true))
	if err != nil {
		return nil, api.Errorf(api.Invalid, "", "the form is not in UTF-8: choose that encoding at the vendor")
	}
	return text, nil
}

func formToUTF8(encoded url.Values, charset string) (url.Values, error) {
	fields := url.Values{}
	for name, values := range encoded {
		name, err := toUTF8(name, charset)
		if err != nil {
			return nil, err
		}

		for _, value := range values {
			value, err := toUTF8(value, charset)
			if err != nil {
				return nil, err
			}
			fields.Add(name, value)
		}
	}
	return fields, nil
}

// asObject puts a list into the field items, and a plain value into the field value.
func asObject(value jsontext.Value) jsontext.Value {
	switch value.Kind() {
	case jsontext.KindBeginObject:
		return value
	case jsontext.KindBeginArray:
		return jsontext.Value(`{"items":` + string(value) + `}`)
	default:
		return jsontext.Value(`{"value":` + string(value) + `}`)
	}
}

// dataOf returns the data of the message for a body or an element.
func dataOf(value jsontext.Value) (jsontext.Value, error) {
	data := asObject(value)
	if !data.IsValid() {
		return nil, api.Errorf(api.Invalid, "", "the JSON is not valid (%v): correct it", json.Unmarshal(data, new(jsontext.Value)))
	}
	return data, nil
}
