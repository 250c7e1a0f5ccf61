package clusterkey

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
)

// File is the name of the key's file in a data directory.
const File = "cluster.key"

const (
	keyBytes = 32
	// textPrefix tells a cluster key from executors.key, which machines with less trust have.
	textPrefix = "belfry-cluster-key-"
	// fileBytesMax bounds the files that are read. The file of a key is much smaller.
	fileBytesMax = 4096
	// idBytes is the length of an ID. It only has to tell the few keys of one cluster apart.
	idBytes = 8
)

// Key is the secret that all nodes of a closed Belfry share. The zero value stands for an open Belfry.
type Key struct{ bytes [keyBytes]byte }

// New returns a random key.
func New() (k Key) {
	_, _ = rand.Read(k.bytes[:]) // it never fails
	return k
}

// IsZero says that the Belfry is open.
func (k Key) IsZero() bool { return k == Key{} }

// String hides the key from logs.
func (k Key) String() string { return "(secret)" }

// GoString hides it from %#v.
func (k Key) GoString() string { return k.String() }

// Text returns the content of the key's file.
func (k Key) Text() string { return textPrefix + hex.EncodeToString(k.bytes[:]) + "\n" }

// ID names the key, and does not reveal it.
func (k Key) ID() string { return hex.EncodeToString(k.derive("id")[:idBytes]) }

// derive returns the secret for one purpose. It reveals nothing about those for other purposes.
func (k Key) derive(purpose string) []byte {
	secret, _ := hkdf.Key(sha256.New, k.bytes[:], nil, "belfry cluster "+purpose, keyBytes) // only far longer secrets fail
	return secret
}

// Read reads the key in a file. It returns the zero Key only if nothing has that name. Every other fault is
// an error, such as a link that leads nowhere, because it would open the Belfry.
func Read(path string) (k Key, err error) {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return k, nil
	}
	var raw []byte
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() && info.Size() <= fileBytesMax {
		raw, err = os.ReadFile(path)
	}
	if err != nil {
		return k, fmt.Errorf("%s cannot be read (%w): make it a file of the user that runs the node", path, errors.Unwrap(err))
	}
	// Editors and shells add line ends, byte order marks and the zeros of UTF-16.
	text := strings.Map(func(r rune) rune {
		if r <= ' ' || r > '~' {
			return -1
		}
		return r
	}, string(raw))
	digits, marked := strings.CutPrefix(text, textPrefix)
	decoded, err := hex.DecodeString(digits)
	copy(k.bytes[:], decoded)
	if !marked || err != nil || len(decoded) != keyBytes || k.IsZero() {
		return Key{}, fmt.Errorf("%s contains no cluster key: copy the file from another node again, or remove it and run \"belfry cluster key\"", path)
	}
	return k, nil
}

// Create writes the key to a new file that only its owner can read. The error is fs.ErrExist if the file exists.
func (k Key) Create(path string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(k.Text())
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
