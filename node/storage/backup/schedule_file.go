//go:build !windows

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/belfryhq/belfry/node/api"
)

// partialSuffix marks a file until it is complete and checked.
const partialSuffix = ".partial"

// writeFile writes a checked backup that only its owner may read. After an error, a partial file may be left.
func writeFile(ctx context.Context, cfg Config, path string, measure DiskSize) (Written, error) {
	dir := filepath.Dir(path)
	file, err := os.OpenFile(path+partialSuffix, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return Written{}, err
	}

	mayContinue := func() error { return cmp.Or(ctx.Err(), checkSpace(dir, measure)) }

	source := cfg.Source
	cfg.Source = func(ctx context.Context, kind string, spool io.Writer) (api.SavedStream, error) {
		return source(ctx, kind, &steppedWriter{to: spool, beforeStep: mayContinue})
	}

	// One large sync at the end would delay the commits of a node on the same disk.
	to := &steppedWriter{to: file, beforeStep: func() error { return cmp.Or(file.Sync(), mayContinue()) }}

	written, err := Write(ctx, cfg, to, dir)
	err = cmp.Or(err, file.Sync(), file.Close())
	if err != nil {
		return written, err
	}

	if err := verify(ctx, file.Name()); err != nil {
		return written, fmt.Errorf("the new file cannot be restored: %w", err)
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return written, err
	}
	return written, syncDir(dir)
}

func verify(ctx context.Context, path string) error {
	file, err := Open(path)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it is only read

	_, err = file.Verify(ctx, nil)
	return err
}

// syncDir stores a rename. Otherwise a power cut could lose the new backup after an old one was deleted.
func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close() //nolint:errcheck // it is only read

	err = dir.Sync()
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) { // as on some network file systems
		return nil
	}
	return err
}
