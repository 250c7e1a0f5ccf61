package sheet

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// The words for booleans include those that Excel writes in several languages.
var (
	trueWords  = regexp.MustCompile(`(?i)^(true|t|yes|y|on|1|wahr|ja|vrai|oui|verdadero|verdadeiro|vero|waar)$`)
	falseWords = regexp.MustCompile(`(?i)^(false|f|no|n|off|0|falsch|nein|faux|non|falso|onwaar|nee)$`)
)

// cellReader converts one cell. Its errors continue a sentence about the cell.
type cellReader struct {
	cell
	field string
	forms *columnForms
}

func (r cellReader) valueAs(s *schema) (jsontext.Value, error) {
	switch {
	case s.takesText():
		return quote(r.text), nil
	case s.AnyOf != nil:
		return r.firstFitting(s.AnyOf)
	case s.Enum != nil:
		return r.choice(s.Enum)
	}

	switch s.Type {
	case "string":
		text, err := r.formatted(s.Format)
		return quote(text), err
	case "boolean":
		if !trueWords.MatchString(r.text) && !falseWords.MatchString(r.text) {
			return nil, errors.New("is not a bool: write true or false")
		}
		return encode(trueWords.MatchString(r.text)), nil
	case "integer":
		return r.numberAs(true, number.integer)
	case "number":
		return r.numberAs(false, number.float)
	case "array":
		return r.jsonAs(s, "a list", `["a", "b"]`)
	case "object":
		return r.jsonAs(s, "a dict", `{"name": "value"}`)
	}
	return nil, errors.New("is not empty: delete it")
}

// firstFitting asks a question of one alternative before it tries the next, which might read 1.200 in the wrong way.
func (r cellReader) firstFitting(alternatives []*schema) (jsontext.Value, error) {
	var first error
	for _, s := range alternatives {
		if s == nil || s.Type == "null" {
			continue
		}

		value, err := r.valueAs(s)
		if err == nil || about("", err).Field != "" {
			return value, err
		}
		first = cmp.Or(first, err)
	}
	return nil, cmp.Or(first, errors.New("is not empty: delete it"))
}

// choice takes the value of an enum in any case, unless that is ambiguous.
func (r cellReader) choice(values []jsontext.Value) (jsontext.Value, error) {
	var texts []string
	var similar []jsontext.Value

	for _, value := range values {
		text := cmp.Or(jsonsplit.Text(value), string(value))
		if text == r.text {
			return encode(value), nil
		}

		texts = append(texts, text)
		if strings.EqualFold(text, r.text) {
			similar = append(similar, value)
		}
	}

	if len(similar) != 1 {
		return nil, fmt.Errorf("is not one of its values: write one of %.300s", strings.Join(texts, ", "))
	}
	return encode(similar[0]), nil
}

func (r cellReader) numberAs(isWhole bool, write func(number) (string, error)) (jsontext.Value, error) {
	n, err := r.number(isWhole)
	if err != nil {
		return nil, err
	}

	text, err := write(n)
	return jsontext.Value(text), err
}

func (r cellReader) jsonAs(s *schema, what, example string) (jsontext.Value, error) {
	value := jsontext.Value(r.text)
	if !value.IsValid() || value.Kind() != jsontext.Value(example).Kind() {
		return nil, fmt.Errorf("is not %s: write it like %s", what, example)
	}
	return encode(value), s.check(value)
}
