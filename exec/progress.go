package exec

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// progressBytesMax bounds the progress in a heartbeat, which must fit a message. About 1,000 attempts have room.
	progressBytesMax = 128 << 10
	// progressCost is about the size of a wire.AttemptProgress as JSON, without its note.
	progressCost = 100
)

// progress is how far an attempt has come.
type progress struct {
	last   atomic.Pointer[wire.Progress] // nil until the code reports
	waited int                           // heartbeats since one had room for it; the workload's lock guards it
}

func (p *progress) set(reported wire.Progress) { p.last.Store(new(reported.Bounded())) }

// nextProgress returns the progress for a heartbeat. It repeats unchanged values, for nodes that have missed them.
func (s *attempts) nextProgress() (out []wire.AttemptProgress) {
	var reporting []*attempt
	for _, a := range s.byID {
		if a.progress.last.Load() != nil {
			a.progress.waited++
			reporting = append(reporting, a)
		}
	}
	slices.SortFunc(reporting, func(a, b *attempt) int { return cmp.Compare(b.progress.waited, a.progress.waited) })

	room := progressBytesMax
	for _, a := range reporting {
		last := *a.progress.last.Load()
		room -= progressCost + 2*len(last.Note) // JSON escapes quotes
		if room < 0 {
			break
		}

		a.progress.waited = 0
		out = append(out, wire.AttemptProgress{Attempt: a.id, Progress: last})
	}

	return out
}
