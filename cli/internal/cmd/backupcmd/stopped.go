//go:build !windows

package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// backupStopped is belfry backup with --data. That may also name streams that a node has moved aside in its directory.
func backupStopped(ctx context.Context, s *cmdkit.Session, dataDir string) error {
	path := filepath.Clean(dataDir)
	store := ""
	if _, err := os.Stat(filepath.Join(path, "jetstream")); err == nil {
		store = path
		path = filepath.Dir(path)
	}

	dir, err := datadir.OpenExisting(path, "--data")
	if errors.Is(err, datadir.ErrInUse) {
		return fmt.Errorf("the node of %s is running: leave out --data to back it up while it runs, or stop the node", path)
	}
	if err != nil {
		return err
	}
	defer dir.Close() //nolint:errcheck // the lock ends with the process

	log := slog.New(slog.NewTextHandler(s.Term.Errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	source := backup.Stopped{Dir: dir, Store: cmp.Or(store, dir.Store()), Logger: log}
	_, err = writeBackup(ctx, s, source.Save, dir.Identity.PrefixOrDefault())
	return err
}
