package secretkey

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"io"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
)

// DecryptData returns data with the true value in place of each reference, and the secrets in it. Its errors are those of Unmask.
func DecryptData(data jsontext.Value, ring *Ring) (jsontext.Value, []wire.Secret, error) {
	if !encrypted.In(data) {
		return data, nil, nil
	}

	d := decrypter{ring: ring, patches: map[string]patch{}}

	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(data))
	encoder := jsontext.NewEncoder(&out)

	for {
		token, err := decoder.ReadToken()
		switch {
		case errors.Is(err, io.EOF):
			return bytes.TrimSpace(out.Bytes()), d.secrets, nil
		case err != nil:
		case token.Kind() == jsontext.KindString:
			err = d.write(encoder, token.String())
		default:
			err = encoder.WriteToken(token)
		}

		if d.err != nil || err != nil { // err may quote a secret
			return nil, nil, cmp.Or(d.err, errMisfit)
		}
	}
}

// decrypter reads the references of one value.
type decrypter struct {
	ring    *Ring
	patches map[string]patch // by their ciphertexts
	secrets []wire.Secret
	err     error // the first one of partOf
}

// write writes the true value of a string. A reference that is the whole string may stand for any JSON.
func (d *decrypter) write(encoder *jsontext.Encoder, text string) error {
	if v, isWhole := encrypted.Parse(text); isWhole {
		if part, isJSON := d.partOf(v); isJSON {
			return encoder.WriteValue(jsontext.Value(part))
		}
	}

	actual := encrypted.Replace([]byte(text), func(v encrypted.Value) string {
		part, isJSON := d.partOf(v)
		if unquoted, err := jsontext.AppendUnquote(nil, part); isJSON && err == nil {
			return string(unquoted)
		}
		return part
	})
	return encoder.WriteToken(jsontext.String(string(actual)))
}

func (d *decrypter) partOf(v encrypted.Value) (part string, isJSON bool) {
	p, err := d.patchOf(v)
	if err == nil {
		part, isJSON, err = p.part(v.Part)
	}

	d.err = cmp.Or(d.err, err)
	return part, isJSON
}

func (d *decrypter) patchOf(v encrypted.Value) (patch, error) {
	if p, known := d.patches[v.Ciphertext]; known {
		return p, nil
	}

	p, err := decryptPatch(eventlog.EncryptedValue{KeyID: v.KeyID, Ciphertext: v.Ciphertext}, d.ring)
	if err != nil {
		return p, err
	}

	d.patches[v.Ciphertext] = p
	for _, secret := range p.secrets() {
		if !slices.Contains(d.secrets, secret) {
			d.secrets = append(d.secrets, secret)
		}
	}
	return p, nil
}

// part returns what fills the nth masked place.
func (p patch) part(n int) (_ string, isJSON bool, _ error) {
	switch {
	case p.Result != nil:
		return string(p.Result), true, nil
	case n >= len(p.Fills) || p.Fills[n] >= len(p.Texts) || p.Fills[n] < -len(p.Texts):
		return "", false, errMisfit
	case p.Fills[n] < 0:
		return p.Texts[-p.Fills[n]-1], true, nil
	}
	return p.Texts[p.Fills[n]], false, nil
}
