package secretkey

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

const (
	keyBytes = 32
	// textPrefix tells the key from cluster.key and executors.key.
	textPrefix = "belfry-secrets-key-"
	// idBytes is the length of an id. It only has to tell the few keys of one cluster apart.
	idBytes = 8
	// paddedBytes hides the exact length of a password from readers of the log.
	paddedBytes = 64
)

var (
	errNoKey   = errors.New(File + " is damaged, or has another kind of key")
	errDamaged = errors.New("its ciphertext is damaged")
)

// Key is one key of the file.
type Key struct {
	ID   string // names the key, and does not reveal it
	aead cipher.AEAD
	// nonces is the key from which EncryptAlike derives them.
	nonces []byte
}

// NewText returns the line of a new random key.
func NewText() string {
	raw := make([]byte, keyBytes)
	_, _ = rand.Read(raw) // it never fails
	return textPrefix + hex.EncodeToString(raw) + "\n"
}

// parse returns at least one key, or an error.
func parse(content string) (keys []Key, _ error) {
	// Editors and shells add line ends, byte order marks and the zeros of UTF-16.
	text := strings.Map(func(r rune) rune {
		if r <= ' ' || r > '~' {
			return -1
		}
		return r
	}, content)

	text, marked := strings.CutPrefix(text, textPrefix)
	if !marked {
		return nil, errNoKey
	}

	for digits := range strings.SplitSeq(text, textPrefix) {
		raw, err := hex.DecodeString(digits)
		if err != nil || len(raw) != keyBytes {
			return nil, errNoKey
		}
		keys = append(keys, newKey(raw))
	}
	return keys, nil
}

// newKey ignores errors that only other lengths cause.
func newKey(raw []byte) Key {
	id, _ := hkdf.Key(sha256.New, raw, nil, "belfry secrets id", idBytes)
	derived, _ := hkdf.Key(sha256.New, raw, nil, "belfry secrets aes-256-gcm", keyBytes)
	nonces, _ := hkdf.Key(sha256.New, raw, nil, "belfry secrets nonces", keyBytes)

	block, _ := aes.NewCipher(derived)
	aead, _ := cipher.NewGCM(block)
	return Key{ID: hex.EncodeToString(id), aead: aead, nonces: nonces}
}

// Encrypt returns another ciphertext at each call. The value must not end in a zero byte.
func (k Key) Encrypt(name, value string) eventlog.EncryptedValue {
	nonce := make([]byte, k.aead.NonceSize())
	_, _ = rand.Read(nonce) // it never fails
	return k.encrypt(nonce, name, value)
}

// EncryptAlike is Encrypt, but returns the same ciphertext for the same name and value. That reveals only that they are equal.
func (k Key) EncryptAlike(name, value string) eventlog.EncryptedValue {
	mac := hmac.New(sha256.New, k.nonces)
	mac.Write([]byte(name + "\x00" + value))
	return k.encrypt(mac.Sum(nil)[:k.aead.NonceSize()], name, value)
}

func (k Key) encrypt(nonce []byte, name, value string) eventlog.EncryptedValue {
	padded := make([]byte, (len(value)/paddedBytes+1)*paddedBytes)
	copy(padded, value)

	ciphertext := k.aead.Seal(slices.Clone(nonce), nonce, padded, []byte(name))
	return eventlog.EncryptedValue{KeyID: k.ID, Ciphertext: base64.StdEncoding.EncodeToString(ciphertext)}
}

func (k Key) decrypt(name, encoded string) (string, error) {
	ciphertext, err := base64.StdEncoding.DecodeString(encoded)
	size := k.aead.NonceSize()
	if err != nil || len(ciphertext) < size {
		return "", errDamaged
	}

	padded, err := k.aead.Open(nil, ciphertext[:size], ciphertext[size:], []byte(name))
	if err != nil {
		return "", errDamaged
	}
	return string(bytes.TrimRight(padded, "\x00")), nil
}
