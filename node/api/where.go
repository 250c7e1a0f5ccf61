package api

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
)

// Where selects items, runs or schedules by their data. Each entry is a path, such as customer.id, with the value that the data must
// have there. The value "5" finds the string "5" and the number 5; "true", "false" and "null" work likewise. A list in the
// data fits if one of its elements does.
//
// One request searches at most WhereRecordsMax items or runs. So a page may be short or empty and still have a Next.
type Where map[string]string

// UnmarshalJSONFrom also takes numbers, true, false and null as values.
func (w *Where) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	raw, err := d.ReadValue()
	if err != nil {
		return err
	}
	var fields map[string]jsontext.Value
	if json.Unmarshal(raw, &fields) != nil {
		return Errorf(Invalid, "where", `where must be an object: give paths and values, such as {"customer.id": 5}`)
	}
	*w = Where{}
	for _, path := range slices.Sorted(maps.Keys(fields)) {
		text := string(fields[path])
		switch fields[path].Kind() {
		case jsontext.KindBeginObject, jsontext.KindBeginArray:
			return Errorf(Invalid, "where", `%.50q has a list or an object as its value: give a string or a number for each path, such as {"customer.id": 5}`, path)
		case jsontext.KindString:
			_ = json.Unmarshal(fields[path], &text) // it was read before
		default:
		}
		(*w)[path] = text
	}
	return nil
}

// Check refuses an empty path, and more than WhereFieldsMax of them.
func (w Where) Check() error {
	if _, empty := w[""]; empty {
		return Errorf(Invalid, "where", "a path is empty: name a field of the data, such as email or customer.id")
	}
	if len(w) > WhereFieldsMax {
		return Errorf(Invalid, "where", "these are %d paths: give at most %d", len(w), WhereFieldsMax)
	}
	return nil
}
