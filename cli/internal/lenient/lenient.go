// Package lenient decodes JSON that may have invalid UTF-8 or duplicate names.
package lenient

import (
	"fmt"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// Decode decodes a response.
func Decode[R any](raw jsontext.Value) (R, error) {
	var r R
	if err := json.Unmarshal(raw, &r, Options()); err != nil {
		return r, fmt.Errorf("the response cannot be read: %w: use the same version of belfry as the server, or -o json", err)
	}
	return r, nil
}

// Options accept what functions and callers may have stored.
func Options() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}
