package feed

import (
	"context"
	"encoding/json/jsontext"
	"log/slog"
	"sync/atomic"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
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
	Logger      *slog.Logger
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
			p.publish(s)
			p.bytes.Add(-int64(len(s.body)))
		}
	}
}

// publish reads the JSON of a commit only if somebody listens to one of its events.
func (p *Publisher) publish(s stored) {
	var raws []jsontext.Value
	for n := range s.events {
		e := &s.events[n]
		subject := p.cfg.Prefix + ".feed." + string(e.Entity) + "." + e.Subject + "." + e.Type().Verb()
		if e.Type().Upkeep() || p.cfg.HasListener != nil && !p.cfg.HasListener(subject) {
			continue
		}
		var err error
		if raws == nil {
			raws, err = eventlog.Split(s.body)
		}
		if err == nil {
			err = p.cfg.Publish(subject, eventlog.Locate(raws[n], eventlog.Place{Seq: s.seq, Index: n}))
		}
		if err != nil {
			p.cfg.Logger.Debug("a live event was not published", "subject", subject, "error", err)
		}
	}
}
