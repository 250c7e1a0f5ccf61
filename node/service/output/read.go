package output

import (
	"context"
	"encoding/json/v2"
	"errors"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/query"
)

// reading is the state of one Read. Chunks, checkpoints and the executor may have the same line. Its number makes it count once.
type reading struct {
	of   query.Printed
	at   query.OutputPlace
	take func(wire.LogLine) bool

	full  bool // take has refused a line
	ended bool // the output ends at the place
}

func (r *reading) done() bool { return r.full || r.ended }

// add passes on those lines that follow the place. Only the first of the lines has a number.
func (r *reading) add(lines []wire.LogLine) {
	for n, l := range lines {
		l.N = lines[0].N + n
		if r.full || l.N <= r.at.Line {
			continue
		}

		r.full = !r.take(l)
		if !r.full {
			r.at.Line = l.N
		}
	}
}

// Read implements query.Output.
func (s *Stream) Read(ctx context.Context, of query.Printed, from query.OutputPlace, take func(wire.LogLine) bool) (query.OutputPlace, bool, error) {
	r := &reading{of: of, at: from, take: take}
	err := s.read(ctx, r)
	return r.at, r.ended, err
}

func (s *Stream) read(ctx context.Context, r *reading) error {
	if r.at.Line == 0 { // most such reads are of complete output, and need no executor
		err := s.readChunks(ctx, r)
		if err != nil || r.done() {
			return err
		}
	}

	for {
		held, ok := s.executors.ask(ctx, r.of, wire.OutputRequest{Lines: true, After: r.at.Line})
		if !ok || held.Version == 0 { // after a restore, only checkpoints have what the executor has forgotten
			return s.readStored(ctx, r)
		}

		// The executor holds a line until a chunk has it. So the chunks that are there after its answer leave no gap.
		if held.Stored > r.at.Line {
			err := s.readChunks(ctx, r)
			if err != nil || r.done() {
				return err
			}
		}

		r.add(held.Lines)
		r.ended = held.Ended && !r.full
		if r.done() || !held.More || len(held.Lines) == 0 || ctx.Err() != nil {
			return nil
		}
	}
}

// readStored reads without the executor.
func (s *Stream) readStored(ctx context.Context, r *reading) error {
	err := s.readChunks(ctx, r)
	if err != nil || r.done() {
		return err
	}

	checkpoints, err := s.readCheckpoints(ctx, r.of)
	if err != nil || len(checkpoints) == 0 {
		return err
	}

	err = s.readChunks(ctx, r) // the executor may still work, and a checkpoint leaves out the lines of its newest chunks
	if err != nil || r.done() {
		return err
	}

	for _, held := range checkpoints {
		r.add(held.Lines)
		r.ended = held.Ended && !r.full
	}
	return nil
}

// readChunks adds the lines of the attempt's chunks.
func (s *Stream) readChunks(ctx context.Context, r *reading) error {
	stream, err := s.opened()
	if err != nil {
		return err
	}

	subject := jetstream.WithGetMsgSubject(s.cfg.Prefix.LogsSubject(r.of.Executor, r.of.Run, r.of.Attempt))
	unnumbered := false
	for range wire.OutputChunksMax {
		m, err := stream.GetMsg(ctx, max(r.at.Seq, 1), subject)
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			r.ended = unnumbered
			return nil
		}
		if err != nil {
			return err
		}

		chunk, ok := linesOf(m)
		if !ok {
			r.at.Seq = m.Sequence + 1 // its lines are lost, the next chunks are not
			continue
		}
		if len(chunk) == 0 {
			break
		}
		if chunk[0].N == 0 { // the stored output of early releases has neither line numbers nor an end
			chunk[0].N = r.at.Line + 1
			unnumbered = true
		}

		r.add(chunk)
		if r.full || chunk[len(chunk)-1].Last {
			r.ended = !r.full
			r.at.Seq = m.Sequence // the next read finds the rest, or the end
			return nil
		}
		r.at.Seq = m.Sequence + 1
	}

	r.ended = true
	return nil
}

// ReadLive implements query.Output. If the run has followers, they are woken when its executor has more.
func (s *Stream) ReadLive(ctx context.Context, of query.Printed) (lines []wire.LogLine, seq uint64, err error) {
	held, _ := s.executors.ask(ctx, of, wire.OutputRequest{})
	s.wakeAtChange(of, held.Version)
	if held.Version > 0 {
		return numbered(held.Live), 0, nil
	}

	stream, err := s.opened()
	if err != nil {
		return nil, 0, err
	}

	m, err := stream.GetLastMsgForSubject(ctx, s.cfg.Prefix.LiveSubject(of.Executor, of.Run, of.Attempt))
	switch {
	case err == nil:
		lines, _ = linesOf(m)
		return numbered(lines), m.Sequence, nil
	case !errors.Is(err, jetstream.ErrMsgNotFound):
		return nil, 0, err
	}

	checkpoints, err := s.readCheckpoints(ctx, of)
	if err != nil || len(checkpoints) == 0 {
		return nil, 0, err
	}
	return numbered(checkpoints[len(checkpoints)-1].Live), 0, nil
}

func numbered(lines []wire.LogLine) []wire.LogLine {
	for n := range lines {
		lines[n].N = lines[0].N + n
	}
	return lines
}

// linesOf returns the lines of a message. ok is false if an executor cannot have sent them.
func linesOf(m *jetstream.RawStreamMsg) (lines []wire.LogLine, ok bool) {
	if err := json.Unmarshal(m.Data, &lines); err != nil || !hasValidNumber(lines) {
		return nil, false
	}
	return lines, true
}
