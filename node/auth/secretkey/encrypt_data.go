package secretkey

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/python/secretmask"
)

// growthMax is how many bytes references may add to a string, a list or an object. Beyond that, one stands for all of it.
const growthMax = 32 << 10

// ErrSecretInName says that a secret is in the name of an argument, where no reference can stand.
var ErrSecretInName = errors.New("the name of an argument contains a secret")

// Encrypter puts references in place of the secrets in data. With one key, the same data always gives the same result, so
// that comparisons of data need no key.
//
// It also encrypts text that looks like a reference. So the leader never decrypts a reference that a client has copied from the log.
type Encrypter struct {
	Secrets secretmask.Mask
	// Key is called only for data that needs it.
	Key func() (Key, error)
}

// Arguments encrypts the secrets in an object, and all of the members that confidential names. Data without any comes back
// unchanged. So does anything but an object, which its reader refuses.
func (e Encrypter) Arguments(data jsontext.Value, confidential []string) (jsontext.Value, error) {
	if data.Kind() != jsontext.KindBeginObject || len(confidential) == 0 && !e.HasSecret(data) || !data.IsValid() {
		return data, nil
	}

	return MapMembers(data, func(name string, value jsontext.Value) (jsontext.Value, error) {
		switch {
		case e.nameHasSecret(name):
			return nil, ErrSecretInName
		case slices.Contains(confidential, name):
			return e.Confidential(name, value)
		}
		return e.Value(value)
	})
}

// Message is Arguments for the data of a message. A vendor cannot be asked to rename a field, so names get references too.
func (e Encrypter) Message(data jsontext.Value) (jsontext.Value, error) {
	result, err := e.Arguments(data, nil)
	if !errors.Is(err, ErrSecretInName) {
		return result, err
	}

	var members [][]byte
	shown := map[string]bool{} // people must get valid JSON, so no two names may look alike

	_, err = MapMembers(data, func(name string, value jsontext.Value) (_ jsontext.Value, err error) {
		quoted, _ := jsontext.AppendQuote(nil, name) // it was read from JSON
		if e.nameHasSecret(name) {
			quoted, err = e.inString(quoted)
		}
		if err == nil {
			value, err = e.Value(value)
		}
		if shown[string(encrypted.Mask(quoted))] {
			return nil, ErrSecretInName
		}

		shown[string(encrypted.Mask(quoted))] = true
		members = append(members, slices.Concat(quoted, []byte(":"), []byte(value)))
		return value, err
	})
	return slices.Concat([]byte("{"), bytes.Join(members, []byte(",")), []byte("}")), err
}

// Confidential encrypts all of a value, unless it is null. Executors mask its strings and numbers under the name.
func (e Encrypter) Confidential(name string, value jsontext.Value) (jsontext.Value, error) {
	if value.Kind() == jsontext.KindNull {
		return value, nil
	}

	p := e.patchOf(string(value))
	for _, text := range leavesOf(value) {
		p.addSecret(name, text)
	}
	return e.whole(p, value)
}

// Value encrypts the secrets in any valid JSON.
func (e Encrypter) Value(value jsontext.Value) (jsontext.Value, error) {
	if !e.HasSecret(value) {
		return value, nil
	}

	result, err := e.parts(value)
	if err != nil && !errors.Is(err, ErrSecretInName) {
		return nil, err
	}

	// A secret may be a number, or the text of a whole object.
	if err != nil || len(result)-len(value) > growthMax || len(e.Secrets.Find(string(encrypted.Mask(result)))) > 0 {
		return e.whole(e.patchOf(string(value)), value)
	}
	return result, nil
}

func (e Encrypter) parts(value jsontext.Value) (jsontext.Value, error) {
	switch value.Kind() {
	case jsontext.KindBeginObject:
		return e.Arguments(value, nil)
	case jsontext.KindBeginArray:
		return MapMembers(value, func(_ string, element jsontext.Value) (jsontext.Value, error) { return e.Value(element) })
	case jsontext.KindString:
		return e.inString(value)
	default:
		return value, nil
	}
}

func (e Encrypter) inString(value jsontext.Value) (jsontext.Value, error) {
	text, _ := jsontext.AppendUnquote(nil, value) // it is valid
	if encrypted.In(text) {
		return e.whole(e.patchOf(string(value)), value)
	}

	key, err := e.Key()
	if err != nil {
		return nil, err
	}

	replaced := e.Secrets.Replace(string(text), func(part string, found []secretmask.Place) string {
		var p patch
		for _, place := range found {
			p.addSecret(place.Variable, place.Plain)
		}

		p.addFill(part)
		return p.reference(key)
	})
	return jsontext.AppendQuote(nil, replaced)
}

// whole returns one reference in place of a value. p has the secrets in it.
func (e Encrypter) whole(p patch, value jsontext.Value) (jsontext.Value, error) {
	key, err := e.Key()
	if err != nil {
		return nil, err
	}

	if text, err := jsontext.AppendUnquote(nil, value); err == nil {
		p.addFill(string(text))
	} else {
		p.Result, _ = eventlog.NormalizeJSON(value) // it is valid
	}
	return jsontext.AppendQuote(nil, p.reference(key))
}

// patchOf returns a patch that has only the secrets in a text.
func (e Encrypter) patchOf(text string) (p patch) {
	for _, place := range e.Secrets.Find(text) {
		p.addSecret(place.Variable, place.Plain)
	}
	return p
}

// HasSecret says whether JSON has a secret, or text that looks like a reference.
func (e Encrypter) HasSecret(value jsontext.Value) bool {
	if bytes.Contains(value, []byte(`\u00`)) { // an escape may hide a reference
		if normal, err := eventlog.NormalizeJSON(value); err == nil {
			value = normal
		}
	}
	return encrypted.In(value) || !e.Secrets.None() && len(e.Secrets.Find(string(value))) > 0
}

func (e Encrypter) nameHasSecret(text string) bool {
	return encrypted.InString(text) || e.Secrets.InName(text) != ""
}

// addSecret must precede addFill.
func (p *patch) addSecret(name, value string) {
	if !slices.Contains(p.Texts, value) {
		p.Names = append(p.Names, name)
		p.Texts = append(p.Texts, value)
	}
}

func (p *patch) addFill(text string) {
	if !slices.Contains(p.Texts, text) {
		p.Texts = append(p.Texts, text)
	}
	p.Fills = append(p.Fills, slices.Index(p.Texts, text))
}

func (p patch) reference(key Key) string {
	plaintext, _ := json.Marshal(p, jsontext.AllowInvalidUTF8(true)) // it has only strings, numbers and valid JSON
	value := key.EncryptAlike(AssociatedData, string(plaintext))
	return encrypted.Value{KeyID: value.KeyID, Ciphertext: value.Ciphertext}.Reference()
}

// leavesOf returns the strings and numbers in a value, without the names of members.
func leavesOf(value jsontext.Value) (texts []string) {
	switch value.Kind() {
	case jsontext.KindString:
		text, _ := jsontext.AppendUnquote(nil, value) // it is valid
		return []string{string(text)}
	case jsontext.KindNumber:
		return []string{string(value)}
	case jsontext.KindBeginObject, jsontext.KindBeginArray:
		_, _ = MapMembers(value, func(_ string, member jsontext.Value) (jsontext.Value, error) {
			texts = append(texts, leavesOf(member)...)
			return member, nil
		})
		return texts
	default:
		return nil
	}
}

// MapMembers replaces the values in a valid object or list, and keeps their order. The elements of a list have no names.
func MapMembers(value jsontext.Value, replace func(name string, member jsontext.Value) (jsontext.Value, error)) (jsontext.Value, error) {
	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(value))
	encoder := jsontext.NewEncoder(&out)

	copyToken := func() string {
		token, _ := decoder.ReadToken()
		_ = encoder.WriteToken(token)
		return token.String()
	}

	copyToken()
	for decoder.PeekKind() != jsontext.KindEndObject && decoder.PeekKind() != jsontext.KindEndArray {
		name := ""
		if value.Kind() == jsontext.KindBeginObject {
			name = copyToken()
		}

		member, err := decoder.ReadValue()
		if err == nil {
			member, err = replace(name, member)
		}
		if err == nil {
			err = encoder.WriteValue(member)
		}
		if err != nil {
			return nil, err
		}
	}
	copyToken()

	return bytes.TrimSpace(out.Bytes()), nil
}
