package command

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// withoutKombuTypes rewrites the values that Celery's JSON marks with a type to the forms of valstorm/_tasks/scalars.py.
// All other text stays, so keys keep their order and numbers their digits.
func withoutKombuTypes(value jsontext.Value) jsontext.Value {
	var plain jsontext.Value
	var copied int64 // how much of value is in plain
	var start int64  // of the last object that has begun

	d := jsontext.NewDecoder(bytes.NewReader(value))
	for {
		token, err := d.ReadToken()
		if err != nil { // the end, since stored data is valid
			return append(plain, value[copied:]...)
		}

		kind, length := d.StackIndex(d.StackDepth())
		isFirstName := kind == '{' && length == 1 && d.StackDepth() > 1 // the data itself stays an object
		switch {
		case token.Kind() == '{':
			start = d.InputOffset() - 1
		case isFirstName && start >= copied && token.String() == "__type__":
			marked, _ := jsontext.NewDecoder(bytes.NewReader(value[start:])).ReadValue()
			plain = append(plain, value[copied:start]...)
			plain = append(plain, plainForm(marked)...)
			copied = start + int64(len(marked))
		}
	}
}

// plainForm knows the types of kombu.utils.json. It leaves those alone that an application has registered.
func plainForm(marked jsontext.Value) jsontext.Value {
	var fields api.Fields
	if json.Unmarshal(marked, &fields) != nil || len(fields) != 2 || fields["__value__"] == nil {
		return marked
	}

	value := fields["__value__"]
	switch stringIn(fields["__type__"]) {
	case "datetime", "date", "time", "decimal", "base64":
		return value
	case "bytes":
		return api.JSON([]byte(stringIn(value)))
	case "uuid":
		if hex := stringIn(value, "hex"); len(hex) == 32 {
			return api.JSON(strings.Join([]string{hex[:8], hex[8:12], hex[12:16], hex[16:20], hex[20:]}, "-"))
		}
	}
	return marked
}

// stringIn returns the string at a path of field names, or "".
func stringIn(value jsontext.Value, path ...string) (text string) {
	for _, name := range path {
		value = pickFields(value, name)[name]
	}

	_ = json.Unmarshal(value, &text) // it may be absent
	return text
}
