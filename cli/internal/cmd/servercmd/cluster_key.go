//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/clusterkey"
)

type keyOptions struct {
	dataDir *string
}

// ClusterKey is belfry cluster key.
func ClusterKey() cmdkit.Command {
	var opts keyOptions
	return cmdkit.Command{
		Name: "key", Usage: "make a new cluster key, which closes a Belfry: all its nodes need the same one",
		Example: "belfry cluster key --data /var/lib/belfry\n(umask 077; belfry cluster key > cluster.key)",
		Flags:   bind.Flags{bind.OptionalString(&opts.dataDir, "data", "write cluster.key into the data `DIR` of a node (default: print the key)")},
		Run:     opts.run,
	}
}

func (o *keyOptions) run(_ context.Context, s *cmdkit.Session) error {
	key := clusterkey.New()
	if o.dataDir == nil {
		return s.Term.Print(key.Text())
	}

	if err := os.MkdirAll(*o.dataDir, 0o700); err != nil {
		return cmderr.Usagef("%v: name a directory that this user may write to with --data", err)
	}

	path := filepath.Join(*o.dataDir, clusterkey.File)
	err := key.Create(path)
	switch {
	case errors.Is(err, fs.ErrExist):
		return cmderr.Usagef("%s exists: copy it to the other nodes, or remove it first to renew the key", path)
	case err != nil:
		return fmt.Errorf("%w: run this command as the user of the node", err)
	}

	s.Term.Note("made %s: copy it into the data directory of each other node, then start or restart all nodes", path)
	return nil
}
