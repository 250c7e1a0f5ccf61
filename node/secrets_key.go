package node

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/internal/secretkey"
)

// NewSecretsKey returns the content of a new secrets.key.
func NewSecretsKey() string { return secretkey.NewText() }

// EnsureSecretsKey makes secrets.key in a directory, unless that has one. A damaged file is an error.
func EnsureSecretsKey(dir string) (path string, created bool, err error) {
	ring := secretkey.Ring{Path: filepath.Join(dir, secretkey.File), Own: true}

	created, err = ring.Ensure()
	if err != nil {
		return ring.Path, false, fmt.Errorf("%w: name a directory that this user may write to", err)
	}
	if _, err := ring.Read(); err != nil {
		return ring.Path, false, fmt.Errorf("in %s, %w: copy it from a node again, or remove it", dir, err)
	}
	return ring.Path, created, nil
}

// newSecretsRing reads nothing yet: a node starts without the key, since most of its work needs none.
func (c Config) newSecretsRing() *secretkey.Ring {
	inDataDir := filepath.Join(c.DataDir, secretkey.File)
	return &secretkey.Ring{
		Path:  cmp.Or(c.SecretsKey, inDataDir),
		Own:   c.SecretsKey == "",
		Found: func() { credential.Protect(inDataDir, c.Logger) },
	}
}

// warnOfUnreadableSecrets lists the secrets to set again, such as after a restore without the key.
func (n *Node) warnOfUnreadableSecrets() {
	unreadable, _ := n.scheduler.UnreadableSecrets() // the scheduler logs a defect

	var names []string
	for _, secret := range unreadable {
		names = append(names, secret.Name)
	}
	if len(names) > 0 {
		n.cfg.Logger.Warn("this node cannot decrypt some secrets: copy their secrets.key to it, or set them again with belfry secret set",
			"file", n.secretsKey.Path, "secrets", strings.Join(names, ", "))
	}
}
