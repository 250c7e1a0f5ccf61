package backup

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Source writes stream.tar.s2 of api.BackupEvents or api.BackupOutput, and of api.BackupFiles if it has reported HasFiles.
type Source func(ctx context.Context, kind string, to io.Writer) (api.SavedStream, error)

// Config says what Write saves.
type Config struct {
	Source  Source
	Prefix  string
	Version string // of this program
	// Progress is called after each message, with the bytes that are done of a stream. It may be nil.
	Progress func(kind string, done, total uint64)
}

// Written describes a complete backup.
type Written struct {
	Manifest
	Bytes int64 `json:"bytes"`
}

// WriteFile writes a backup that only its owner may read. An earlier file of that name stays until the new one is
// complete, and on the disk.
func WriteFile(ctx context.Context, cfg Config, path string) (Written, error) {
	dir := filepath.Dir(path)
	file, err := os.CreateTemp(dir, filepath.Base(path)+".partial-*")
	if err != nil {
		return Written{}, fmt.Errorf("%s cannot be written (%w): name a file in a folder that this user may write to", path, errors.Unwrap(err))
	}
	defer os.Remove(file.Name()) //nolint:errcheck // it is gone after the rename
	written, err := Write(ctx, cfg, &syncing{File: file}, dir)
	if err := cmp.Or(err, file.Sync(), file.Close()); err != nil {
		return written, err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return written, err
	}
	if folder, err := os.Open(dir); err == nil {
		_, _ = folder.Sync(), folder.Close() // not all systems can sync a folder
	}
	return written, nil
}

// Write writes a backup. It writes nothing before it has found all events, from the first one or a cut on. Tar needs the size of each
// file first, so the streams wait in spoolDir until then; "" is the system's folder for temporary files.
func Write(ctx context.Context, cfg Config, to io.Writer, spoolDir string) (Written, error) {
	manifest := Manifest{Format: formatWhole, Version: cfg.Version, Time: eventlog.TimeOf(time.Now()), Prefix: cfg.Prefix}
	var parts []part
	for n := 0; n < len(manifest.Streams()); n++ { // the events come first, and may add a stream
		kind := manifest.Streams()[n]
		messages, err := newSpool(spoolDir)
		if err != nil {
			return Written{}, err
		}
		defer messages.Close() //nolint:errcheck // it has no name any more
		saved, all, err := save(ctx, cfg, kind, messages)
		if err != nil {
			return Written{}, fmt.Errorf("the backup of the %s has failed: %w", kind, err)
		}
		if kind == api.BackupEvents {
			manifest.describe(saved, all)
		}
		name := streamName(cfg.Prefix, kind)
		parts = append(parts, part{name + settingsFile, bytes.NewReader(saved.Settings)}, part{name + messagesFile, messages})
	}
	text, err := json.Marshal(manifest, jsontext.WithIndent("  "))
	if err != nil {
		return Written{}, err
	}
	out := &counter{to: to}
	err = writeTar(out, manifest.Time.Std(), append([]part{{manifestFile, bytes.NewReader(append(text, '\n'))}}, parts...))
	return Written{Manifest: manifest, Bytes: out.bytes}, err
}

// save writes the messages of a stream, and checks them as they come.
func save(ctx context.Context, cfg Config, kind string, to io.Writer) (saved api.SavedStream, all state, err error) {
	from, pipe := io.Pipe()
	sent := make(chan error, 1)
	go func() {
		var err error
		saved, err = cfg.Source(ctx, kind, io.MultiWriter(to, pipe))
		_ = pipe.CloseWithError(err) // it never fails
		sent <- err
	}()
	all, err = readWhole(from, kind, cfg.Progress, func(message) error { return nil })
	if err == nil {
		_, err = io.Copy(io.Discard, from)
	}
	err = withRemedy(err)
	_ = from.CloseWithError(err)
	err = cmp.Or(<-sent, err)
	return saved, all, err
}

// part is a file of a backup.
type part struct {
	name    string
	content io.ReadSeeker
}

// writeTar writes the parts, and then their checksums.
func writeTar(to io.Writer, at time.Time, parts []part) error {
	files := tar.NewWriter(to)
	var sums []byte
	write := func(p part) error {
		size, err := p.content.Seek(0, io.SeekEnd)
		if err != nil {
			return err
		}
		if _, err := p.content.Seek(0, io.SeekStart); err != nil {
			return err
		}
		if err := files.WriteHeader(&tar.Header{Name: p.name, Size: size, Mode: 0o600, ModTime: at.Truncate(time.Second)}); err != nil {
			return err
		}
		sum := sha256.New()
		_, err = io.Copy(io.MultiWriter(files, sum), p.content)
		sums = appendSum(sums, sum.Sum(nil), p.name)
		return err
	}
	for _, p := range parts {
		if err := write(p); err != nil {
			return err
		}
	}
	return cmp.Or(write(part{sumsFile, bytes.NewReader(sums)}), files.Close())
}

// appendSum adds a line to the content of SHA256SUMS.
func appendSum(sums, sum []byte, name string) []byte { return fmt.Appendf(sums, "%x  %s\n", sum, name) }

// counter counts what is written.
type counter struct {
	to    io.Writer
	bytes int64
}

func (c *counter) Write(p []byte) (int, error) {
	n, err := c.to.Write(p)
	c.bytes += int64(n)
	return n, err
}

// syncBytes is how much of a file may wait for the disk. A node on the same disk waits for that with its next commit.
const syncBytes = 1 << 20

// syncing writes a file to the disk bit by bit.
type syncing struct {
	*os.File
	unsynced int
}

func (s *syncing) Write(p []byte) (int, error) {
	n, err := s.File.Write(p)
	if s.unsynced += n; err == nil && s.unsynced >= syncBytes {
		s.unsynced, err = 0, s.Sync()
	}
	return n, err
}

// spool is a temporary file. It loses its name at once, so a kill leaves nothing. Windows allows that only after Close.
type spool struct{ *os.File }

func newSpool(dir string) (spool, error) {
	file, err := os.CreateTemp(dir, "belfry-backup-*")
	if err != nil {
		return spool{}, fmt.Errorf("%w: name a folder with room for the backup in TMPDIR", err)
	}
	_ = os.Remove(file.Name())
	return spool{file}, nil
}

func (s spool) Close() error {
	defer os.Remove(s.Name()) //nolint:errcheck // see spool
	return s.File.Close()
}
