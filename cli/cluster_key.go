//go:build !windows

package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/clusterkey"
)

func clusterKeyVerb() verb {
	return verb{
		name: "key", usage: "make a new cluster key, which closes a Belfry: all its nodes need the same one",
		example: "belfry cluster key --data /var/lib/belfry\n(umask 077; belfry cluster key > cluster.key)",
		flags:   []cli.Flag{textFlag("data", "write cluster.key into the data `DIR` of a node (default: print the key)")},
		do: func(_ context.Context, s *session) error {
			dir, key := s.line.flags.String("data"), clusterkey.New()
			if !s.line.flags.IsSet("data") {
				return s.term.print(key.Text())
			}
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return usagef("%v: name a directory that this user may write to with --data", err)
			}
			path := filepath.Join(dir, clusterkey.File)
			switch err := key.Create(path); {
			case errors.Is(err, fs.ErrExist):
				return usagef("%s exists: copy it to the other nodes, or remove it first to renew the key", path)
			case err != nil:
				return fmt.Errorf("%w: run this command as the user of the node", err)
			}
			s.term.note("made %s: copy it into the data directory of each other node, then start or restart all nodes", path)
			return nil
		},
	}
}
