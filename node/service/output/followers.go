package output

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/query"
)

// consumerIdle is how long the NATS server keeps the consumer of a node that has stopped.
const consumerIdle = 30 * time.Second

// unansweredPause is how often followers read again while the executor does not answer, as during a failover.
const unansweredPause = time.Second

// followers are the callers who wait for more output, by run.
type followers struct {
	mu      sync.Mutex
	waiting map[string][]chan struct{}
	asked   map[query.Printed]struct{} // the attempts for whose next change a request waits
}

// Watch implements query.Output: the channel has a value when there may be more of a run's output.
// Watch before you read.
func (s *Stream) Watch(run string) (more <-chan struct{}, stop func()) {
	f, c := &s.followers, make(chan struct{}, 1)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.waiting[run] = append(f.waiting[run], c)
	s.startConsumer()
	return c, func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.waiting[run] = slices.DeleteFunc(f.waiting[run], func(other chan struct{}) bool { return other == c })
		if len(f.waiting[run]) == 0 {
			delete(f.waiting, run)
		}
	}
}

// wakeAtChange wakes the followers of a run when the executor has another version of an attempt's output. It also wakes them
// after some seconds, since the request may be lost. One request serves them all, and their next read sends the next one.
func (s *Stream) wakeAtChange(of query.Printed, version uint64) {
	f := &s.followers
	f.mu.Lock()
	defer f.mu.Unlock()
	_, asked := f.asked[of]
	if asked || len(f.waiting[of.Run]) == 0 || !mayHold(of) {
		return
	}

	f.asked[of] = struct{}{}
	s.life.Go(func(ctx context.Context) {
		err := s.executors.awaitChange(ctx, of, version)
		if err != nil {
			clock.Sleep(ctx, unansweredPause)
		}

		f.mu.Lock()
		delete(f.asked, of)
		f.mu.Unlock()
		f.wake(of.Run)
	})
}

// consume wakes the followers until ctx ends. One consumer serves them all. It receives only the
// subjects of stored chunks, not their lines.
func (s *Stream) consume(ctx context.Context) {
	var consuming jetstream.ConsumeContext
	err := clock.Until(ctx, openPause, func() (bool, error) {
		var err error
		if consuming, err = s.newConsumer(ctx); err != nil && ctx.Err() == nil {
			s.cfg.Logger.Warn("the output of runs cannot be followed: trying again", "error", err)
		}
		return err == nil, nil
	})
	if err != nil {
		return // ctx ended
	}
	defer consuming.Stop()
	s.followers.wakeAll() // for what was stored before the consumer existed
	<-ctx.Done()
}

func (s *Stream) newConsumer(ctx context.Context) (jetstream.ConsumeContext, error) {
	stream, err := s.opened()
	if err != nil {
		return nil, err
	}
	info, err := stream.Info(ctx)
	if err != nil {
		return nil, err
	}
	consumer, err := stream.OrderedConsumer(ctx, jetstream.OrderedConsumerConfig{
		DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: info.State.LastSeq + 1,
		HeadersOnly: true, InactiveThreshold: consumerIdle,
	})
	if err != nil {
		return nil, err
	}
	return consumer.Consume(func(m jetstream.Msg) { s.followers.wake(runOf(m.Subject())) })
}

// runOf is the run in the subject of a chunk: see wire.LogsSubject and wire.LiveSubject.
func runOf(subject string) string {
	if tokens := strings.Split(subject, "."); len(tokens) >= 5 {
		return tokens[3]
	}
	return ""
}

func (f *followers) wake(run string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, c := range f.waiting[run] {
		notify(c)
	}
}

func (f *followers) wakeAll() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, waiting := range f.waiting {
		for _, c := range waiting {
			notify(c)
		}
	}
}

func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // it has a value already
	}
}
