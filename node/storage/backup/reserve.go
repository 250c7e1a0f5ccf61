//go:build !windows

package backup

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/storage/filestream"
)

const filesLeftOutNote = "the last backup from this node has left out the files of runs: make another one, with a belfry of 0.6.0 or later"

// filesAskedSubject tells all nodes that a backup reads the files. A caller may ask one node for the events, and another
// one for the files.
func filesAskedSubject(prefix string) string { return prefix + ".backup.files" }

// Notes returns what the node's status says about the backups that it has sent since its start.
func (s *Sender) Notes() []string {
	if !s.filesLeftOut.Load() {
		return nil
	}
	return []string{filesLeftOutNote}
}

// reserveFiles reports whether runs have files, and keeps those from expiring until the caller has asked for them. Call it
// after the events are read: the chunks of a file are stored before its event.
func (s *Sender) reserveFiles(ctx context.Context) (exist bool, err error) {
	_, all, err := openStream(ctx, s.cfg.Node, filestream.Name(s.cfg.Prefix), s.batchBytes)
	if errors.Is(err, jetstream.ErrStreamNotFound) || err == nil && all.Messages == 0 {
		s.filesLeftOut.Store(false)
		return false, nil
	}
	if err != nil {
		return false, err
	}

	end, err := announce(s.cfg.Node, s.cfg.Prefix)
	if err != nil {
		return false, err
	}

	asked, err := s.cfg.Node.SubscribeSync(filesAskedSubject(s.cfg.Prefix))
	if err != nil {
		end()
		return false, err
	}

	s.life.Go(func(ctx context.Context) {
		defer asked.Unsubscribe() //nolint:errcheck // it fails only when the connection is closed

		reserved, cancel := context.WithTimeout(ctx, s.filesReserved)
		defer cancel()

		_, err := asked.NextMsgWithContext(reserved)
		end()
		if errors.Is(err, context.DeadlineExceeded) {
			s.reportFilesLeftOut(ctx, asked)
		}
	})
	return true, nil
}

// reportFilesLeftOut warns of a caller that knows no files. The note stays until a backup asks any node for them.
func (s *Sender) reportFilesLeftOut(ctx context.Context, asked *nats.Subscription) {
	s.cfg.Logger.Warn(filesLeftOutNote)

	wasNoted := s.filesLeftOut.Swap(true)
	if wasNoted {
		return
	}

	_, _ = asked.NextMsgWithContext(ctx) // it fails when the node stops
	s.filesLeftOut.Store(false)
}
