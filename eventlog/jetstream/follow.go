package jetstream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
)

const (
	// retryMin and retryMax bound the pause before Follow creates another consumer.
	retryMin, retryMax = 50 * time.Millisecond, 250 * time.Millisecond
	// missedMax is how many heartbeats may be missed.
	missedMax = 3
)

// Why Follow needs another consumer.
var (
	errSilent  = errors.New("the server sends no heartbeats")
	errSkipped = errors.New("a message that is stored was not delivered")
)

// final is an error that ends Follow.
type final struct{ error }

// follower is one Follow. It reads with one consumer after the other, until ctx ends or an error is final.
type follower struct {
	log     *Log
	deliver func(eventlog.Message) error
	next    uint64 // the sequence to deliver next
	last    uint64 // the last one that was delivered, 0 before the first
	// timeout bounds its own requests. It is short at first, as a broken connection loses them, and doubles
	// with each consumer that brought nothing.
	timeout time.Duration
	alive   bool // this consumer brought a message or a heartbeat
	// streamDamage is about the stream as a whole, and nextDamage about the next message.
	streamDamage, nextDamage damageCheck
	overdue                  uint64 // the sequence that was stored and not delivered at the last look, 0 for none
}

// Follow implements eventlog.Log.
func (l *Log) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	damage := l.newDamageCheck()
	f := &follower{log: l, deliver: deliver, next: max(seq, 1), streamDamage: damage, nextDamage: damage}
	pause := retryMin
	for {
		if f.timeout = min(2*f.timeout, l.cfg.ReadTimeout); f.alive || f.timeout == 0 {
			pause, f.timeout = retryMin, missedMax*l.cfg.Heartbeat
		}
		f.alive = false
		f.overdue = 0 // the next consumer needs its own time to deliver
		err := f.consume(ctx)
		var end final
		switch {
		case errors.As(err, &end):
			return end.error
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case errors.Is(err, eventlog.ErrDamaged):
			return err
		case l.nc.IsClosed():
			return fmt.Errorf("follow from sequence %d: %w", f.next, nats.ErrConnectionClosed)
		}
		l.cfg.Logger.Debug("following the event log with another consumer", "seq", f.next, "cause", err)
		if errors.Is(err, errElected) {
			continue
		}
		if errors.Is(err, errSilent) {
			// On a slow link, heartbeats wait behind a large message, which each new consumer would send again.
			l.patience.raise(2 * f.silenceMax())
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
		pause = min(2*pause, retryMax)
	}
}

// silenceMax is how long a consumer may bring nothing.
func (f *follower) silenceMax() time.Duration {
	least := missedMax * f.log.cfg.Heartbeat
	return min(f.log.patience.atLeast(least), max(least, f.log.cfg.ReadTimeout))
}

// limit bounds a request. Its response may wait behind messages, as heartbeats do.
func (f *follower) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, f.log.patience.atLeast(f.timeout))
}

// consume reads with one consumer until something is wrong. The error is never nil.
func (f *follower) consume(ctx context.Context) error {
	ctx, end := f.log.elections.term(ctx) // the last leader would go on for a while, with old data
	defer end()
	if _, err := f.check(ctx); err != nil {
		return err
	}
	arrived := make(chan *nats.Msg, f.log.buffer)
	sub, err := f.log.nc.ChanSubscribe(f.log.nc.NewInbox(), arrived)
	if err != nil {
		return err
	}
	defer func() { _ = sub.Unsubscribe() }() // fails only when the connection is closed
	if err := f.createConsumer(ctx, sub.Subject); err != nil {
		return err
	}
	beat := time.NewTicker(f.log.cfg.Heartbeat)
	defer beat.Stop()
	missed, idle := 0, 0 // heartbeats, and intervals without a message
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case m := <-arrived:
			missed, f.alive = 0, true
			if isStatus(m) {
				err = f.log.status(m)
			} else {
				idle = 0
				err = f.take(ctx, m)
			}
		case <-beat.C:
			if missed++; time.Duration(missed)*f.log.cfg.Heartbeat > f.silenceMax() {
				return errSilent
			}
			if idle++; time.Duration(idle)*f.log.cfg.Heartbeat >= f.log.cfg.TailCheck {
				idle = 0
				err = f.checkTail(ctx)
			}
		}
		if err != nil {
			return err
		}
	}
}

// take delivers a message if it is the next one.
func (f *follower) take(ctx context.Context, m *nats.Msg) error {
	meta, err := m.Metadata()
	if err != nil {
		return fmt.Errorf("a message of the stream without a sequence: %w", err)
	}
	switch seq := meta.Sequence.Stream; {
	case seq < f.next:
		return fmt.Errorf("sequence %d came again", seq)
	case seq > f.next:
		return f.explainGap(ctx)
	}
	if err := f.deliver(f.log.message(m.Subject, f.next, m.Header, m.Data)); err != nil {
		return final{err}
	}
	f.nextDamage = f.log.newDamageCheck() // the message came, so it is not damaged
	f.last = f.next
	f.next++
	return nil
}

// check asks for the stream's state, and returns an error if the stream is damaged, or the next message was purged.
// It trusts no leader without a majority: that one may lack messages which the others have.
func (f *follower) check(ctx context.Context) (eventlog.Info, error) {
	ctx, cancel := f.limit(ctx)
	defer cancel()
	info, err := f.log.info(ctx)
	if err != nil || !info.Majority() {
		return info, err
	}
	if err := f.log.confirmDamage(ctx, &f.streamDamage, info.Check(f.last), info.Leader); err != nil {
		return info, err
	}
	if f.next < info.FirstSeq {
		return info, final{fmt.Errorf("%w: sequence %d was pruned from the history, which begins at %d now",
			eventlog.ErrNotFound, f.next, info.FirstSeq)}
	}
	return info, nil
}

// checkTail looks for a message that is stored and does not come: a server that cannot read it stays silent.
func (f *follower) checkTail(ctx context.Context) error {
	info, err := f.check(ctx)
	switch {
	case err != nil:
		return err
	case info.LastSeq < f.next:
		f.overdue = 0
	case f.overdue != f.next:
		f.overdue = f.next // it may be on its way
	default:
		return f.explainGap(ctx)
	}
	return nil
}

// explainGap says why the next message did not come: it was skipped, or it is damaged.
func (f *follower) explainGap(ctx context.Context) error {
	limited, cancel := f.limit(ctx)
	defer cancel()
	_, err := f.log.Get(limited, f.next)
	switch {
	case err == nil:
		return errSkipped
	case !errors.Is(err, eventlog.ErrNotFound):
		return err
	}
	info, err := f.check(ctx)
	switch {
	case err != nil:
		return err
	case !info.Majority():
		return errSkipped
	}
	return f.log.confirmDamage(ctx, &f.nextDamage, errUnreadable(f.next), info.Leader)
}
