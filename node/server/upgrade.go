package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/node/storage/prepared"
)

// preparationLogEvery is how often a preparation logs its progress.
const preparationLogEvery = 5 * time.Second

// PrepareUpgrade builds the store of this release in Config.DataDir, so that its first start need not. A node of another
// release may run there meanwhile. Of cfg it uses only DataDir and Logger. Call it as the user who owns the directory.
//
// It returns the last sequence of the prepared store, or 0 if the node needs none. A further call continues from there,
// also after an interruption or a kill.
func PrepareUpgrade(ctx context.Context, cfg Config) (seq uint64, err error) {
	log := cfg.WithDefaults().Logger

	dir, err := findNode(cfg.DataDir)
	switch {
	case err != nil:
		return 0, err
	case dir.Identity.Restoring != "":
		return 0, dir.Unfinished()
	case dir.Identity.External:
		return 0, fmt.Errorf("the events of %s are on an external NATS, so its upgrade cannot be prepared: start the new program, which builds its store then", dir.Path)
	}

	logged := time.Now()
	seq, err = prepared.Build(ctx, prepared.Config{
		StateDir:  dir.Join(datadir.StoreDir),
		StreamDir: broker.StreamDir(dir.Store(), eventlog.Prefix(dir.Identity.Prefix).Stream()),
		DiskSize:  disk.Size,
		Logger:    log,
		Progress: func(now clock.Progress) {
			if time.Since(logged) >= preparationLogEvery {
				logged = time.Now()
				log.Info("preparing the store", "step", now.Step(), "left", now.Left)
			}
		},
	})
	if errors.Is(err, prepared.ErrNotNeeded) {
		return 0, nil
	}
	return seq, explainRunning(err, dir.Path)
}

// DiscardUpgrade deletes what PrepareUpgrade of any release has built in a data directory. A node may run there.
func DiscardUpgrade(dataDir string) error {
	dir, err := findNode(dataDir)
	if err != nil {
		return err
	}
	return explainRunning(prepared.Discard(dir.Join(datadir.StoreDir)), dataDir)
}

// findNode reads the identity of a data directory. The result has no lock, and serves only for paths.
func findNode(path string) (*datadir.Dir, error) {
	identity, err := datadir.ReadIdentity(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		err = fmt.Errorf("%s is missing: name the data directory of a node with --data", filepath.Join(path, datadir.IdentityFile))
	}
	if err != nil {
		return nil, &LastingError{Err: err}
	}
	return &datadir.Dir{Path: path, Identity: identity}, nil
}

func explainRunning(err error, path string) error {
	if errors.Is(err, prepared.ErrRunning) {
		return fmt.Errorf("%w in %s already: wait for its end", err, path)
	}
	return err
}

// adoptPrepared gives the node the store that PrepareUpgrade has built. The scheduler checks that store like any other.
func (n *Node) adoptPrepared(ctx context.Context) error {
	defer n.phase.Waiting("")

	err := prepared.Adoption{
		StateDir: n.dir.Join(datadir.StoreDir),
		Logger:   n.cfg.Logger,
		Waits: func() {
			n.phase.Waiting("belfry upgrade prepare is still running")
			n.cfg.Logger.Info("the start waits for belfry upgrade prepare")
		},
		// The node's last rewrite was of the other store. The prepared one may still have pruned or erased rows in its files.
		Replacing: n.dir.ForgetReclaimed,
	}.Run(ctx)

	if err != nil && ctx.Err() == nil && !errors.Is(err, prepared.ErrRunning) {
		n.cfg.Logger.Warn("the prepared store cannot be used", "error", err)
	}
	return context.Cause(ctx)
}

// reportProgress shows how far the start has built its store; "" when it has.
func (n *Node) reportProgress(text string) {
	n.phase.Building(text)
	if n.cfg.StartProgress != nil && text != "" && !n.phase.Started() {
		n.cfg.StartProgress("building the store: " + text)
	}
}
