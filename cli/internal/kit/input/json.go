package input

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
)

// ParseJSON returns JSON in its shortest form. An error names what it is, and gives an example.
func ParseJSON(what string, text []byte, example string) (jsontext.Value, error) {
	v := jsontext.Value(bytes.Clone(text))
	if err := v.Compact(jsontext.AllowDuplicateNames(true)); err != nil {
		return nil, Usagef("%s is not JSON (%s): %s", what, JSONFault(text, err), example)
	}
	return v, nil
}

// JSONFault returns the parser's message about a text that is not JSON. It names the line if the text has several.
func JSONFault(text []byte, err error) string {
	content := bytes.TrimSpace(text)
	syntax, isSyntax := errors.AsType[*jsontext.SyntacticError](err)

	switch {
	case len(content) == 0:
		return "it is empty"
	case !isSyntax:
		return err.Error()
	case !bytes.Contains(content, []byte("\n")):
		return syntax.Err.Error()
	}

	before := text[:min(int(syntax.ByteOffset), len(text))]
	return fmt.Sprintf("line %d: %v", 1+bytes.Count(before, []byte("\n")), syntax.Err)
}
