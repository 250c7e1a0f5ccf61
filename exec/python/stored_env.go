package python

import (
	"fmt"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/wire"
)

// storedBytesMax bounds the stored secrets of a function in JSON. The rest of packetBytesMax is for other variables.
const storedBytesMax = 100 << 10

// storedSecrets are the values that a worker has from the leader: NAME=value, each followed by a zero byte. As a string, they
// can be a part of its key.
type storedSecrets string

// storedFor returns the secrets of a run for the names that the executor does not have itself.
func (v *variables) storedFor(names []string, sent []wire.Secret) (storedSecrets, *wire.Error) {
	var stored strings.Builder
	for _, name := range names {
		_, plain := v.env[name]
		if _, secret := v.secrets[name]; plain || secret {
			continue
		}

		n := slices.IndexFunc(sent, func(s wire.Secret) bool { return s.Name == name })
		if n < 0 {
			return "", &wire.Error{Type: errorEnv, Message: "the function needs the variable " + name +
				", which this executor does not have: set it as a secret; or add it to its --env-file, or --secrets-file, then run belfry cluster reload"}
		}
		if sent[n].Error != "" {
			return "", &wire.Error{Type: errorSecretUnreadable, Message: sent[n].Error}
		}
		stored.WriteString(name + "=" + sent[n].Value + "\x00")
	}

	if stored.Len() > storedBytesMax/encodedTimesMax {
		quoted, _ := jsontext.AppendQuote(nil, stored.String()) // the values came in JSON
		if len(quoted) > storedBytesMax {
			return "", &wire.Error{Type: errorSecretsTooLarge, Message: fmt.Sprintf("the secrets of the function have %d bytes, more than %d: take some out of its env", len(quoted), storedBytesMax)}
		}
	}
	return storedSecrets(stored.String()), nil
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
