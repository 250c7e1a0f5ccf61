package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// LastingError is the error of a data directory that no start can use until somebody acts.
type LastingError = datadir.LastingError

// openDirectory locks the data directory and checks its content.
func (n *Node) openDirectory(ctx context.Context) (err error) {
	if _, err := os.Stat(filepath.Join(n.cfg.DataDir, datadir.IdentityFile)); n.cfg.Hold && errors.Is(err, fs.ErrNotExist) {
		return &LastingError{Err: fmt.Errorf("%s has no node, so it cannot start in recovery mode: name a copy of a data directory with --data", n.cfg.DataDir)}
	}
	if _, err := n.cfg.readExecutorsKey(); err != nil {
		return err
	}
	if n.dir, err = datadir.Open(n.cfg.DataDir, n.cfg.identity()); err != nil {
		return err
	}
	n.onStop(func() {
		if n.refused {
			if err := n.dir.Discard(); err != nil {
				n.cfg.Logger.Warn("this start was refused, but its files are still in the data directory: empty that before the next start", "error", err)
			}
		}
		_ = n.dir.Close() // if that fails, the lock ends with the process
	})
	if err := n.checkReleases(ctx); err != nil {
		return err
	}
	if err := n.dir.HideFromGit(); err != nil { // a full disk must not stop the start
		n.cfg.Logger.Warn("git may take the keys of the data directory: let the node write its .gitignore", "error", err)
	}
	credential.Protect(n.dir.Join(credential.File), n.cfg.Logger)
	if err := n.openKey(); err != nil {
		return err
	}
	if err := n.openCertificate(); err != nil {
		return err
	}
	if n.cfg.Cluster != nil { // the other members have the events, too: see node/storage/replica
		return nil
	}
	if n.dir.Identity.Restoring != "" {
		return n.dir.Clear()
	}
	return n.dir.Check(ctx, n.cfg.Logger)
}

// checkReleases refuses a member that cannot work with the running nodes. It must precede all changes of the data directory.
func (n *Node) checkReleases(ctx context.Context) error {
	if n.cfg.Cluster == nil {
		return nil
	}

	key, err := n.cfg.readKey()
	if err != nil {
		return err
	}

	cfg := membership.Config{Name: n.cfg.name(), Dir: n.dir.Path, Join: n.cfg.Cluster.Join, Self: n.member(), Formats: formats()}
	if !key.IsZero() {
		if cfg.TLS, err = key.NodeTLS(); err != nil {
			return err
		}
	}
	return membership.CheckReleases(ctx, cfg)
}
