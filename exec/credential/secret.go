package credential

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strings"
	"syscall"

	"github.com/nats-io/nkeys"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/belfryhq/belfry/exec/sys/atomicfile"
)

// File is the name of the secret's file in a node's data directory.
const File = "executors.key"

// secretBytes is the length of a secret, and of the keys that are derived from it.
const secretBytes = 32

// fileBytesMax bounds the files that are read. The file of a secret is much smaller.
const fileBytesMax = 4096

// Secret is what the keys of all executors are derived from. The zero value means that there is none.
type Secret struct{ bytes [secretBytes]byte }

// IsZero says that there is no secret.
func (s Secret) IsZero() bool { return s == Secret{} }

// String hides the secret from logs.
func (s Secret) String() string { return "(secret)" }

// GoString hides it from %#v.
func (s Secret) GoString() string { return s.String() }

// Key derives the key of an executor from its name. The same secret and name always give the same key.
func (s Secret) Key(name string) (nkeys.KeyPair, error) {
	seed, err := hkdf.Key(sha256.New, s.bytes[:], nil, "belfry executor "+name, secretBytes)
	if err != nil {
		return nil, fmt.Errorf("derive the key of executor %s: %w", name, err)
	}
	encoded, err := nkeys.EncodeSeed(nkeys.PrefixByteUser, seed)
	if err != nil {
		return nil, fmt.Errorf("derive the key of executor %s: %w", name, err)
	}
	return nkeys.FromSeed(encoded)
}

// Protect makes the file of a secret readable for its owner only, if it exists. This is needed at each
// start, because Kubernetes lets a group read the file whenever it mounts the volume (fsGroup). If this
// process may not change the file, Protect logs a warning.
func Protect(path string, log *slog.Logger) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Mode().Perm()&0o077 == 0 {
		return // there is nothing to protect; Read and Make report errors
	}
	err = os.Chmod(path, 0o600)
	if errors.Is(err, syscall.EROFS) && info.Mode().Perm()&0o007 == 0 {
		return // a mounted Secret of Kubernetes belongs to root, and its pod reads it through the group
	}
	if err != nil {
		log.Warn("other users of this machine can read a secret of this node: let its owner chmod 600 it", "file", path, "error", cause(err))
		return
	}
	log.Info("other users of this machine could read a secret of this node: only its owner can now", "file", path)
}

// Read reads the secret from a file. The error is fs.ErrNotExist if there is none.
func Read(path string) (Secret, error) {
	s, err := read(path)
	if errors.Is(err, errNoSecret) {
		err = fmt.Errorf("%w: copy %s from the node's data directory", err, File)
	}
	return s, err
}

func read(path string) (Secret, error) {
	info, err := os.Stat(path)
	if err != nil {
		return Secret{}, unreadable(path, err)
	}
	if !info.Mode().IsRegular() || info.Size() > fileBytesMax {
		return Secret{}, noSecret(path)
	}
	raw, err := os.ReadFile(path)
	if err != nil {
		return Secret{}, unreadable(path, err)
	}
	var s Secret
	decoded, err := hex.DecodeString(strings.TrimSpace(textOf(raw)))
	if err != nil || len(decoded) != secretBytes {
		return Secret{}, noSecret(path)
	}
	copy(s.bytes[:], decoded)
	if s.IsZero() {
		return Secret{}, noSecret(path)
	}
	return s, nil
}

// textOf decodes a key or a certificate that an editor or a shell has saved, and ends its lines with LF.
func textOf(raw []byte) string {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), raw) // it never fails; hex and PEM refuse bad bytes
	return strings.ReplaceAll(string(text), "\r", "\n")
}

// Make reads the secret from a file, or creates the file with a random one, atomically.
func Make(path string) (Secret, error) {
	s, err := read(path)
	switch {
	case errors.Is(err, errNoSecret):
		return Secret{}, fmt.Errorf("%w: restore it from a copy, or remove it: then a new one is generated, which standalone executors need", err)
	case !errors.Is(err, fs.ErrNotExist):
		return s, err
	}

	const suffix = ".new"
	err = os.Remove(path + suffix) // a leftover file may be readable by other users
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Secret{}, unwritable(path, err)
	}

	if err := atomicfile.Write(path, suffix, NewText(), 0o600); err != nil {
		return Secret{}, unwritable(path, err)
	}
	return read(path)
}

// NewText returns the content of a file with a new, random secret.
func NewText() []byte {
	var s Secret
	_, _ = rand.Read(s.bytes[:]) // it never fails
	return []byte(hex.EncodeToString(s.bytes[:]) + "\n")
}

func unreadable(path string, err error) error {
	return fmt.Errorf("credentials %s cannot be read (%w): name the node's %s with --credentials", path, cause(err), File)
}

func unwritable(path string, err error) error {
	return fmt.Errorf("credentials %s cannot be written (%w): make its directory writable", path, cause(err))
}

// errNoSecret says that a file exists but does not contain a secret.
var errNoSecret = errors.New("contain no secret of executors")

func noSecret(path string) error { return fmt.Errorf("credentials %s %w", path, errNoSecret) }

// cause removes the path from a file error, because the message names the path already.
func cause(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return path.Err
	}
	return err
}
