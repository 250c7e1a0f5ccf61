package textfile

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
)

// ParseJSON returns JSON in its shortest form. An error names what it is, and gives an example.
func ParseJSON(what string, text []byte, example string) (jsontext.Value, error) {
	v := jsontext.Value(bytes.Clone(text))
	if err := v.Compact(jsontext.AllowDuplicateNames(true)); err != nil {
		return nil, cmderr.Usagef("%s is not JSON (%s): %s", what, JSONFault(text, err), example)
	}
	return v, nil
}
