package expression

import (
	"encoding/json/jsontext"
	"errors"

	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// Cipher lets expressions read the encrypted values of messages, signals and data. A secret may be an ordinary value, such as a
// shop's domain, and a vendor cannot be asked to leave it out. A Cipher belongs to one Scope.
type Cipher interface {
	// Decrypt returns JSON with its true values.
	Decrypt(value jsontext.Value) (jsontext.Value, error)
	// Encrypt encrypts the stored secrets in JSON, and all that Decrypt has found.
	Encrypt(value jsontext.Value) (jsontext.Value, error)
	// Mask masks the same secrets in a text.
	Mask(text string) string
	// CheckKey refuses a part of a key that has a stored secret.
	CheckKey(text string) error
}

// SetCipher must precede Withhold. Without a cipher, expressions only pass encrypted values on.
func (s *Scope) SetCipher(c Cipher) { s.cipher = c }

// runDecrypted is for a program that has tried to read an encrypted value. Its value is encrypted again, as the result of code is.
func (p program) runDecrypted(s *Scope, refusal error) (any, error) {
	decrypted, err := s.withTrueValues()
	if err != nil {
		return nil, err
	}
	if decrypted == nil {
		return nil, refusal
	}

	value, err := p.runOnce(decrypted)
	if err != nil {
		return nil, s.masked(err)
	}

	actual, err := trueJSON(s.cipher, value)
	if err != nil {
		return nil, err
	}

	data, err := s.cipher.Encrypt(actual)
	if err != nil || !encrypted.In(data) {
		return value, err
	}
	return ValueOfData(data), nil
}

// masked returns an error that quotes no secret.
func (s *Scope) masked(err error) error {
	if missing, ok := errors.AsType[*MissingError](err); ok {
		return &MissingError{Path: s.cipher.Mask(missing.Path), Null: missing.Null}
	}
	if text := s.cipher.Mask(err.Error()); text != err.Error() {
		return errors.New(text)
	}
	return err
}

// trueJSON is encode with true values in place of the references.
func trueJSON(c Cipher, value any) (jsontext.Value, error) {
	encoded, err := encode(value)
	if err != nil {
		return nil, err
	}
	return c.Decrypt(encoded)
}

// withTrueValues returns a copy of the scope in which only results are withheld, or nil if nothing else was.
func (s *Scope) withTrueValues() (*Scope, error) {
	if s.decrypter == nil {
		s.decrypter = &decrypter{cipher: s.cipher, variables: map[string]any{}}
	}
	d := s.decrypter

	decrypted := *s
	decrypted.Event = d.variable("event", s.Event)
	decrypted.Delivery = d.variable("delivery", s.Delivery)
	decrypted.Data = d.variable("data", s.Data)
	decrypted.Item = d.value(s.Item)

	decrypted.Steps = make(map[string]any, len(s.Steps))
	for name, step := range s.Steps {
		decrypted.Steps[name] = d.variable("steps."+name, step)
	}

	if d.err != nil || !d.hasDecrypted {
		return nil, d.err
	}
	return &decrypted, nil
}

// decrypter copies the variables of a scope.
type decrypter struct {
	cipher       Cipher
	variables    map[string]any // so that each element of a step does not copy them again
	hasDecrypted bool
	err          error
}

func (d *decrypter) variable(name string, value any) any {
	if _, isKnown := d.variables[name]; !isKnown {
		d.variables[name] = d.value(value)
	}
	return d.variables[name]
}

func (d *decrypter) value(value any) any {
	switch v := value.(type) {
	case withheld:
		if v.isOfData() {
			return d.decrypt(v)
		}
	case []any:
		list := make([]any, len(v))
		for n := range v {
			list[n] = d.value(v[n])
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(v))
		for name, member := range v {
			if w, ok := member.(withheld); ok && w.isName && w.isOfData() {
				name, _ = d.decrypt(w).(string)
				member = w.member
			}
			object[name] = d.value(member)
		}
		return object
	}
	return value
}

func (d *decrypter) decrypt(w withheld) any {
	actual, err := trueJSON(d.cipher, w)
	if err != nil {
		d.err = err
		return nil
	}

	d.hasDecrypted = true
	return Value(actual)
}

// isOfData is false for a part of a result. The code that has made it can return what expressions need in another field.
func (h *hidden) isOfData() bool { return h.mask == nil && h.reason == "" }

// keyPart returns the text of a value in a key. An encrypted part of a message may be no secret any more, so that a replay works.
func (s *Scope) keyPart(value any) (string, error) {
	w, isWithheld := value.(withheld)
	isMessage := s.Event != nil && len(s.secrets) == 0 // other values may be confidential without being a stored secret
	if !isWithheld || !isMessage || s.cipher == nil {
		return textOf(value, true)
	}

	actual, err := trueJSON(s.cipher, w)
	if err != nil {
		return "", err
	}

	text, err := textOf(Value(actual), true)
	if err != nil {
		return "", err
	}
	return text, s.cipher.CheckKey(text)
}

// cipherOf returns the cipher of the result that has caused an error, or nil. Functions do not see their scope.
func cipherOf(err error) Cipher {
	if w, ok := errors.AsType[withheld](err); ok {
		return w.cipher
	}
	return nil
}

// jsonText takes the error of writing a value as JSON within a text. If the value has a secret, it returns that text
// encrypted. The references themselves cannot stand there, since a true value may need escapes.
func jsonText(c Cipher, value any, refusal error, format ...jsontext.Options) (any, error) {
	if _, isWithheld := errors.AsType[withheld](refusal); !isWithheld || c == nil {
		return nil, refusal
	}

	encoded, err := encode(value)
	if err != nil {
		return nil, err
	}

	actual, err := c.Decrypt(encoded)
	if err != nil {
		return nil, err
	}

	_ = actual.Format(format...)                   // it is valid
	quoted, _ := jsontext.AppendQuote(nil, actual) // likewise

	data, err := c.Encrypt(quoted)
	if err != nil {
		return nil, err
	}

	// A secret is not found again if it has been escaped too often.
	text, isEncrypted := ValueOfData(data).(withheld)
	if !isEncrypted || text.places < len(encrypted.Values(encoded)) {
		return nil, refusal
	}
	text.whole = false
	return text, nil
}
