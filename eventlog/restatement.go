package eventlog

import (
	"context"
	"slices"
)

// searchMax bounds the commits that Restatement searches without a link.
const searchMax = 2000

// isRestatement tells the events of history from those of the record whose id they have as their subject.
func isRestatement(e Event) bool {
	_, is := e.Data.(*HistoryRestated)
	return is
}

// Restatement returns the oldest restatement from First on, in one piece. It has the state before all events that Read
// returns. stated is the newest statement of the entity. The result is nil if it finds none.
//
// The links do not reach the life of a record that was deleted and created again. Its restatement is searched from the commit
// at oldest backward, which has the first event that Read returns. It is usually in that very commit.
func (l Life) Restatement(ctx context.Context, log Log, kind string, stated, oldest uint64) (*HistoryRestated, error) {
	log, first := NewCached(log), max(l.First, 1)
	for seq := stated; seq >= first; {
		d, err := l.restatedIn(ctx, log, kind, seq)
		if err != nil {
			return nil, err
		}
		if d == nil || d.Former >= seq {
			break
		}
		if d.Former < first {
			return l.whole(ctx, log, d, seq)
		}
		seq = d.Former
	}
	for seq := oldest; seq >= first && oldest-seq < searchMax; seq-- {
		if d, err := l.restatedIn(ctx, log, kind, seq); err != nil {
			return nil, err
		} else if d != nil {
			return l.whole(ctx, log, d, seq)
		}
	}
	return nil, nil
}

// restatedIn returns the restatement that ends in a commit, or nil.
func (l Life) restatedIn(ctx context.Context, log Log, kind string, seq uint64) (*HistoryRestated, error) {
	parts, err := l.partsIn(ctx, log, kind, seq)
	if n := slices.IndexFunc(parts, func(d *HistoryRestated) bool { return d.Part == d.Parts }); n >= 0 {
		return parts[n], nil
	}
	return nil, err
}

func (l Life) partsIn(ctx context.Context, log Log, kind string, seq uint64) (parts []*HistoryRestated, _ error) {
	events, err := EventsOf(ctx, log, seq, l.Subject)
	for n := range events {
		if d, ok := events[n].Data.(*HistoryRestated); ok && d.Kind == kind {
			parts = append(parts, d)
		}
	}
	return parts, err
}

// whole joins the parts of a restatement, whose last part is in the commit at seq.
func (l Life) whole(ctx context.Context, log Log, last *HistoryRestated, seq uint64) (*HistoryRestated, error) {
	d := *last
	for ; d.Part > 0; seq-- {
		parts, err := l.partsIn(ctx, log, d.Kind, seq)
		if err != nil {
			return nil, err
		}
		if len(parts) == 0 {
			return nil, damaged("commit %d should contain a part of %s and does not", seq, l.Subject)
		}
		for _, part := range slices.Backward(parts) {
			if part.Part == d.Part {
				d.State, d.Part = slices.Concat(part.Bytes, d.State), d.Part-1
			}
		}
	}
	d.Parts, d.Bytes = 0, nil
	return &d, nil
}
