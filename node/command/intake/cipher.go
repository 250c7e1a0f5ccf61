package intake

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/command"
)

// cipher serves the expressions of one message or attempt.
type cipher struct {
	keeper *Keeper
	found  []wire.Secret
	in     *Intake // knows those; nil until it is needed
}

// NewCipher is for command.Rulebook. It reads no key until an expression needs one.
func (k *Keeper) NewCipher() command.Cipher { return &cipher{keeper: k} }

func (c *cipher) intake() *Intake {
	if c.in == nil {
		c.in = c.keeper.Intake(nil, c.found)
	}
	return c.in
}

func (c *cipher) Decrypt(value jsontext.Value) (jsontext.Value, error) {
	actual, found, err := secretkey.DecryptData(value, c.keeper.Ring)
	if err != nil {
		return nil, fmt.Errorf("a value cannot be decrypted, because %w: bring back secrets.key", err)
	}

	for _, secret := range found {
		if !slices.Contains(c.found, secret) {
			c.found = append(c.found, secret)
			c.in = nil
		}
	}
	return actual, nil
}

func (c *cipher) Encrypt(value jsontext.Value) (jsontext.Value, error) {
	return c.intake().Value(value)
}

func (c *cipher) Mask(text string) string { return c.intake().secrets.Text(text) }

func (c *cipher) CheckKey(text string) error { return refuseSecret(c.keeper.mask(), "key", text) }
