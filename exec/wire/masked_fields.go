package wire

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Bounds of a warning of masked fields, which events store.
const (
	maskedFieldsMax = 3
	maskedNameMax   = 80 // in characters
)

// MaskedFields words the warning for data that has *** in place of a secret. Its zero value is empty.
type MaskedFields struct{ fields map[string]bool }

// Add notes a field with the names of its secrets. In a path, "[]" is any element of a list, so all rows have one name.
func (m *MaskedFields) Add(path []string, secrets string) {
	var field strings.Builder
	for _, name := range path {
		if field.Len() > 0 && name != "[]" {
			field.WriteByte('.')
		}
		fmt.Fprintf(&field, "%.*s", maskedNameMax, name)
	}

	if m.fields == nil {
		m.fields = map[string]bool{}
	}
	m.fields[fmt.Sprintf("%.*s (the secret %.*s)", maskedNameMax, field.String(), maskedNameMax, secrets)] = true
}

// Warning continues a sentence whose subject has passed the fields on. It is "" without fields.
func (m *MaskedFields) Warning() string {
	if len(m.fields) == 0 {
		return ""
	}

	fields := slices.Sorted(maps.Keys(m.fields))
	named := strings.Join(fields[:min(len(fields), maskedFieldsMax)], ", ")
	if len(fields) > maskedFieldsMax {
		named += fmt.Sprintf(" and %d more", len(fields)-maskedFieldsMax)
	}

	return "passes on *** in " + named + ": if the receiver needs the value, let it read the secret from os.environ; " +
		"if the value is not confidential, store it with belfry variable set"
}
