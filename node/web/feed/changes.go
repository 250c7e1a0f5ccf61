package feed

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"time"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/query"
)

const (
	// changesEvery is the shortest time between two changes: what people can follow.
	changesEvery = 200 * time.Millisecond
	// changedIDsMax bounds the ids of each entity in a change. A page with more reads its list again.
	changedIDsMax = 100
	// changesBytesMax bounds the changes that are kept for slow pages.
	changesBytesMax = 1 << 20
)

// Change lists the records that have changed since the previous Change, up to a sequence.
type Change struct {
	Seq  uint64
	JSON jsontext.Value // read-only
}

// change is the JSON of a Change.
type change struct {
	Seq      uint64              `json:"seq"`
	Entities map[string]*changed `json:"entities,omitzero"`
}

// changed are the records of one entity: how many, and the first ids.
type changed struct {
	Count int      `json:"count"`
	IDs   []string `json:"ids"`
}

// summarize adds the changes to the ring. The first one has only the present sequence.
func (f *Feed) summarize(ctx context.Context, r *ring[Change]) {
	reader := f.ReadNew()
	defer reader.Close()
	for commits := []Commit(nil); ; {
		c := summary(reader.Seq(), commits)
		r.add(c, len(c.JSON))
		if commits != nil && !clock.Sleep(ctx, changesEvery) {
			return
		}
		err := clock.Until(ctx, followPause, func() (bool, error) {
			var err error
			if commits, err = reader.Read(ctx); errors.Is(err, ErrCut) { // each Watcher misses a change
				reader.next = reader.ring.next()
				r.skipTo(r.next() + 1)
				return true, nil
			}
			return err == nil, nil
		})
		if err != nil {
			return // ctx ended
		}
	}
}

func summary(seq uint64, commits []Commit) Change {
	c := change{Seq: seq}
	if commits != nil {
		c.Entities = map[string]*changed{}
	}
	seen := map[[2]string]bool{}
	for _, commit := range commits {
		for _, e := range commit.Events {
			if record := [2]string{e.Entity, e.ID}; !seen[record] {
				seen[record] = true
				c.add(e)
			}
		}
	}
	raw, _ := json.Marshal(c, json.Deterministic(true), jsontext.AllowInvalidUTF8(true)) // it holds strings and numbers only
	return Change{Seq: seq, JSON: raw}
}

func (c *change) add(e query.Event) {
	of := c.Entities[e.Entity]
	if of == nil {
		of = &changed{}
		c.Entities[e.Entity] = of
	}
	if of.Count++; len(of.IDs) < changedIDsMax {
		of.IDs = append(of.IDs, e.ID)
	}
}

// Watcher reads changes. It is for one goroutine.
type Watcher struct {
	ring  *ring[Change]
	next  uint64
	begun bool
	// Close ends the Watcher. Call it once.
	Close func()
}

// ErrBehind is the error of a Watcher that missed a change.
var ErrBehind = errors.New("the reader is too slow")

// Watch returns a Watcher of the changes from now on.
func (f *Feed) Watch() *Watcher {
	ring, leave := f.changes.join()
	return &Watcher{ring: ring, next: max(ring.next(), 1) - 1, Close: leave}
}

// Read waits for the next change, and returns it with those that follow already. The first one has
// only the present sequence. A page that knows an older sequence must read everything again. The
// error is ErrBehind or the cause of ctx.
func (w *Watcher) Read(ctx context.Context) ([]Change, error) {
	changes, err := w.ring.from(ctx, w.next)
	switch {
	case err != nil:
		return nil, err
	case changes == nil:
		return nil, ErrBehind
	}
	w.next += uint64(len(changes))
	if !w.begun {
		w.begun = true
		return []Change{summary(changes[len(changes)-1].Seq, nil)}, nil
	}
	return changes, nil
}
