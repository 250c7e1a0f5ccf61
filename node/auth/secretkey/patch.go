package secretkey

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/exec/wire"
)

var errMisfit = errors.New("its ciphertext belongs to another result")

// patch turns a masked result into the true one. Its JSON is the plaintext of a mask, so it is part of the event format.
// The names are short, because a step may have a thousand patches.
type patch struct {
	// Names are those of the secrets whose values are the first of Texts.
	Names []string `json:"n"`
	Texts []string `json:"t"`
	// Fills has an index of Texts for each match of stars, in the order of the result's strings. A negative entry replaces
	// a whole string by the number Texts[-entry-1].
	Fills []int `json:"f,omitzero"`
	// Packed is the JSON of Fills, compressed with DEFLATE. It stands in place of them from eventlog.LevelSafeDefaults on.
	Packed []byte `json:"z,omitzero"`
	// Result is the true result. It stands in place of Fills if the masked result has another structure.
	Result jsontext.Value `json:"r,omitzero"`
}

// difference is a patch while it is made.
type difference struct {
	patch   patch
	indexes map[string]int  // in patch.Texts
	changed map[string]bool // by each masked string with stars: whether it ever differs from the true one
}

// compare returns the patch between two normalized results, and the strings in which the code itself wrote stars.
func compare(masked, actual jsontext.Value, secrets []wire.Secret) (_ patch, literal []string) {
	d := difference{indexes: map[string]int{}, changed: map[string]bool{}}
	for n, secret := range secrets {
		d.patch.Names = append(d.patch.Names, secret.Name)
		d.patch.Texts = append(d.patch.Texts, secret.Value)
		d.indexes[secret.Value] = n
	}

	d.addTokens(masked, actual)

	restored, err := d.patch.apply(masked)
	if err != nil || !bytes.Equal(restored, actual) {
		return patch{Names: d.patch.Names, Texts: d.patch.Texts[:len(secrets)], Result: actual}, nil
	}

	for text, changed := range d.changed {
		if !changed {
			literal = append(literal, text)
		}
	}
	return d.patch, literal
}

func (d *difference) addTokens(masked, actual jsontext.Value) {
	maskedTokens := jsontext.NewDecoder(bytes.NewReader(masked))
	actualTokens := jsontext.NewDecoder(bytes.NewReader(actual))

	for {
		shown, err := maskedTokens.ReadToken()
		if err != nil {
			return
		}
		token, err := actualTokens.ReadToken()
		if err != nil {
			return
		}
		if !hasStars(shown) {
			continue
		}

		text := shown.String()
		d.changed[text] = d.changed[text] || text != token.String()

		if token.Kind() == jsontext.KindNumber && text != encrypted.Masked { // a reference could not stand for a part of it
			return
		}
		if token.Kind() == jsontext.KindNumber {
			d.patch.Fills = append(d.patch.Fills, -d.indexOf(token.String())-1)
		} else {
			d.addString(text, token.String())
		}
	}
}

// addString finds a fill for each match of stars. Any fills are right if they give the true string.
func (d *difference) addString(masked, actual string) {
	pieces := eventlog.MaskedPlace.Split(masked, -1)
	last := len(pieces) - 1

	rest := strings.TrimSuffix(strings.TrimPrefix(actual, pieces[0]), pieces[last])
	for _, piece := range pieces[1:last] {
		var fill string
		fill, rest, _ = strings.Cut(rest, piece)
		d.patch.Fills = append(d.patch.Fills, d.indexOf(fill))
	}
	d.patch.Fills = append(d.patch.Fills, d.indexOf(rest))
}

func (d *difference) indexOf(text string) int {
	index, known := d.indexes[text]
	if !known {
		index = len(d.patch.Texts)
		d.indexes[text] = index
		d.patch.Texts = append(d.patch.Texts, text)
	}
	return index
}

func hasStars(token jsontext.Token) bool {
	return token.Kind() == jsontext.KindString && strings.Contains(token.String(), "***")
}

// apply returns the true result.
func (p patch) apply(masked jsontext.Value) (jsontext.Value, error) {
	if p.Result != nil {
		return p.Result, nil
	}

	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(masked))
	encoder := jsontext.NewEncoder(&out)

	for {
		token, err := decoder.ReadToken()
		switch {
		case errors.Is(err, io.EOF) && len(p.Fills) == 0:
			return bytes.TrimSpace(out.Bytes()), nil
		case err != nil:
		case hasStars(token):
			err = p.fill(encoder, token.String())
		default:
			err = encoder.WriteToken(token)
		}

		if err != nil { // it may quote a secret
			return nil, errMisfit
		}
	}
}

// fill writes the true value of a masked string, and uses up its fills.
func (p *patch) fill(encoder *jsontext.Encoder, masked string) error {
	pieces := eventlog.MaskedPlace.Split(masked, -1)

	var text strings.Builder
	text.WriteString(pieces[0])
	for _, piece := range pieces[1:] {
		if len(p.Fills) == 0 || p.Fills[0] >= len(p.Texts) || p.Fills[0] < -len(p.Texts) {
			return errMisfit
		}

		index := p.Fills[0]
		p.Fills = p.Fills[1:]
		if index < 0 {
			return encoder.WriteValue(jsontext.Value(p.Texts[-index-1]))
		}

		text.WriteString(p.Texts[index])
		text.WriteString(piece)
	}
	return encoder.WriteToken(jsontext.String(text.String()))
}

func (p patch) secrets() (secrets []wire.Secret) {
	for n, name := range p.Names[:min(len(p.Names), len(p.Texts))] {
		secrets = append(secrets, wire.Secret{Name: name, Value: p.Texts[n]})
	}
	return secrets
}
