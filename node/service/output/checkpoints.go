package output

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
)

// checkpointMessagesMax bounds a read of checkpoints. An executor keeps 24, mostly of one message each.
const checkpointMessagesMax = 4096

// checkpointEntries has the JSON of each wire.HeldOutput in checkpoints, oldest first.
type checkpointEntries map[wire.Attempt][]jsontext.Value

// readCheckpoints returns what the checkpoints of its executor have of an attempt, oldest first. Lines may repeat.
func (s *Stream) readCheckpoints(ctx context.Context, of query.Printed) ([]wire.HeldOutput, error) {
	if !mayHold(of) {
		return nil, nil
	}

	entries, err := s.findEntries(ctx, s.cfg.Prefix.CheckpointSubject(of.Executor, of.Incarnation, "*"), attemptOf(of))
	if err != nil {
		return nil, err
	}

	var found []wire.HeldOutput
	for _, entry := range entries {
		var held wire.HeldOutput
		if json.Unmarshal(entry, &held) == nil && isValid(held, of) {
			found = append(found, held)
		}
	}
	return found, nil
}

// findEntries returns the entries of an attempt. It fetches only the messages that follow the index of the subject.
func (s *Stream) findEntries(ctx context.Context, subject string, id wire.Attempt) ([]jsontext.Value, error) {
	stream, err := s.opened()
	if err != nil {
		return nil, err
	}

	index, err := s.indexes.lock(ctx, subject)
	if err != nil {
		return nil, err
	}
	defer index.unlock()

	if index.first > 0 { // any node may have erased the output meanwhile
		present, err := s.find(ctx)
		if err != nil {
			return nil, err
		}
		if present.CachedInfo().State.FirstSeq > index.first {
			index.clear()
		}
	}

	found := slices.Clone(index.entries[id])
	seq := index.last + 1
	indexing := true
	for range checkpointMessagesMax {
		m, err := stream.GetMsg(ctx, seq, jetstream.WithGetMsgSubject(subject))
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}

		entries := entriesOf(m.Data)
		if indexing {
			indexing = index.add(m, entries)
		}
		found = append(found, entries[id]...)
		seq = m.Sequence + 1
	}
	return found, nil
}

// entriesOf decodes no lines, since a message may have thousands of entries.
func entriesOf(message []byte) checkpointEntries {
	var list []jsontext.Value
	if json.Unmarshal(message, &list) != nil {
		return nil
	}

	entries := checkpointEntries{}
	for _, entry := range list {
		var id wire.Attempt
		if json.Unmarshal(entry, &id) == nil {
			entries[id] = append(entries[id], entry)
		}
	}
	return entries
}
