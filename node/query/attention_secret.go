package query

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// secretNamesMax bounds the names in an entry. secret.list has all.
const secretNamesMax = 20

// findUnreadableSecrets adds one entry for all secrets that this node cannot decrypt, such as after a restore without the key.
func (s *survey) findUnreadableSecrets(context.Context) error {
	secrets, err := s.reader.scheduler.UnreadableSecrets()
	if len(secrets) == 0 {
		return err
	}

	entry := api.Attention{
		Kind: api.AttentionUnreadable, Reason: "secrets_key", Count: len(secrets), Remedy: "belfry secret list",
		Message: plural(len(secrets), "secret") + " cannot be decrypted on this node: bring back secrets.key, or set each again",
	}

	var names []string
	for _, secret := range secrets {
		names = append(names, secret.Name)
		entry.Since = max(entry.Since, secret.ModifiedDate) // the key was there until then at least
	}
	if len(names) > secretNamesMax {
		names = append(names[:secretNamesMax], "…")
	}

	entry.Detail = strings.Join(names, ", ")
	s.found = append(s.found, entry)
	return nil
}
