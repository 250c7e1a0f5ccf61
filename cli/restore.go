//go:build !windows

package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node"
	"github.com/belfryhq/belfry/node/backup"
	"github.com/belfryhq/belfry/node/datadir"
)

func restoreVerb() verb {
	return verb{
		name: "restore", argument: "FILE", usage: "make the data directory of a single node from a backup; - is standard input",
		notes:    "The node then runs nothing until belfry cluster resume. For a cluster, see --restore of belfry node.",
		example:  "belfry restore belfry.tar --data /var/lib/belfry\nbelfry up --data /var/lib/belfry\nbelfry cluster resume --overdue run",
		flags:    []cli.Flag{textFlag("data", "empty `DIR` for all data"), logLevel(), logFormat()},
		required: []string{"data"},
		do: func(ctx context.Context, s *session) error {
			file, err := openBackup(s, s.line.arg())
			if err != nil {
				return err
			}
			cfg := node.Config{DataDir: s.line.flags.String("data"), Prefix: file.Manifest.Prefix, Restore: file, Version: version()}
			if s.line.flags.IsSet("prefix") {
				cfg.Prefix = s.line.flags.String("prefix")
			}
			err = withLog(s, func(log *slog.Logger) error {
				cfg.Logger = log
				return node.Restore(ctx, cfg)
			})
			if err != nil {
				return lasting(err)
			}
			s.term.note("%s has the backup of %s: start it with \"belfry up --data %s%s\"; nothing runs until \"belfry cluster resume\"",
				cfg.DataDir, file.Manifest.Time, cfg.DataDir, prefixFlag(cfg.Prefix))
			if file.Manifest.Closed {
				s.term.note("it is closed, with a cluster key of its own; tokens that were deleted after the backup are valid again: delete them again")
			}
			return nil
		},
	}
}

// openBackup opens and checks a backup. No further start would accept one that is refused.
func openBackup(s *session, path string) (file *backup.File, err error) {
	if path == "-" {
		file, err = backup.Read(s.term.in, "standard input")
	} else {
		file, err = backup.Open(path)
	}
	if err != nil {
		return nil, usagef("%v", err)
	}
	return file, nil
}

// backupStopped is belfry backup with --data. That may also name streams that a node has moved aside in its directory.
func backupStopped(ctx context.Context, s *session) error {
	path, store := filepath.Clean(s.line.flags.String("data")), ""
	if _, err := os.Stat(filepath.Join(path, "jetstream")); err == nil {
		path, store = filepath.Dir(path), path
	}
	dir, err := datadir.OpenExisting(path, "--data")
	if errors.Is(err, datadir.ErrInUse) {
		return fmt.Errorf("the node of %s runs: leave --data out to back up its Belfry, or stop the node", path)
	}
	if err != nil {
		return err
	}
	defer dir.Close() //nolint:errcheck // the lock ends with the process
	log := slog.New(slog.NewTextHandler(s.term.errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	source := backup.Stopped{Dir: dir, Store: cmp.Or(store, dir.Store()), Logger: log}
	_, err = writeBackup(ctx, s, source.Save, dir.Identity.PrefixOrDefault())
	return err
}
