package secretkey

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
)

// This package also encrypts the secrets in results and data, and puts them back for code.
//
// A result is stored masked, beside the encrypted difference to the true one, because one commit cannot hold both at their
// largest size. Data has references in its strings instead: see package encrypted.

const (
	// AssociatedData is no valid name of a secret, so the ciphertext of a result is useless as a secret's value.
	AssociatedData = "result"
	// roundedBytes keeps Mask.Bytes from revealing the exact length of a password.
	roundedBytes = 64
	// storedBytesMax is what results of wire.ResultBytesMax may take together with their masks. They still fit an event.
	storedBytesMax = 448 << 10
)

// ErrLost says that a mask has no ciphertext.
var ErrLost = errors.New("the true result is not stored")

// NewMask returns the mask of a result that an executor has masked. Without a key, the true result is lost. All members
// read the events of level.
func NewMask(masked jsontext.Value, unmasked *wire.Unmasked, key *Key, level int) eventlog.Mask {
	masked, _ = eventlog.NormalizeJSON(masked) // both were decoded before
	actual, _ := eventlog.NormalizeJSON(unmasked.Result)

	p, literal := compare(masked, actual, unmasked.Secrets)
	mask := eventlog.Mask{Secrets: slices.Compact(slices.Sorted(slices.Values(p.Names))), Whole: p.Result != nil}
	mask.SetLiteral(literal)

	if level >= eventlog.LevelSafeDefaults {
		p = p.packed()
	}

	plaintext, err := json.Marshal(p)
	if key != nil && err == nil {
		encrypted := key.Encrypt(AssociatedData, string(plaintext))
		mask.KeyID = encrypted.KeyID
		mask.Ciphertext = encrypted.Ciphertext
	}

	// A result counts with its true size, unless its mask needs more than its share of an event.
	removed := (len(actual) - len(masked)) / roundedBytes * roundedBytes
	stored := int64(len(masked) + eventlog.Masks{mask}.StoredSize())
	share := int(stored*wire.ResultBytesMax/storedBytesMax) + 1
	mask.Bytes = max(0, removed, share-len(masked))

	return mask
}

// Unmask returns a true result, and the secrets in it. An error completes the sentence "it cannot be decrypted, because".
func Unmask(masked jsontext.Value, masks eventlog.Masks, ring *Ring) (jsontext.Value, []wire.Secret, error) {
	if len(masks) == 0 {
		return masked, nil, nil
	}
	if len(masks[0].At) > 0 {
		return restoreList(masked, masks, ring)
	}

	p, err := decryptPatch(eventlog.EncryptedValue{KeyID: masks[0].KeyID, Ciphertext: masks[0].Ciphertext}, ring)
	if err != nil {
		return nil, nil, err
	}

	actual, err := p.apply(masked)
	return actual, p.secrets(), err
}

func decryptPatch(value eventlog.EncryptedValue, ring *Ring) (p patch, _ error) {
	if value.Ciphertext == "" {
		return p, ErrLost
	}

	plaintext, err := ring.Decrypt(AssociatedData, value)
	if err != nil {
		return p, err
	}

	if json.Unmarshal([]byte(plaintext), &p) != nil || p.unpack() != nil {
		return p, errMisfit
	}
	return p, nil
}

func restoreList(masked jsontext.Value, masks eventlog.Masks, ring *Ring) (_ jsontext.Value, secrets []wire.Secret, _ error) {
	var list []jsontext.Value
	if json.Unmarshal(masked, &list) != nil {
		return nil, nil, errMisfit
	}

	elements := masks.ByElement()
	for n := range list {
		actual, found, err := Unmask(list[n], elements[n], ring)
		if err != nil {
			return nil, nil, err
		}

		list[n] = actual
		secrets = append(secrets, found...)
	}

	actual, err := json.Marshal(list)
	return actual, secrets, err
}
