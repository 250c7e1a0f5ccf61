package render

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
)

// This file decodes JSON that may have invalid UTF-8 or duplicate names.

// Decode decodes a response.
func Decode[R any](raw jsontext.Value) (R, error) {
	var r R
	if err := json.Unmarshal(raw, &r, Lenient()); err != nil {
		return r, fmt.Errorf("the response cannot be read: %w: use the same version of belfry as the server, or -o json", err)
	}
	return r, nil
}

// Lenient returns options that accept what functions and callers may have stored.
func Lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}
