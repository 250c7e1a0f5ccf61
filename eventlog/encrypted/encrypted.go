// Package encrypted reads and writes the references that stand for secrets within the strings of data. They travel with
// each copy of the data, so code that only moves data needs no key, and need not know of them.
//
// A reference is ***[belfry:PART:KEY:CIPHERTEXT]. It needs no escapes in JSON. It is part of the event format.
package encrypted

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
)

const (
	// Masked is what people see in place of a reference.
	Masked = "***"
	// prefix begins each reference.
	prefix = Masked + "[belfry:"
)

var reference = regexp.MustCompile(`\*\*\*\[belfry:(\d{1,9}):([0-9a-f]*):([A-Za-z0-9+/=]*)\]`)

// Value is what a reference says.
type Value struct {
	// KeyID and Ciphertext are as in eventlog.Mask. Both are empty if the true value is lost.
	KeyID      string
	Ciphertext string
	// Part counts the masked places of the value for which the ciphertext was made, from 0.
	Part int
}

// Reference returns the text that stands for the value.
func (v Value) Reference() string {
	return prefix + strconv.Itoa(v.Part) + ":" + v.KeyID + ":" + v.Ciphertext + "]"
}

// In says whether JSON or other text has a reference.
func In(text []byte) bool { return bytes.Contains(text, []byte(prefix)) && reference.Match(text) }

// InString is In for a string.
func InString(text string) bool { return strings.Contains(text, prefix) && reference.MatchString(text) }

// Parse reads a text that is one reference, and nothing else.
func Parse(text string) (v Value, ok bool) {
	fields := reference.FindStringSubmatch(text)
	if fields == nil || fields[0] != text {
		return v, false
	}

	part, _ := strconv.Atoi(fields[1]) // it has few digits
	return Value{KeyID: fields[2], Ciphertext: fields[3], Part: part}, true
}

// Values returns what the references in a text say, in their order.
func Values(text []byte) (values []Value) {
	Replace(text, func(v Value) string {
		values = append(values, v)
		return ""
	})
	return values
}

// Replace replaces each reference with what the function returns for it. Without references, it returns the same slice.
func Replace(text []byte, with func(Value) string) []byte {
	if !bytes.Contains(text, []byte(prefix)) {
		return text
	}

	return reference.ReplaceAllFunc(text, func(found []byte) []byte {
		v, _ := Parse(string(found))
		return []byte(with(v))
	})
}

// Mask returns JSON or other text as people see it. It returns the same slice if there is no reference.
func Mask(text []byte) []byte { return Replace(text, func(Value) string { return Masked }) }

// MaskString is Mask for a string.
func MaskString(text string) string {
	if !InString(text) {
		return text
	}
	return string(Mask([]byte(text)))
}
