package protocol

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"fmt"
)

// This file encrypts the chunks of a backup on an external NATS.
//
// Callers in one account can often read each other's responses, but not each other's requests. So the request for a chunk
// has a new key, and the node encrypts the response with it.

// chunkKeyBytes selects AES-256.
const chunkKeyBytes = 32

// NewChunkKey returns the key for one chunk.
func NewChunkKey() []byte {
	key := make([]byte, chunkKeyBytes)
	_, _ = rand.Read(key) // it never fails
	return key
}

// SealChunk encrypts a chunk with AES-GCM. The result begins with a random nonce.
func SealChunk(key, chunk []byte) ([]byte, error) {
	aead, err := newAEAD(key)
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, nil, chunk, nil), nil
}

// OpenChunk is the inverse of SealChunk.
func OpenChunk(key, sealed []byte) ([]byte, error) {
	aead, err := newAEAD(key)
	if err != nil {
		return nil, err
	}
	return aead.Open(nil, nil, sealed, nil)
}

func newAEAD(key []byte) (cipher.AEAD, error) {
	if len(key) != chunkKeyBytes {
		return nil, fmt.Errorf("the request for a chunk has %d bytes, and must be a key of %d", len(key), chunkKeyBytes)
	}

	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}
