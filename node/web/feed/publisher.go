package feed

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/query"
)

const (
	// waitingMax and waitingBytesMax bound the commits that wait for publication: about a second of a busy node.
	waitingMax      = 1024
	waitingBytesMax = 16 << 20
)

// PublisherConfig is what a Publisher works with.
type PublisherConfig struct {
	// Prefix is the first word of the subjects.
	Prefix string
	// Publish sends a message on NATS.
	Publish func(subject string, body []byte) error
	// HasListener reports whether a subject has subscribers. If it is nil, all events are
	// published.
	HasListener func(subject string) bool
	// Deliver adds their work to outcomes.
	Deliver query.Delivery
	Logger  *slog.Logger
}

// Publisher publishes each event on a subject of its own, PREFIX.feed.<entity>.<id>.<verb>, at most once.
type Publisher struct {
	cfg     PublisherConfig
	life    *lifecycle.Life
	waiting chan stored
	bytes   atomic.Int64 // of the commits in waiting
}

type stored struct {
	seq    uint64
	events []eventlog.Event
	body   []byte
}

// NewPublisher makes a Publisher. Its queue fills until Start.
func NewPublisher(cfg PublisherConfig) *Publisher {
	return &Publisher{cfg: cfg, life: lifecycle.New(), waiting: make(chan stored, waitingMax)}
}

// Offer queues a stored commit for publication. It never blocks: if the queue is full, it drops the
// commit. body is the JSON of the events. The caller must not change events or body afterwards.
func (p *Publisher) Offer(seq uint64, events []eventlog.Event, body []byte) {
	if p.bytes.Add(int64(len(body))) <= waitingBytesMax {
		select {
		case p.waiting <- stored{seq, events, body}:
			return
		default:
		}
	}
	p.bytes.Add(-int64(len(body)))
	p.cfg.Logger.Debug("live events on NATS were dropped: this node is too busy", "seq", seq)
}

// Start publishes what is in the queue, until Stop.
func (p *Publisher) Start() { p.life.Go(p.run) }

// Stop ends the publication. What is still in the queue is dropped.
func (p *Publisher) Stop() { p.life.Stop() }

func (p *Publisher) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case s := <-p.waiting:
			if err := p.publish(ctx, s); err != nil {
				p.cfg.Logger.Debug("live events were not published", "seq", s.seq, "error", err)
			}
			p.bytes.Add(-int64(len(s.body)))
		}
	}
}

// publish reads the JSON of a commit, and the work of an outcome, only if somebody listens to the event.
func (p *Publisher) publish(ctx context.Context, s stored) error {
	var heard []query.Event
	for n := range s.events {
		e := &s.events[n]
		event := query.Event{Index: n, Entity: string(e.Entity), ID: e.Subject, Verb: e.Type().Verb()}
		if !e.Type().Upkeep() && (p.cfg.HasListener == nil || p.cfg.HasListener(p.subject(event))) {
			heard = append(heard, event)
		}
	}
	if len(heard) == 0 {
		return nil
	}

	raws, err := eventlog.Split(s.body)
	if err != nil {
		return err
	}
	for n, e := range heard {
		heard[n].JSON = eventlog.Locate(raws[e.Index], eventlog.Place{Seq: s.seq, Index: e.Index})
	}

	heard, err = p.cfg.Deliver(ctx, s.seq, heard)
	for _, e := range heard {
		err = cmp.Or(err, p.cfg.Publish(p.subject(e), e.JSON))
	}
	return err
}

func (p *Publisher) subject(e query.Event) string {
	return p.cfg.Prefix + ".feed." + e.Entity + "." + e.ID + "." + e.Verb
}
