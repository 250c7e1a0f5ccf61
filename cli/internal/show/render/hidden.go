package render

import (
	"encoding/json/jsontext"
	"slices"
)

// Hidden stands for a content that the caller's role may not see. An empty cell would look like an empty value.
const Hidden = "(hidden)"

// OrHidden returns the text of a field, or Hidden if its record hides it.
func OrHidden(text, name string, hidden []string) string {
	if slices.Contains(hidden, name) {
		return Hidden
	}
	return text
}

// markHidden puts Hidden into the empty fields that a record names in its field hidden.
func markHidden(record jsontext.Value, fields []field) {
	named, _ := Decode[struct {
		Hidden []string `json:"hidden"`
	}](record) // a user may have a free field of this name, with any type
	for n, f := range fields {
		if slices.Contains(named.Hidden, f.name) && slices.Contains([]string{`""`, "null", "{}", "[]"}, string(f.value)) {
			fields[n].value = jsontext.Value(`"` + Hidden + `"`)
		}
	}
}
