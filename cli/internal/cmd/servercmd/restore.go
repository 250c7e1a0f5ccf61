//go:build !windows

package servercmd

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/node/storage/backup"
)

type restoreOptions struct {
	dataDir string
	log     logOptions
}

// Restore is belfry restore.
func Restore() cmdkit.Command {
	var opts restoreOptions
	return cmdkit.Command{
		Name: "restore", Argument: "FILE", Usage: "create the data directory of a single node from a backup; - is standard input",
		Notes:   "The node starts in recovery mode, and runs nothing until belfry cluster resume. For a cluster, see --restore of belfry node.",
		Example: "belfry restore belfry.tar --data /var/lib/belfry\nbelfry up --data /var/lib/belfry\nbelfry cluster resume --overdue run",
		Flags:   append(bind.Flags{bind.String(&opts.dataDir, "data", "empty `DIR` for all data").Required()}, opts.log.flags()...),
		Run:     opts.run,
	}
}

func (o *restoreOptions) run(ctx context.Context, s *cmdkit.Session) error {
	file, err := openBackup(ctx, s, s.Arg())
	if err != nil {
		return err
	}
	log, closeLog, err := o.log.open(s.Term.Errs)
	if err != nil {
		return err
	}

	cfg := server.Config{DataDir: o.dataDir, Prefix: file.Manifest.Prefix, Restore: file, Version: s.Version, Logger: log}
	if s.Conn.Options.PrefixGiven {
		cfg.Prefix = s.Conn.Options.Prefix
	}

	err = server.Restore(ctx, cfg)
	closeLog() // the notes follow the log
	if err != nil {
		return lasting(err)
	}

	s.Term.Note("%s has the backup of %s: start it with \"belfry up --data %s%s\"; nothing runs until \"belfry cluster resume\"",
		cfg.DataDir, file.Manifest.Time, cfg.DataDir, cmdkit.PrefixFlag(cfg.Prefix))
	if file.Manifest.Closed {
		s.Term.Note("authentication is on, with a new cluster key unless the directory had one; tokens that were deleted after the backup are valid again: delete them again")
	}
	return nil
}

// openBackup opens and checks a backup. No further start would accept one that is refused.
func openBackup(ctx context.Context, s *cmdkit.Session, path string) (*backup.File, error) {
	file, err := input.UntilInterrupted(ctx.Done(), func() (*backup.File, error) {
		if path == "-" {
			return backup.Read(s.Term.In, "standard input")
		}
		return backup.Open(path)
	})

	switch {
	case err == nil:
		return file, nil
	case ctx.Err() != nil:
		return nil, errors.New("interrupted: nothing was restored")
	}
	return nil, input.Usagef("%v", err)
}
