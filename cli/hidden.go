package cli

import (
	"slices"

	"github.com/go-json-experiment/json/jsontext"
)

// hiddenText stands for a content that the caller's role may not see. An empty cell would look like an empty value.
const hiddenText = "(hidden)"

// orHidden returns the text of a field, or hiddenText if its record hides it.
func orHidden(text, name string, hidden []string) string {
	if slices.Contains(hidden, name) {
		return hiddenText
	}
	return text
}

// markHidden puts hiddenText into the empty fields that a record names in its field hidden.
func markHidden(record jsontext.Value, fields []field) {
	named, _ := decode[struct {
		Hidden []string `json:"hidden"`
	}](record) // a user may have a free field of this name, with any type
	for n, f := range fields {
		if slices.Contains(named.Hidden, f.name) && slices.Contains([]string{`""`, "null", "{}", "[]"}, string(f.value)) {
			fields[n].value = jsontext.Value(`"` + hiddenText + `"`)
		}
	}
}
