package confidential

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
)

// CutNames returns data without the names from its sender, and the parts that these name. During a deploy, the function may not have
// the setting yet: see valstorm/_confidential.py.
func CutNames(data jsontext.Value) (jsontext.Value, Parts) {
	if !eventlog.HasConfidentialNames(data) {
		return data, nil
	}

	var names []string
	members := membersOf(data)
	if json.Unmarshal(members[eventlog.ConfidentialNames], &names) != nil {
		return data, nil
	}

	s := search{parts: Parts{}}
	s.named(names, "", members)
	return withoutMember(data, eventlog.ConfidentialNames), s.parts
}

// withoutMember takes a valid object, and keeps the order of the other members.
func withoutMember(object jsontext.Value, name string) jsontext.Value {
	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(object))
	encoder := jsontext.NewEncoder(&out)

	_, _ = decoder.ReadToken()
	_ = encoder.WriteToken(jsontext.BeginObject)

	for decoder.PeekKind() == jsontext.KindString {
		token, _ := decoder.ReadToken()
		key := token.String()
		value, _ := decoder.ReadValue()

		if key != name {
			_ = encoder.WriteToken(jsontext.String(key))
			_ = encoder.WriteValue(value)
		}
	}

	_ = encoder.WriteToken(jsontext.EndObject)
	return bytes.TrimSpace(out.Bytes())
}
