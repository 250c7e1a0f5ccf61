package python

import (
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"strings"

	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
)

// storedBytesMax bounds the stored secrets of a function in JSON, since all its output is searched for them. The leader bounds
// stored variables.
const storedBytesMax = 100 << 10

// storedSecrets are values that a worker has from the leader: NAME=value, each followed by a zero byte. As a string, they
// can be a part of its key.
type storedSecrets string

// storedFor returns the secrets and the plain variables of a run, for the names that the executor does not have itself.
func (v *variables) storedFor(entries []string, sent []wire.Secret) (secrets, plain storedSecrets, _ *wire.Error) {
	byName := make(map[string]wire.Secret, len(sent))
	for _, value := range sent {
		byName[value.Name] = value
	}

	for _, entry := range entries {
		if _, stored := byName[entry]; wire.IsRequiredEnv(entry) && !stored && !v.has(entry) {
			return "", "", &wire.Error{Type: errorEnv, Message: "the function needs the variable " + entry +
				", which this executor does not have: set it as a secret or a variable; or add it to its --env-file, or --secrets-file, then run belfry cluster reload"}
		}
	}

	var secretText, plainText []byte
	for _, name := range wire.ExpandEnv(entries, maps.Keys(byName)) {
		value, stored := byName[name]
		switch {
		case !stored || v.has(name):
		case value.Error != "":
			return "", "", &wire.Error{Type: errorSecretUnreadable, Message: value.Error}
		case value.Plain:
			plainText = append(plainText, name+"="+value.Value+"\x00"...)
		default:
			secretText = append(secretText, name+"="+value.Value+"\x00"...)
		}
	}

	if len(secretText) > storedBytesMax/secretmask.EncodedTimesMax {
		quoted, _ := jsontext.AppendQuote(nil, secretText) // the values came in JSON
		if len(quoted) > storedBytesMax {
			return "", "", &wire.Error{Type: errorSecretsTooLarge, Message: fmt.Sprintf("the secrets of the function have %d bytes, more than %d: take some out of its env", len(quoted), storedBytesMax)}
		}
	}
	return storedSecrets(secretText), storedSecrets(plainText), nil
}

// has reports whether the executor's own files have a name.
func (v *variables) has(name string) bool {
	_, plain := v.env[name]
	_, secret := v.secrets[name]
	return plain || secret
}

// namesFor returns the names that the env of a function asks of the executor's own files.
func (v *variables) namesFor(entries []string) []string {
	return wire.ExpandEnv(entries, maps.Keys(v.env), maps.Keys(v.secrets))
}

// all yields each name with its value.
func (s storedSecrets) all(yield func(name, value string) bool) {
	for entry := range strings.SplitSeq(string(s), "\x00") {
		name, value, found := strings.Cut(entry, "=")
		if found && !yield(name, value) {
			return
		}
	}
}
