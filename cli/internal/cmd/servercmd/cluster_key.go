//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/node/clusterkey"
)

// ClusterKey is belfry cluster key.
func ClusterKey() cmdkit.Command {
	return cmdkit.Command{
		Name: "key", Usage: "make a new cluster key, which closes a Belfry: all its nodes need the same one",
		Example: "belfry cluster key --data /var/lib/belfry\n(umask 077; belfry cluster key > cluster.key)",
		Unbound: []cli.Flag{cmdkit.TextFlag("data", "write cluster.key into the data `DIR` of a node (default: print the key)")},
		Run: func(_ context.Context, s *cmdkit.Session) error {
			dir, key := s.Line.Flags.String("data"), clusterkey.New()
			if !s.Line.Flags.IsSet("data") {
				return s.Term.Print(key.Text())
			}
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return cmderr.Usagef("%v: name a directory that this user may write to with --data", err)
			}
			path := filepath.Join(dir, clusterkey.File)
			switch err := key.Create(path); {
			case errors.Is(err, fs.ErrExist):
				return cmderr.Usagef("%s exists: copy it to the other nodes, or remove it first to renew the key", path)
			case err != nil:
				return fmt.Errorf("%w: run this command as the user of the node", err)
			}
			s.Term.Note("made %s: copy it into the data directory of each other node, then start or restart all nodes", path)
			return nil
		},
	}
}
