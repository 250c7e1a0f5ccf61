package check

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"strings"
)

// A ciphertext has a nonce and a tag around whole blocks.
const (
	ciphertextOverhead = 12 + 16
	ciphertextBlock    = 64
)

// judgeSecret judges E1. It has no key, so it judges only the form. Its findings quote no value.
func judgeSecret(e *Event, findings *Findings) {
	name, prefixed := strings.CutPrefix(e.Subject, "sec_")
	if !prefixed || e.Data.Name != nil && *e.Data.Name != name {
		findings.fail("E1", e.place(), "secret %s has another name at %d", e.Subject, e.Seq)
	}
	if e.verb == "deleted" {
		return
	}

	if !isCiphertext(e.Data.KeyID, e.Data.Ciphertext) {
		findings.fail("E1", e.place(), "secret %s gets a value at %d that is not a ciphertext with the id of its key", e.Subject, e.Seq)
	}
}

// mask says that a result has *** in place of secrets.
type mask struct {
	Secrets    []string `json:"secrets"`
	KeyID      string   `json:"key_id"`
	Ciphertext string   `json:"ciphertext"`
}

// judgeMasks judges E1 of the result of a run or a step. A mask has neither a key nor a ciphertext if the true result is lost.
func judgeMasks(e *Event, findings *Findings) {
	for _, m := range e.Data.Masks {
		isLost := m.KeyID == "" && m.Ciphertext == ""
		switch {
		case len(m.Secrets) == 0 || !bytes.Contains(e.Data.Result, []byte("***")):
			findings.fail("E1", e.place(), "%s has a mask at %d without a secret or a masked result", e.Subject, e.Seq)
		case !isLost && !isCiphertext(m.KeyID, m.Ciphertext):
			findings.fail("E1", e.place(), "%s has a mask at %d that is not a ciphertext with the id of its key", e.Subject, e.Seq)
		}
	}
}

// reference stands for a secret in data. Its groups are its part, the id of its key, and its ciphertext.
var reference = regexp.MustCompile(`\*\*\*\[belfry:(\d{1,9}):([0-9a-f]*):([A-Za-z0-9+/=]*)\]`)

// withoutCiphertexts returns data in a form that a rekey does not change.
func withoutCiphertexts(data []byte) []byte {
	if !bytes.Contains(data, []byte("***[")) {
		return data
	}
	return reference.ReplaceAll(data, []byte("***[$1]"))
}

// judgeReferences judges E1 of the data that an event stores. Like a mask, a reference is empty if the true value is lost.
func judgeReferences(e *Event, findings *Findings) {
	if !bytes.Contains(e.Data.Data, []byte("***[")) {
		return
	}

	for _, found := range reference.FindAllSubmatch(e.Data.Data, -1) {
		keyID := string(found[2])
		ciphertext := string(found[3])

		isLost := keyID == "" && ciphertext == ""
		if !isLost && !isCiphertext(keyID, ciphertext) {
			findings.fail("E1", e.place(), "%s has a reference at %d that is not a ciphertext with the id of its key", e.Subject, e.Seq)
		}
	}
}

// rekeyedValue is the new ciphertext of a secret, a mask or a reference.
type rekeyedValue struct {
	Record     string `json:"record"`
	Replaces   string `json:"replaces"`
	Ciphertext string `json:"ciphertext"`
}

// judgeRekeyed judges E1 of the values that an event encrypts with another key.
func judgeRekeyed(e *Event, findings *Findings) {
	for _, v := range e.Data.Values {
		if v.Replaces == "" || !isCiphertext(e.Data.KeyID, v.Ciphertext) {
			findings.fail("E1", e.place(), "%s is rekeyed at %d without a ciphertext, the id of its key or the digest of the former one", v.Record, e.Seq)
		}
	}
}

func isCiphertext(keyID, encoded string) bool {
	raw, err := base64.StdEncoding.DecodeString(encoded)
	return err == nil && keyID != "" && len(raw) >= ciphertextBlock && len(raw)%ciphertextBlock == ciphertextOverhead
}
