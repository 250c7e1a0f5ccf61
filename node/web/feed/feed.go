package feed

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/clock"
)

const (
	// recentBytesMax bounds the commits that are kept for readers. A reader that is further behind reads the
	// log itself.
	recentBytesMax = 8 << 20
	// commitOverhead is what a commit takes besides its JSON.
	commitOverhead = 512
	// followPause is between two attempts to follow the log.
	followPause = 250 * time.Millisecond
)

// Config is what a Feed works with.
type Config struct {
	Log eventlog.Log
	// LastSeq is the last sequence that this node knows to be stored.
	LastSeq func() uint64
	// Beginning returns the commit at which history begins, and its time; 0 before the first cut. Optional.
	Beginning func() (uint64, eventlog.Time)
	Logger    *slog.Logger
}

// Feed reads the event log once for all listeners. It is safe for concurrent use.
type Feed struct {
	cfg     Config
	life    *lifecycle.Life
	recent  shared[Commit]
	changes shared[Change]
}

// New makes a Feed that does nothing until somebody listens.
func New(cfg Config) *Feed {
	if cfg.Beginning == nil {
		cfg.Beginning = func() (uint64, eventlog.Time) { return 0, 0 }
	}
	f := &Feed{cfg: cfg, life: lifecycle.New()}
	f.recent.life, f.recent.fill = f.life, f.read
	f.recent.start = func() *ring[Commit] { return newRing[Commit](cfg.LastSeq()+1, recentBytesMax) }
	f.changes.life, f.changes.fill = f.life, f.summarize
	f.changes.start = func() *ring[Change] { return newRing[Change](0, changesBytesMax) }
	return f
}

// Stop ends the reading of the log. Readers then get nothing new, so end their contexts first.
func (f *Feed) Stop() { f.life.Stop() }

// LastSeq is the last sequence that this node knows to be stored.
func (f *Feed) LastSeq() uint64 { return f.cfg.LastSeq() }

// Span returns the first and the last sequence of the log.
func (f *Feed) Span(ctx context.Context) (first, last uint64, err error) {
	info, err := f.cfg.Log.Info(ctx)
	return info.FirstSeq, info.LastSeq, err
}

// Beginning is Config.Beginning.
func (f *Feed) Beginning() (uint64, eventlog.Time) { return f.cfg.Beginning() }

// ErrCut is the error of a Reader whose next commit has ended with history. It does not go on.
var ErrCut = errors.New("the next commit has ended with history")

// read adds the commits of the log to the ring.
func (f *Feed) read(ctx context.Context, r *ring[Commit]) {
	_ = clock.Until(ctx, followPause, func() (bool, error) { // it ends with ctx
		err := f.cfg.Log.Follow(ctx, r.next(), func(m eventlog.Message) error {
			c, err := split(m.Seq, m.Body)
			if err != nil {
				return err
			}
			r.add(c, len(m.Body)+commitOverhead)
			return nil
		})
		if first, _ := f.Beginning(); first > r.next() { // the readers that have missed commits get ErrCut
			r.skipTo(first)
		} else if ctx.Err() == nil {
			f.cfg.Logger.Warn("live events are late, as the event log cannot be followed: trying again", "from", r.next(), "error", err)
		}
		return false, nil
	})
}

// Reader reads commits in order and without gaps. It is for one goroutine.
type Reader struct {
	feed *Feed
	ring *ring[Commit]
	next uint64
	// Close ends the Reader. Call it once.
	Close func()
}

// ReadAfter returns a Reader of the commits after a sequence.
func (f *Feed) ReadAfter(seq uint64) *Reader {
	r := f.ReadNew()
	r.next = seq + 1
	return r
}

// ReadNew returns a Reader of the commits that come from now on.
func (f *Feed) ReadNew() *Reader {
	ring, leave := f.recent.join()
	return &Reader{feed: f, ring: ring, next: ring.next(), Close: leave}
}

// Seq is the sequence up to which everything was read.
func (r *Reader) Seq() uint64 { return r.next - 1 }

// Read waits for the next commit, and returns it with those that follow already. The error is ErrCut, that of the log, or the
// cause of ctx. The Reader may be used after an error.
func (r *Reader) Read(ctx context.Context) ([]Commit, error) {
	commits, err := r.ring.from(ctx, r.next)
	if err == nil && commits == nil { // the ring does not have it any more
		if first, _ := r.feed.Beginning(); r.next < first {
			return nil, ErrCut
		}
		var m eventlog.Message
		if m, err = r.feed.cfg.Log.Get(ctx, r.next); err == nil {
			commits = make([]Commit, 1)
			commits[0], err = split(m.Seq, m.Body)
		}
	}
	if err != nil {
		return nil, err
	}
	r.next += uint64(len(commits))
	return commits, nil
}
