package check

import (
	"encoding/base64"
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

	raw, err := base64.StdEncoding.DecodeString(e.Data.Ciphertext)
	if err != nil || e.Data.KeyID == "" || len(raw) < ciphertextBlock || len(raw)%ciphertextBlock != ciphertextOverhead {
		findings.fail("E1", e.place(), "secret %s gets a value at %d that is not a ciphertext with the id of its key", e.Subject, e.Seq)
	}
}
