//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

type keyOptions struct {
	dataDir *string
	secrets bool
}

// ClusterKey is belfry cluster key.
func ClusterKey() cmdkit.Command {
	var opts keyOptions
	return cmdkit.Command{
		Name: "key", Usage: "create a cluster key, which enables authentication; all nodes need the same key",
		Example: "belfry cluster key --data /var/lib/belfry\n(umask 077; belfry cluster key > cluster.key)\nbelfry cluster key --secrets --data /var/lib/belfry",
		Flags: bind.Flags{
			bind.OptionalString(&opts.dataDir, "data", "write cluster.key into the data `DIR` of a node (default: print the key)"),
			bind.Bool(&opts.secrets, "secrets", "create secrets.key instead, which encrypts stored secrets"),
		},
		Run: opts.run,
	}
}

func (o *keyOptions) run(_ context.Context, s *cmdkit.Session) error {
	if o.secrets && o.dataDir == nil {
		return s.Term.Print(server.NewSecretsKey())
	}

	key := clusterkey.New()
	if o.dataDir == nil {
		return s.Term.Print(key.Text())
	}

	if err := makeKeyDir(*o.dataDir); err != nil {
		return input.Usagef("%v: name a directory that this user may write to with --data", err)
	}
	if o.secrets {
		return writeSecretsKey(s, *o.dataDir)
	}

	path := filepath.Join(*o.dataDir, clusterkey.File)
	err := key.Create(path)
	switch {
	case errors.Is(err, fs.ErrExist):
		return input.Usagef("%s exists: copy it to the other nodes, or remove it first to renew the key", path)
	case err != nil:
		return fmt.Errorf("%w: run this command as the user of the node", err)
	}

	s.Term.Note("made %s: copy it into the data directory of each other node, then start or restart all nodes", path)
	return nil
}

// makeKeyDir creates a directory for keys, unless it exists, and hides them from git.
func makeKeyDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return datadir.HideKeysFromGit(dir)
}

func writeSecretsKey(s *cmdkit.Session, dir string) error {
	path, created, err := server.EnsureSecretsKey(dir)
	if err != nil {
		return err
	}
	if !created {
		return input.Usagef("%s exists, and stored secrets may need it: copy it to the other nodes", path)
	}

	s.Term.Note("made %s: copy it into the data directory of each other node, and keep a copy, because no backup has it; no restart is needed", path)
	return nil
}
