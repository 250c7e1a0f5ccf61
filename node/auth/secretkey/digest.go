package secretkey

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
)

// digestBytes suffices to tell the requests of one caller apart.
const digestBytes = 8

// Digest returns a hash of a text that needs the key, and begins with its id and a dot.
func (k Key) Digest(text string) string {
	mac := hmac.New(sha256.New, k.nonces)
	mac.Write([]byte("digest\x00" + text)) // no ciphertext has this name, so no nonce equals the hash
	return k.ID + "." + base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:digestBytes])
}

// DigestDiffers says that stored is known to be neither the text, which has no dot, nor its Key.Digest.
func (r *Ring) DigestDiffers(stored, text string) bool {
	id, _, isKeyed := strings.Cut(stored, ".")
	if !isKeyed {
		return stored != text
	}

	keys := r.lastKeys()
	n := slices.IndexFunc(keys, func(k Key) bool { return k.ID == id })
	return n >= 0 && keys[n].Digest(text) != stored
}
