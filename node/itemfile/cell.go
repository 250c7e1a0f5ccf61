package itemfile

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
)

// The words for booleans include those that Excel writes in several languages.
var (
	trueWords  = regexp.MustCompile(`(?i)^(true|t|yes|y|on|1|wahr|ja|vrai|oui|verdadero|verdadeiro|vero|waar)$`)
	falseWords = regexp.MustCompile(`(?i)^(false|f|no|n|off|0|falsch|nein|faux|non|falso|onwaar|nee)$`)
)

var (
	plainNumber     = regexp.MustCompile(`^(\d*)(?:[.,](\d+))?([eE][+-]?\d{1,3})?$`)
	ambiguousNumber = regexp.MustCompile(`^[1-9]\d{0,2}[.,]\d{3}$`)
	commaGroups     = regexp.MustCompile(`^[1-9]\d{0,2}(,\d{3})+(\.\d+)?$`)
	otherGroups     = regexp.MustCompile(`^[1-9]\d{0,2}((\.\d{3})+(,\d+)?|([\p{Zs}'’]\d{3})+([.,]\d+)?)$`)
)

// valueOf converts a cell to a type of [api.Parameter] other than string. The error continues a sentence about the cell.
func (f *File) valueOf(cell, kind string) (jsontext.Value, error) {
	switch kind {
	case "boolean":
		if !trueWords.MatchString(cell) && !falseWords.MatchString(cell) {
			return nil, errors.New("is not a bool: write true or false")
		}
		return encode(trueWords.MatchString(cell)), nil
	case "array":
		return jsonOf(cell, "a list", `["a", "b"]`)
	case "object":
		return jsonOf(cell, "a dict", `{"name": "value"}`)
	}
	return f.numberOf(cell, kind == "integer")
}

func jsonOf(cell, what, example string) (jsontext.Value, error) {
	value := jsontext.Value(cell)
	if !value.IsValid() || value.Kind() != jsontext.Value(example).Kind() {
		return nil, fmt.Errorf("is not %s: write it like %s", what, example)
	}
	return value, nil
}

// numberOf works on the digits, so that it rounds nothing.
func (f *File) numberOf(cell string, whole bool) (jsontext.Value, error) {
	sign := ""
	digits := strings.TrimPrefix(cell, "+")
	if rest, negative := strings.CutPrefix(strings.Replace(cell, "−", "-", 1), "-"); negative {
		sign = "-"
		digits = rest
	}

	switch {
	case !ambiguousNumber.MatchString(digits):
		digits = withoutGroups(digits)
	case whole || !f.pointIsDecimal || strings.Contains(digits, ","):
		return nil, errors.New("may have decimals or a thousands separator: remove the separator, or add a fourth decimal")
	}

	part := plainNumber.FindStringSubmatch(digits)
	if part == nil || part[1]+part[2] == "" {
		return nil, errors.New("is not a number: write it like 1200, without a unit")
	}

	number := sign + cmp.Or(strings.TrimLeft(part[1], "0"), "0")
	if whole {
		if strings.Trim(part[2], "0") != "" || part[3] != "" { // a spreadsheet that writes 1.23E+15 has dropped digits
			return nil, errors.New("is not an int: write a whole number with all its digits")
		}
		return jsontext.Value(number), nil
	}

	number += "." + cmp.Or(part[2], "0") + part[3]
	if _, err := strconv.ParseFloat(number, 64); err != nil {
		return nil, errors.New("is too large for a float: correct it")
	}
	return jsontext.Value(number), nil
}

// withoutGroups removes thousands separators.
func withoutGroups(digits string) string {
	if !commaGroups.MatchString(digits) && !otherGroups.MatchString(digits) {
		return digits
	}

	mark, _ := utf8.DecodeRuneInString(strings.TrimLeft(digits, "0123456789"))
	return strings.ReplaceAll(digits, string(mark), "")
}
