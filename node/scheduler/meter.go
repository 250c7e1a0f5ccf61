package scheduler

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/clock"
)

const (
	// progressEvery is how often a long fold says how far it has come.
	progressEvery = 2 * time.Second
	// frameBytes is about what a stream stores with each message, besides its body: subject, headers and checksum.
	frameBytes = 150
)

// meter reports the progress of one fold.
type meter struct {
	cfg             *Config
	from, last      uint64 // the fold begins after from
	begun, reported time.Time

	asksSize    bool   // the fold has the whole log, and has yet to ask for its size
	done, total uint64 // in bytes; total is 0 while it is unknown
}

func (l *loader) newMeter(last uint64) *meter {
	now := time.Now()
	return &meter{cfg: l.cfg, from: max(l.state.Seq(), l.first-1), last: last, begun: now, reported: now, asksSize: l.state.Seq() == 0}
}

// count notes a folded message, and reports when that is due.
func (p *meter) count(ctx context.Context, m eventlog.Message) {
	p.done += uint64(len(m.Body)) + frameBytes
	if time.Since(p.reported) < progressEvery {
		return
	}

	now := p.estimate(ctx, m.Seq)
	p.reported = time.Now()
	p.cfg.Logger.Info("reading the event log into the store", "step", now.Step(), "left", now.Left, "seq", m.Seq, "of", p.last)
	p.cfg.Progress(now.String())
}

// estimate counts bytes if it can, since one message may have a thousand events. The log knows only its whole size.
func (p *meter) estimate(ctx context.Context, seq uint64) clock.Progress {
	if p.asksSize {
		p.asksSize = false
		info, _ := p.cfg.Log.Info(ctx) // without an answer, messages count
		p.total = info.Bytes
	}

	if p.total == 0 {
		return clock.ProgressAfter(time.Since(p.begun), seq-p.from, p.last-p.from)
	}
	return clock.ProgressAfter(time.Since(p.begun), p.done, p.total)
}
