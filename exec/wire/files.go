package wire

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
)

// Files are the further files of a function: the JSON of an object from path to text, or "" without files. The executor
// only compares them and passes them on. As one string they cost a warm run nothing, however many they are.
type Files string

// FilesOf encodes texts by their paths.
func FilesOf(texts map[string]string) Files {
	if len(texts) == 0 {
		return ""
	}
	raw, _ := json.Marshal(texts, json.Deterministic(true), jsontext.AllowInvalidUTF8(true)) // strings cannot fail
	return Files(raw)
}

// MarshalJSONTo writes the object.
func (f Files) MarshalJSONTo(e *jsontext.Encoder) error {
	if f == "" {
		return e.WriteValue(jsontext.Value("{}"))
	}
	return e.WriteValue(jsontext.Value(f))
}

// UnmarshalJSONFrom reads the object.
func (f *Files) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	var texts map[string]string
	err := json.UnmarshalDecode(d, &texts)
	*f = FilesOf(texts)
	return err
}
