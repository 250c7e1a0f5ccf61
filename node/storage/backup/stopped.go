//go:build !windows

package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server/archive"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// Stopped reads the streams of a stopped node from their files. It starts no server, so it also works for a member without
// its cluster.
type Stopped struct {
	Dir *datadir.Dir
	// Store is the folder of the streams: that of Dir, or one that the node has moved aside.
	Store  string
	Logger *slog.Logger
}

// Save implements Source.
func (s Stopped) Save(ctx context.Context, kind string, to io.Writer) (saved api.SavedStream, err error) {
	dir := broker.StreamDir(s.Store, streamName(s.Dir.Identity.PrefixOrDefault(), kind))
	known, _ := membership.StoredState(s.Dir.Path) // the events count, also if Raft's files are damaged

	salvage := blocks.Salvage
	content := "output of functions"
	if kind == api.BackupFiles {
		salvage = s.salvageChunks
		content = "files of runs"
	}

	each := func(visit func(blocks.Stored) error) error {
		err := salvage(ctx, dir, visit)
		if _, unreadable := errors.AsType[*blocks.Fault](err); unreadable { // the events count more
			s.Logger.Warn("a stream cannot be read, so the backup lacks its content", "content", content, "error", err)
			return nil
		}
		return err
	}
	if kind == api.BackupEvents {
		if err := s.checkEvents(ctx, dir, known.Stream); err != nil {
			return saved, err
		}
		each = func(visit func(blocks.Stored) error) error { return blocks.Log(ctx, dir, visit) }
		saved.HasFiles = s.hasFiles()
	}
	var all state // it comes first, so the messages are read twice
	err = each(func(m blocks.Stored) error {
		if m.Skipped > 0 {
			s.Logger.Warn("a file is damaged, so the backup lacks some content", "content", content, "bytes", m.Skipped)
		}
		all = state{Messages: all.Messages + 1, Bytes: all.Bytes + uint64(m.Size), FirstSeq: cmp.Or(all.FirstSeq, m.Seq), LastSeq: m.Seq}
		return nil
	})
	if err != nil {
		return saved, datadir.Explain(err, s.Dir.Path)
	}
	if err := writeMessages(to, all, each); err != nil {
		return saved, err
	}
	if kind == api.BackupEvents && all.LastSeq < known.Stream.LowWater {
		s.Logger.Warn("this copy lacks the newest events of its cluster: prefer another member's, if one is left", "seq", all.LastSeq, "cluster_had", known.Stream.LowWater)
	}
	saved.ID, saved.Closed = known.Stream.ID, s.Dir.IsClosed()
	saved.Settings, err = settingsOf(dir, all)
	return saved, err
}

func (s Stopped) hasFiles() bool {
	_, err := os.Stat(broker.StreamDir(s.Store, streamName(s.Dir.Identity.PrefixOrDefault(), api.BackupFiles)))
	return !errors.Is(err, os.ErrNotExist)
}

// salvageChunks is blocks.Salvage for the files of runs. After a power cut, a member has the newest chunks only in a Raft log.
func (s Stopped) salvageChunks(ctx context.Context, dir string, visit func(blocks.Stored) error) error {
	var last uint64
	seen := map[string]bool{}

	err := blocks.Salvage(ctx, dir, func(m blocks.Stored) error {
		last = m.Seq
		seen[string(m.Subject)] = true
		return visit(m)
	})
	if err != nil {
		return err
	}

	subjects := []byte(subjectsOf(s.Dir.Identity.PrefixOrDefault(), api.BackupFiles))
	return blocks.Proposed(ctx, dir, func(m blocks.Stored) error {
		if !bytes.HasPrefix(m.Subject, subjects) || seen[string(m.Subject)] {
			return nil
		}

		last++
		m.Seq = last
		return visit(m)
	})
}

// checkEvents returns an error if the node has no events, or is a single node that has lost some.
func (s Stopped) checkEvents(ctx context.Context, dir string, stream membership.Stream) error {
	switch is := s.Dir.Identity; {
	case stream.From != "" && stream.Phase != membership.PhaseCreated:
		return fmt.Errorf("the cluster of this node is not complete: finish the restore on node %s, or use its backup", stream.From)
	case is.Restoring != "":
		return s.Dir.Unfinished()
	case is.External:
		return errors.New("the streams of this node are on an external NATS: start the node, and leave --data out")
	case is.Mode == datadir.Standalone:
		if err := s.Dir.Check(ctx, s.Logger); err != nil {
			return err
		}
	}
	if _, err := os.Stat(dir); err != nil {
		return fmt.Errorf("%w: %s is missing: name the directory of a node that has the events", eventlog.ErrDamaged, dir)
	}
	return nil
}

// writeMessages writes stream.tar.s2.
func writeMessages(to io.Writer, all state, each func(visit func(blocks.Stored) error) error) error {
	packed := s2.NewWriter(to, s2.WriterConcurrency(1)) // the other processors are for runs
	entries := archive.NewWriter(packed)
	write := func(m blocks.Stored) error {
		err := entries.WriteHeader(&archive.Header{
			Name: string(m.Subject), Sequence: m.Seq, Timestamp: m.Time, HeaderSize: int64(len(m.Header)), PayloadSize: int64(len(m.Body)),
		})
		_, header := entries.Write(m.Header)
		_, body := entries.Write(m.Body)
		return cmp.Or(err, header, body)
	}
	text, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return cmp.Or(write(blocks.Stored{Subject: []byte(stateEntry), Body: text}), each(write), write(blocks.Stored{}), packed.Close())
}

// settingsOf returns backup.json for the stream in dir.
func settingsOf(dir string, all state) ([]byte, error) {
	config := map[string]jsontext.Value{"name": jsontext.Value(`"` + filepath.Base(dir) + `"`)}
	if raw, err := os.ReadFile(filepath.Join(dir, "meta.inf")); err == nil {
		_ = json.Unmarshal(raw, &config) // a restore by Belfry has its own settings
		delete(config, "Created")
	}
	return json.Marshal(map[string]any{"config": config, "state": all}, json.Deterministic(true))
}
