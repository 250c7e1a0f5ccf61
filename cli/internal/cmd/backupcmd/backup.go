package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/backup"
)

// backupProgressEvery is how often a terminal shows how far a backup is.
const backupProgressEvery = 200 * time.Millisecond

type options struct {
	dataDir *string
	check   bool
}

// Command is belfry backup.
func Command() cmdkit.Command {
	var opts options
	return cmdkit.Command{
		Name: "backup", Argument: "FILE", Usage: "write all events, and the output and files of runs, to one file; - is standard output",
		Example: "belfry backup belfry.tar\nbelfry backup - | age -R recipients.txt > belfry.tar.age\nbelfry backup belfry.tar --data /var/lib/belfry\nbelfry backup --check belfry.tar",
		Flags: bind.Flags{
			bind.OptionalString(&opts.dataDir, "data", "data `DIR` of a stopped node (default: back up the running Belfry)"),
			bind.Bool(&opts.check, "check", "write nothing, and verify that FILE can be restored; - is standard input"),
		},
		Run: opts.run,
	}
}

func (o *options) run(ctx context.Context, s *cmdkit.Session) error {
	if o.check && o.dataDir != nil {
		return input.Usagef("--check reads only the file: leave --data out")
	}
	if o.check {
		return checkBackup(ctx, s)
	}

	if s.Arg() == "-" && s.Term.IsTerminal(s.Term.Out) {
		return input.Usagef("a backup is binary data: name a file, or redirect standard output")
	}

	if o.dataDir != nil {
		return backupStopped(ctx, s, *o.dataDir)
	}
	return backupRunning(ctx, s)
}

func backupRunning(ctx context.Context, s *cmdkit.Session) error {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}
	written, err := writeBackup(ctx, s, c.SaveStream, s.Conn.Prefix)
	if api.Is(err, api.Unavailable) {
		return fmt.Errorf("%w; if NATS is embedded and the other nodes are lost, stop this one and name its directory with --data", err)
	}
	if err != nil {
		return err
	}
	if err := c.RecordBackup(ctx, api.RecordBackup{Seq: written.LastSeq, Bytes: written.Bytes}); err != nil {
		s.Term.Note("the backup is complete, but the status may not show it: %v", err)
	}
	return nil
}

// writeBackup writes the file of the command line, and says what it holds.
func writeBackup(ctx context.Context, s *cmdkit.Session, source backup.Source, prefix string) (written backup.Written, err error) {
	path := s.Arg()
	cfg := backup.Config{Source: source, Prefix: prefix, Version: s.Version, Progress: showProgress(s)}
	switch info, missing := os.Stat(path); {
	case path == "-":
		written, err = backup.Write(ctx, cfg, s.Term.DataOut(), "")
	case missing != nil || info.Mode().IsRegular():
		target, _ := filepath.EvalSymlinks(path) // a link stays one
		written, err = backup.WriteFile(ctx, cfg, cmp.Or(target, path))
	default:
		err = withDevice(path, info, func(device io.Writer) error {
			written, err = backup.Write(ctx, cfg, device, "")
			return err
		})
	}
	s.Term.EndProgress()
	if errors.Is(err, context.Canceled) {
		return written, errors.New("interrupted: no backup was written")
	}
	if err != nil {
		return written, err
	}

	s.Term.Note("backups do not contain secrets.key: if you store secrets, keep a copy of that file in another place")
	if s.JSON && path != "-" {
		return written, s.Term.PrintAsJSON(written)
	}
	s.Term.Note("the backup has all events up to sequence %d, in %s", written.LastSeq, render.Bytes(written.Bytes))
	return written, nil
}

// showProgress returns a backup.Config.Progress for the terminal.
func showProgress(s *cmdkit.Session) func(kind string, done, total uint64) {
	shown := time.Now()
	return func(kind string, done, total uint64) {
		if time.Since(shown) > backupProgressEvery {
			shown = time.Now()
			s.Term.Progress("%s: %s of %s", kind, render.Bytes(done), render.Bytes(total))
		}
	}
}

// withDevice opens a pipe or a device, which a new file must not replace.
func withDevice(path string, info fs.FileInfo, write func(io.Writer) error) error {
	if info.IsDir() {
		return input.Usagef("%s is a folder: name a file in it", path)
	}
	device, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer device.Close() //nolint:errcheck // nothing is buffered
	return write(device)
}
