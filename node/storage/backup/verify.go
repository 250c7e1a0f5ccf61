package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/api"
)

// Verified describes a backup that can be restored.
type Verified struct {
	Manifest
	// Events counts the events, and OutputMessages the messages with output of functions.
	Events         uint64 `json:"events"`
	OutputMessages uint64 `json:"output_messages"`
	// FileBytes is the size of the files of runs.
	FileBytes uint64 `json:"file_bytes,omitzero"`
	// WithoutFiles says that events name files, and the backup has none. All had expired, or 0.5.0 has written it.
	WithoutFiles bool `json:"without_files,omitzero"`
}

// Verify reads all messages as a restore would, and stores nothing. Open has compared the checksums, which show only that
// the file is unchanged. Verify also finds missing events, and events that this version cannot read: the error is then
// eventlog.ErrNewer. progress is as in Config.
func (f *File) Verify(ctx context.Context, progress func(kind string, done, total uint64)) (Verified, error) {
	found := Verified{Manifest: f.Manifest}
	if !api.SubjectPrefix(f.Manifest.Prefix).Valid() {
		return found, fmt.Errorf("%s has the invalid prefix %q", manifestFile, f.Manifest.Prefix)
	}

	all, err := f.verifyStream(ctx, api.BackupEvents, progress, func(m message) error {
		events, err := eventlog.Decode(m.body)
		found.Events += uint64(len(events))
		if f.Manifest.Format < formatFiles && slices.ContainsFunc(events, attachesFile) {
			found.WithoutFiles = true
		}
		return err
	})
	if err != nil {
		return found, err
	}
	if all.FirstSeq != max(f.Manifest.FirstSeq, 1) || all.LastSeq != f.Manifest.LastSeq {
		return found, fmt.Errorf("it has the sequences %d to %d, which differ from those in %s", all.FirstSeq, all.LastSeq, manifestFile)
	}

	_, err = f.verifyStream(ctx, api.BackupOutput, progress, func(message) error {
		found.OutputMessages++
		return nil
	})
	if err != nil || f.Manifest.Format < formatFiles {
		return found, err
	}

	_, err = f.verifyStream(ctx, api.BackupFiles, progress, func(m message) error {
		found.FileBytes += uint64(len(m.body))
		return nil
	})
	return found, err
}

func attachesFile(e eventlog.Event) bool {
	_, attaches := e.Data.(*eventlog.FileAttached)
	return attaches
}

func (f *File) verifyStream(ctx context.Context, kind string, progress func(string, uint64, uint64), visit func(message) error) (state, error) {
	prefix := f.Manifest.Prefix
	subjects := subjectsOf(prefix, kind)

	all, err := readWhole(f.part(streamName(prefix, kind)+messagesFile), kind, progress, func(m message) error {
		again, err := m.published(prefix, kind, 0)
		if err != nil {
			return err
		}
		if !strings.HasPrefix(again.Subject, subjects) {
			return fmt.Errorf("message %d has the subject %q of another stream", m.seq, m.subject)
		}
		if len(m.header)+len(m.body) > api.RequestBytesMax {
			return fmt.Errorf("message %d is larger than a node accepts", m.seq)
		}
		if err := visit(m); err != nil {
			return fmt.Errorf("message %d: %w", m.seq, err)
		}
		return ctx.Err()
	})
	if err != nil {
		return all, fmt.Errorf("the %s: %w", kind, err)
	}
	return all, nil
}

// missingError has the sequence of a message that the events should have.
type missingError uint64

func (e missingError) Error() string {
	return fmt.Sprintf("the message of sequence %d is missing", uint64(e))
}

// readWhole is readMessages with progress. It returns a missingError unless the events are complete, from the first one or
// from a pruning on. progress may be nil.
func readWhole(from io.Reader, kind string, progress func(string, uint64, uint64), visit func(message) error) (state, error) {
	var last, done, cleared uint64
	all, err := readMessages(from, func(all state, m message) error {
		if next := max(last+1, all.FirstSeq); kind == api.BackupEvents && m.seq != next { // a server skips what it cannot read, without an error
			return missingError(next)
		}
		if kind == api.BackupEvents && all.FirstSeq > max(cleared, 1) {
			cleared = blocks.ClearedBy(m.body)
		}

		last = m.seq
		done += uint64(len(m.subject) + len(m.header) + len(m.body))
		if progress != nil {
			progress(kind, done, all.Bytes)
		}
		return visit(m)
	})

	switch {
	case err != nil || kind != api.BackupEvents:
		return all, err
	case last < max(all.LastSeq, 1):
		return all, missingError(max(last+1, all.FirstSeq))
	case all.FirstSeq > max(cleared, 1): // no node would start on it
		return all, missingError(all.FirstSeq - 1)
	}
	return all, nil
}

// withRemedy says what to do about a missingError of a running or stopped Belfry.
func withRemedy(err error) error {
	if _, missing := errors.AsType[missingError](err); missing {
		return fmt.Errorf("%w: %w: try again, and if it stays so, restart the nodes one by one, so that each checks its files", eventlog.ErrDamaged, err)
	}
	return err
}
