package cli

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

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/backup"
)

// backupProgressEvery is how often a terminal shows how far a backup is.
const backupProgressEvery = 200 * time.Millisecond

func backupVerb() verb {
	return verb{
		name: "backup", argument: "FILE", usage: "write all events and the output of functions to one file; - is standard output",
		example: "belfry backup belfry.tar\nbelfry backup - | age -R recipients.txt > belfry.tar.age\nbelfry backup belfry.tar --data /var/lib/belfry",
		flags:   []cli.Flag{textFlag("data", "data `DIR` of a stopped node (default: ask the running Belfry)")},
		do: func(ctx context.Context, s *session) error {
			if s.line.arg() == "-" && s.term.isTerminal(s.term.out) {
				return usagef("a backup is no text: name a file, or send standard output to one")
			}
			if s.line.flags.IsSet("data") {
				return backupStopped(ctx, s)
			}
			return backupRunning(ctx, s)
		},
	}
}

func backupRunning(ctx context.Context, s *session) error {
	c, err := s.conn.client(ctx)
	if err != nil {
		return err
	}
	written, err := writeBackup(ctx, s, c.SaveStream, s.conn.prefix)
	if api.Is(err, api.Unavailable) {
		return fmt.Errorf("%w; if the other nodes are lost, stop this one and name its directory with --data", err)
	}
	if err != nil {
		return err
	}
	if err := c.RecordBackup(ctx, api.RecordBackup{Seq: written.LastSeq, Bytes: written.Bytes}); err != nil {
		s.term.note("the backup is complete, but the status may not show it: %v", err)
	}
	return nil
}

// writeBackup writes the file of the command line, and says what it holds.
func writeBackup(ctx context.Context, s *session, source backup.Source, prefix string) (written backup.Written, err error) {
	path, shown := s.line.arg(), time.Now()
	cfg := backup.Config{Source: source, Prefix: prefix, Version: version(), Progress: func(kind string, done, total uint64) {
		if time.Since(shown) > backupProgressEvery {
			shown = time.Now()
			s.term.progress("%s: %s of %s", kind, sizeText(done), sizeText(total))
		}
	}}
	switch info, missing := os.Stat(path); {
	case path == "-":
		written, err = backup.Write(ctx, cfg, s.term.out, "")
	case missing != nil || info.Mode().IsRegular():
		target, _ := filepath.EvalSymlinks(path) // a link stays one
		written, err = backup.WriteFile(ctx, cfg, cmp.Or(target, path))
	default:
		err = withDevice(path, info, func(device io.Writer) error {
			written, err = backup.Write(ctx, cfg, device, "")
			return err
		})
	}
	s.term.endProgress()
	if errors.Is(err, context.Canceled) {
		return written, errors.New("interrupted: no backup was written")
	}
	if err != nil {
		return written, err
	}
	if s.line.json() && path != "-" {
		return written, s.term.printAsJSON(written)
	}
	s.term.note("the backup has all events up to sequence %d, in %s", written.LastSeq, sizeText(uint64(written.Bytes)))
	return written, nil
}

// withDevice opens a pipe or a device, which a new file must not replace.
func withDevice(path string, info fs.FileInfo, write func(io.Writer) error) error {
	if info.IsDir() {
		return usagef("%s is a folder: name a file in it", path)
	}
	device, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer device.Close() //nolint:errcheck // nothing is buffered
	return write(device)
}

func sizeText(bytes uint64) string {
	if bytes < 1e6 {
		return fmt.Sprintf("%d kB", bytes/1e3)
	}
	return fmt.Sprintf("%.1f MB", float64(bytes)/1e6)
}
