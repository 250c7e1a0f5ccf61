package server

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// backupPoll is how often a node looks for the backup that it waits for, and for a cluster that makes it needless.
const backupPoll = time.Second

// AwaitBackup returns Config.Restore for a node with ClusterConfig.RestoreOn. It returns nil if this start restores nothing:
// another node is named, the data directory has a node already, or the cluster runs. Otherwise it waits until path has a
// complete backup. It changes nothing.
func AwaitBackup(ctx context.Context, cfg Config, path string) (*backup.File, error) {
	cfg = cfg.WithDefaults()
	if cfg.Cluster.RestoreOn != cfg.Cluster.Name {
		return nil, nil
	}

	stored, err := datadir.ReadIdentity(cfg.DataDir)
	isEmpty := errors.Is(err, fs.ErrNotExist)
	if !isEmpty && stored.Restoring == "" { // the start reports a directory that it cannot read
		cfg.Logger.Info("--restore is ignored, because the data directory has a node already", "data", cfg.DataDir)
		return nil, nil
	}

	peers, err := cfg.peers()
	if err != nil {
		return nil, err
	}

	var file *backup.File
	awaited := awaitedBackup{cfg: cfg, path: path}
	err = clock.Until(ctx, backupPoll, func() (bool, error) {
		if isEmpty && membership.ClusterRuns(ctx, peers) {
			cfg.Logger.Info("--restore is ignored, because the cluster runs already")
			return true, nil
		}

		file = awaited.open()
		return file != nil, nil
	})
	return file, err
}

// peers says how a node that has not started reaches the nodes of --join.
func (c Config) peers() (membership.Config, error) {
	peers := membership.Config{Name: c.name(), Join: c.Cluster.Join, Formats: formats()}
	key, err := c.readKey()
	if err != nil || key.IsZero() {
		return peers, err
	}

	peers.TLS, err = key.NodeTLS()
	return peers, err
}

// awaitedBackup is a file that the operator may still be copying.
type awaitedBackup struct {
	cfg  Config
	path string

	tried   bool
	changed time.Time // of the file at the last try; zero if it was missing
}

// open returns the backup if it is complete. It reads the file again only after a change.
func (b *awaitedBackup) open() *backup.File {
	var changed time.Time
	if info, err := os.Stat(b.path); err == nil {
		changed = info.ModTime()
	}
	if b.tried && changed.Equal(b.changed) {
		return nil
	}
	b.tried = true
	b.changed = changed

	file, err := backup.Open(b.path)
	if err != nil {
		b.cfg.Logger.Warn("this node waits for the backup of --restore: copy a complete one there", "file", b.path, "error", err)
		return nil
	}
	return file
}
