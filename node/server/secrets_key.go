package server

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/auth/secretkey"
	"github.com/belfryhq/belfry/node/clock"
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

// secretsKeyIdles is after how many intervals of Config.Idle the node looks at its secrets.key.
const secretsKeyIdles = 5

// watchSecretsKey logs while secrets.key lacks the key of some secrets. A follower decrypts nothing, and would otherwise
// notice only when it has to lead.
func (n *Node) watchSecretsKey() {
	_, _ = n.secretsKey.Read() // for the heartbeats; the next line reports what is missing
	logged := n.logSecretsWithoutKey("")

	n.life.Go(func(ctx context.Context) {
		id, err := n.scheduler.FindLostKey(ctx)
		for err != nil && clock.Sleep(ctx, n.cfg.Idle) {
			id, err = n.scheduler.FindLostKey(ctx)
		}
		if id != "" && logged == "" {
			n.cfg.Logger.Warn("this node cannot decrypt some secrets in restored data: copy their secrets.key to it", "file", n.secretsKey.Path, "key", id)
		}

		for clock.Sleep(ctx, secretsKeyIdles*n.cfg.Idle) {
			logged = n.logSecretsWithoutKey(logged)
		}
	})
}

// logSecretsWithoutKey returns the names of the secrets whose key is not in the file, and logs if they have changed.
func (n *Node) logSecretsWithoutKey(before string) string {
	secrets, err := n.scheduler.UnreadableSecrets()
	if err != nil {
		return before // the scheduler logs a defect
	}

	var unreadable []string
	for _, secret := range secrets {
		unreadable = append(unreadable, secret.Name)
	}

	names := strings.Join(unreadable, ", ")
	switch names {
	case before:
	case "":
		n.cfg.Logger.InfoContext(logging.State(secretkey.File), "this node can decrypt all secrets again")
	default:
		n.cfg.Logger.WarnContext(logging.Alarm(secretkey.File), "this node cannot decrypt some secrets: copy their secrets.key to it, or set them again with belfry secret set",
			"file", n.secretsKey.Path, "secrets", names)
	}
	return names
}
