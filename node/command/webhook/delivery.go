package webhook

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"net/http"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Delivery returns the headers and the body fields that a hook names, as rules read them. It is nil if the hook names none.
func Delivery(spec eventlog.HookSpec, post api.HookPost) (jsontext.Value, error) {
	if spec.Headers == "" && spec.BodyFields == "" {
		return nil, nil
	}

	fields, err := namedFields(spec.BodyFields, post)
	if err != nil {
		return nil, err
	}

	delivery, err := json.Marshal(map[string]any{"headers": namedHeaders(spec.Headers, post.Header), "body": fields}, json.Deterministic(true))
	if err != nil {
		return nil, api.Errorf(api.Invalid, "body_fields", "the JSON is not valid (%v): correct it", err)
	}
	return delivery, nil
}

// namedHeaders joins the values of a repeated header with commas, as HTTP defines.
func namedHeaders(names string, all http.Header) map[string]string {
	named := map[string]string{}
	for _, name := range SplitNames(names) {
		value := cmp.Or(strings.Join(all.Values(name), ", "), headerValue(all, name))
		if value != "" {
			named[strings.ToLower(name)] = strings.ToValidUTF8(value, "\uFFFD")
		}
	}
	return named
}

func namedFields(names string, post api.HookPost) (map[string]jsontext.Value, error) {
	if names == "" {
		return nil, nil
	}

	body, err := readBody(post)
	if err != nil {
		return nil, err
	}

	all := fieldsOf(body)
	named := map[string]jsontext.Value{}
	for _, name := range SplitNames(names) {
		if value := all[name]; value != nil {
			named[name] = value
		}
	}
	return named, nil
}
