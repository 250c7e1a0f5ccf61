package filestream

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// rewrittenForm is the stream's description after an erasure: its mark, and the last sequence that must leave the disk.
	rewrittenForm = "rewritten at mark %d, up to %d"
	// paddingBytes is more than the largest block of a server, so that no later chunk shares a block with a removed one.
	paddingBytes = 9 << 20
	// moveTries bounds the attempts to move one chunk. An upload or a sweep may change it meanwhile.
	moveTries = 3
)

// Rewrite removes the bytes of removed files from the disk, for the erasure with a mark. A server deletes only whole blocks,
// so Rewrite moves all other chunks behind padding, and purges the front. Files stay readable, also if it is interrupted.
func (s *Stream) Rewrite(ctx context.Context, mark uint64) error {
	stream, err := s.Find(ctx)
	if err != nil {
		return err
	}

	first, last, err := s.pad(ctx)
	if err != nil {
		return err
	}
	if err := s.moveUpTo(ctx, stream, last); err != nil {
		return err
	}
	if err := stream.Purge(ctx, jetstream.WithPurgeSequence(last+1)); err != nil {
		return err
	}

	info, err := stream.Info(ctx) // the number of replicas may have changed
	if err != nil {
		return err
	}

	info.Config.Description = fmt.Sprintf(rewrittenForm, mark, first-1)
	_, err = s.js.UpdateStream(ctx, info.Config)
	return err
}

// Rewritten returns the mark of the last Rewrite on any node, and up to which sequence that has removed the blocks.
func (s *Stream) Rewritten(ctx context.Context) (mark, last uint64, err error) {
	stream, err := s.Find(ctx)
	if err == nil {
		_, _ = fmt.Sscanf(stream.CachedInfo().Config.Description, rewrittenForm, &mark, &last) // both are 0 before the first one
	}
	return mark, last, err
}

func (s *Stream) paddingRoot() string { return subjectRoot(s.prefix) + "padding." }

// pad appends the padding, and returns its first and last sequence.
func (s *Stream) pad(ctx context.Context) (first, last uint64, err error) {
	zeros := make([]byte, wire.FileChunkBytes)

	for n := range Chunks(paddingBytes) {
		stored, err := s.js.Publish(ctx, s.paddingRoot()+strconv.Itoa(n), zeros)
		if err != nil {
			return 0, 0, err
		}

		first = cmp.Or(first, stored.Sequence)
		last = stored.Sequence
	}
	return first, last, nil
}

// moveUpTo moves the chunks up to a sequence to the end. It succeeds only after it has seen that sequence or a later one,
// since a former leader of the stream may not know all chunks.
func (s *Stream) moveUpTo(ctx context.Context, stream jetstream.Stream, last uint64) error {
	failures := 0

	for next := uint64(1); next <= last; {
		m, err := stream.GetMsg(ctx, next, jetstream.WithGetMsgSubject(subjectRoot(s.prefix)+">"))
		if err == nil && !strings.HasPrefix(m.Subject, s.paddingRoot()) {
			again := &nats.Msg{Subject: m.Subject, Header: chunkOf(m).header(), Data: m.Data}
			_, err = s.js.PublishMsg(ctx, again, jetstream.WithExpectLastSequencePerSubject(m.Sequence))
		}
		if err == nil {
			next = m.Sequence + 1
			failures = 0
			continue
		}

		failures++
		if failures == moveTries {
			return fmt.Errorf("move a chunk of %s: %w", Name(s.prefix), err)
		}
	}
	return nil
}
