package eventlog

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"regexp"

	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// MaskedPlace matches a mask together with the asterisks beside it, since the masked string cannot tell them apart.
var MaskedPlace = regexp.MustCompile(`\*{3,}`)

// AsData returns a result in the form of data: with a reference to its mask in each masked place. It needs no key.
func (all Masks) AsData(result jsontext.Value) jsontext.Value {
	switch {
	case len(all) == 0:
		return result
	case len(all[0].At) == 0:
		return all[0].asData(result)
	}

	var list []jsontext.Value
	_ = json.Unmarshal(result, &list) // call_each has made it

	for n, masks := range all.ByElement() {
		if n >= 0 && n < len(list) {
			list[n] = masks.AsData(list[n])
		}
	}

	data, _ := json.Marshal(list) // its elements are JSON
	return data
}

func (m *Mask) asData(result jsontext.Value) jsontext.Value {
	next := encrypted.Value{KeyID: m.KeyID, Ciphertext: m.Ciphertext}
	refer := func(string) string {
		reference := next.Reference()
		next.Part++
		return reference
	}

	if m.Whole {
		return jsontext.Value(`"` + next.Reference() + `"`)
	}

	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(result))
	encoder := jsontext.NewEncoder(&out)

	for {
		token, err := decoder.ReadToken()
		if err != nil {
			return bytes.TrimSpace(out.Bytes())
		}

		if token.Kind() == jsontext.KindString {
			text := token.String()
			referring := MaskedPlace.ReplaceAllStringFunc(text, refer) // the code's own asterisks count, too
			if m.Hides(text) {
				token = jsontext.String(referring)
			}
		}
		_ = encoder.WriteToken(token) // it was just read
	}
}
