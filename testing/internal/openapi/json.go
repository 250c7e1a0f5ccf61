package openapi

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"regexp"
	"strings"
)

// fieldDepth is the depth of components.schemas.Item.properties.name. One line for each field keeps diffs readable.
const fieldDepth = 5

// manualLink matches a Markdown link, which is relative to the reference and would lead nowhere from this document.
var manualLink = regexp.MustCompile(`\[([\w ]+)\]\([^)]+\)`)

// JSON returns the OpenAPI document.
func (d *Document) JSON() ([]byte, error) {
	compact, err := json.Marshal(d.root(), json.Deterministic(true))
	if err != nil {
		return nil, err
	}
	compact = manualLink.ReplaceAll(compact, []byte("$1"))

	text, err := indent(jsontext.NewDecoder(bytes.NewReader(compact)))
	return []byte(text + "\n"), err
}

// indent reads one value, and indents its objects down to fieldDepth.
func indent(in *jsontext.Decoder) (string, error) {
	if in.PeekKind() != jsontext.KindBeginObject || in.StackDepth() == fieldDepth {
		value, err := in.ReadValue()
		return string(value), err
	}

	margin := "\n" + strings.Repeat("  ", in.StackDepth())
	if _, err := in.ReadToken(); err != nil {
		return "", err
	}

	var members []string
	for in.PeekKind() == jsontext.KindString {
		name, err := indent(in)
		if err != nil {
			return "", err
		}
		value, err := indent(in)
		if err != nil {
			return "", err
		}
		members = append(members, margin+"  "+name+": "+value)
	}

	_, err := in.ReadToken()
	return "{" + strings.Join(members, ",") + margin + "}", err
}
