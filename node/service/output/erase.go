package output

import (
	"context"
	"errors"
	"fmt"
	"sort"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// erasedForm is the stream's description after an erasure: its mark, and the last sequence of output before it. NATS 2.9
// has no metadata.
const erasedForm = "erased at mark %d, up to %d"

// Erase removes all output, once for the mark of an erasure. Only a purge of everything removes the bytes from the files, too.
// A stream that has never been erased and is newer than restoredAfter comes from a later backup: it keeps its output.
func (s *Stream) Erase(ctx context.Context, mark uint64, restoredAfter time.Time) error {
	return s.EraseUpTo(ctx, mark, 0, restoredAfter)
}

// EraseUpTo is Erase, but removes all output again if the message with the sequence upTo has followed the purge.
func (s *Stream) EraseUpTo(ctx context.Context, mark, upTo uint64, restoredAfter time.Time) error {
	stream, err := s.find(ctx)
	if err != nil {
		return err
	}
	info := stream.CachedInfo()
	if upTo > info.State.LastSeq { // the executor got this sequence before a restore
		upTo = 0
	}

	switch done, last := erasureOf(info); {
	case done == mark && last >= upTo:
		return nil
	case done == 0 && info.Created.After(restoredAfter):
		info.State.LastSeq = 0
	default:
		if err := stream.Purge(ctx); err != nil {
			return err
		}
	}
	cfg := info.Config
	cfg.Description = fmt.Sprintf(erasedForm, mark, info.State.LastSeq)
	_, err = s.js.UpdateStream(ctx, cfg)
	return err
}

// Purge removes all output.
func (s *Stream) Purge(ctx context.Context) error {
	stream, err := s.find(ctx)
	if err != nil {
		return err
	}
	return stream.Purge(ctx)
}

// Erased returns the mark of the last Erase on any node, and up to which sequence that has removed the output.
func (s *Stream) Erased(ctx context.Context) (mark, last uint64, err error) {
	stream, err := s.find(ctx)
	if err == nil {
		mark, last = erasureOf(stream.CachedInfo())
	}
	return mark, last, err
}

func erasureOf(info *jetstream.StreamInfo) (mark, last uint64) {
	_, _ = fmt.Sscanf(info.Config.Description, erasedForm, &mark, &last) // both are 0 before the first one
	return mark, last
}

// Expire removes the output that was stored before a time.
func (s *Stream) Expire(ctx context.Context, before time.Time) error {
	stream, err := s.find(ctx)
	if err != nil {
		return err
	}
	state := stream.CachedInfo().State
	if state.Msgs == 0 || !state.FirstTime.Before(before) {
		return nil
	}
	old := sort.Search(int(state.LastSeq+1-state.FirstSeq), func(n int) bool {
		m, failed := stream.GetMsg(ctx, state.FirstSeq+uint64(n), jetstream.WithGetMsgSubject(s.cfg.Prefix.LogsAll())) // or the next one
		err = errors.Join(err, failed)
		return failed != nil || !m.Time.Before(before)
	})
	if err != nil || old == 0 {
		return err
	}
	return stream.Purge(ctx, jetstream.WithPurgeSequence(state.FirstSeq+uint64(old)))
}

// find returns the stream with its present settings and state.
func (s *Stream) find(ctx context.Context) (jetstream.Stream, error) {
	return s.js.Stream(ctx, s.cfg.Prefix.LogsStream())
}
