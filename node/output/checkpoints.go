package output

import (
	"bytes"
	"context"
	"errors"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
)

// checkpointMessagesMax bounds a read of checkpoints. An executor keeps 24, mostly of one message each.
const checkpointMessagesMax = 4096

// readCheckpoints returns what the checkpoints of its executor have of an attempt, oldest first. Lines may repeat.
func (s *Stream) readCheckpoints(ctx context.Context, of query.Printed) ([]wire.HeldOutput, error) {
	stream, err := s.opened()
	if err != nil || !mayHold(of) {
		return nil, err
	}

	subject := jetstream.WithGetMsgSubject(s.cfg.Prefix.CheckpointSubject(of.Executor, of.Incarnation, "*"))
	var found []wire.HeldOutput
	seq := uint64(1)
	for range checkpointMessagesMax {
		m, err := stream.GetMsg(ctx, seq, subject)
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}

		found = append(found, entriesOf(m.Data, of)...)
		seq = m.Sequence + 1
	}
	return found, nil
}

// entriesOf decodes only the entries of one attempt, since a message may have thousands.
func entriesOf(message []byte, of query.Printed) (found []wire.HeldOutput) {
	run := []byte(of.Run)
	var entries []jsontext.Value
	if !bytes.Contains(message, run) || json.Unmarshal(message, &entries) != nil {
		return nil
	}

	for _, entry := range entries {
		var held wire.HeldOutput
		if bytes.Contains(entry, run) && json.Unmarshal(entry, &held) == nil && isValid(held, of) {
			found = append(found, held)
		}
	}
	return found
}
