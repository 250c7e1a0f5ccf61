package service

import (
	"encoding/base64"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/node/api"
)

// rekeyCursor is what one portion tells the next.
type rekeyCursor struct {
	Progress api.RekeyProgress `json:"progress"` // without Unreadable and nextRekeyPortion
	Position string            `json:"position"` // "" begins a pass
	// LastRekey is that of the snapshot with which the pass began. The counts cannot tell whether a pass has replaced
	// something: they miss the work of a lost response, and of other clients.
	LastRekey uint64 `json:"last_rekey"`
}

func parseRekeyCursor(text, keyID string) (c rekeyCursor, _ error) {
	if text == "" {
		return rekeyCursor{Progress: api.RekeyProgress{KeyID: keyID}}, nil
	}

	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(raw, &c) != nil || c.Progress.Pass < 1 {
		return c, api.Errorf(api.Invalid, "cursor", "this is not a cursor of secret.rekey: pass the field next of its response, or leave it out")
	}
	if c.Progress.KeyID != keyID {
		return c, api.Errorf(api.Conflict, "cursor", "the first key of secrets.key has changed meanwhile: start again")
	}
	return c, nil
}

func (c rekeyCursor) String() string {
	c.Progress.Unreadable = nil
	return base64.RawURLEncoding.EncodeToString(api.JSON(c))
}
