package secretkey_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

func ringOf(t *testing.T, content string) *secretkey.Ring {
	t.Helper()
	ring := &secretkey.Ring{Path: filepath.Join(t.TempDir(), secretkey.File), Own: true}
	if err := os.WriteFile(ring.Path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return ring
}

func TestACiphertextNeedsItsNameAndItsKey(t *testing.T) {
	text := secretkey.NewText()
	ring := ringOf(t, text)
	keys, err := ring.Read()
	if err != nil {
		t.Fatal(err)
	}
	encrypted := keys[0].Encrypt("A", "value\n")

	if value, err := ringOf(t, "\ufeff"+secretkey.NewText()+"\r\n"+text).Decrypt("A", encrypted); value != "value\n" {
		t.Errorf("the second key of a file gives %q, %v", value, err)
	}
	if _, err := ring.Decrypt("B", encrypted); err == nil {
		t.Error("it is valid under another name")
	}
	if _, err := ring.Decrypt("A", eventlog.EncryptedValue{KeyID: encrypted.KeyID, Ciphertext: encrypted.Ciphertext[:8]}); err == nil {
		t.Error("a part of it is valid")
	}
	if _, err := ringOf(t, secretkey.NewText()).Decrypt("A", encrypted); !errors.Is(err, secretkey.ErrOtherKey) {
		t.Errorf("another key gives the error %v", err)
	}
	if keys[0].Encrypt("A", "value\n") == encrypted || len(keys[0].Encrypt("A", "a longer value").Ciphertext) != len(encrypted.Ciphertext) {
		t.Error("ciphertexts reveal equal values, or exact lengths")
	}
}

// Logs keep ciphertexts for years. Another implementation of HKDF and AES-GCM has made this one.
func TestTheFormatStays(t *testing.T) {
	stored := eventlog.EncryptedValue{KeyID: "9960a0187153550a", Ciphertext: "BwcHBwcHBwcHBwcHeqfas4fSLUKiULNKj8WS26bes/+lOTL/nfO1uLGAN3/cE7u/FWaGFD9/+bl4lPZ4UW4/7+S1vZJtN+gD0QX0Oe7iqZdPNlcrqs7IIrk5i9w="}
	if value, err := ringOf(t, "belfry-secrets-key-"+strings.Repeat("01", 32)).Decrypt("A", stored); value != "value" {
		t.Errorf("got %q, %v", value, err)
	}
}

func TestADamagedFileIsNeverReplaced(t *testing.T) {
	text := secretkey.NewText()
	for _, content := range []string{"", text[:40], text + "x", strings.Replace(text, "secrets", "cluster", 1)} {
		ring := ringOf(t, content)
		created, _ := ring.Ensure()
		if _, err := ring.Read(); err == nil || created {
			t.Errorf("%q is accepted or replaced", content)
		}
	}
}
