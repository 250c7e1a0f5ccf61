package backupcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/storage/backup"
)

// checkBackup is belfry backup with --check. It needs no node.
func checkBackup(ctx context.Context, s *cmdkit.Session) error {
	name := s.Arg()
	if name == "-" {
		name = "standard input"
	}
	if s.Arg() == "-" && s.Term.IsTerminal(s.Term.In) {
		return input.Usagef("standard input is a terminal: name a file, or send a backup through a pipe")
	}

	found, err := verify(ctx, s, name)
	s.Term.EndProgress()
	if ctx.Err() != nil {
		return errors.New("interrupted: the backup was not checked to its end")
	}
	if err != nil {
		return err
	}

	if found.WithoutFiles {
		s.Term.Note("its events name files of runs, but it has none: they had expired, or a belfry up to 0.5.0 wrote it (it names %s)", found.Version)
	}
	if found.FileBytes > 0 {
		s.Term.Note("it has %s in files of runs", render.Bytes(found.FileBytes))
	}

	if s.JSON {
		return s.Term.PrintAsJSON(found)
	}
	return s.Term.Print(fmt.Sprintf("%s can be restored: it has %d events up to sequence %d, from %s\n", name, found.Events, found.LastSeq, found.Time))
}

func verify(ctx context.Context, s *cmdkit.Session, name string) (found backup.Verified, err error) {
	s.Term.Progress("comparing the checksums")

	file, err := input.UntilInterrupted(ctx.Done(), func() (*backup.File, error) {
		if s.Arg() == "-" {
			return backup.Read(s.Term.In, name)
		}
		return backup.Open(name)
	})
	if err != nil {
		return found, err
	}
	defer file.Close() //nolint:errcheck // it is only read

	found, err = file.Verify(ctx, showProgress(s))
	switch {
	case err == nil:
		return found, nil
	case errors.Is(err, eventlog.ErrNewer):
		return found, fmt.Errorf("%s has events that this version of belfry cannot read: use %s, which wrote it, or a later one", name, file.Manifest.Version)
	}
	return found, fmt.Errorf("%s cannot be restored (%w): make a new backup, or use an earlier one", name, err)
}
