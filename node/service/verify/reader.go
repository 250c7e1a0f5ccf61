package verify

import (
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler"
)

// sampleTimeout bounds the wait for the hash of the state. Without it, the verdict says that nothing was compared.
const sampleTimeout = 10 * time.Second

// reader sends the log to the process that judges it.
type reader struct {
	log    eventlog.Log
	node   Sampler
	target uint64
	next   uint64 // the sequence to send
	to     *gob.Encoder
	cut    bool             // the process takes no more
	sample scheduler.Sample // taken at the target
}

// errRead ends Follow when everything is sent.
var errRead = errors.New("the log is read")

// errPurged says that the log has lost messages that were still to be read.
var errPurged = errors.New("history was pruned meanwhile")

// read sends the log up to the target, and further up to the sample. Damage of the log is a finding, not an
// error.
func (r *reader) read(ctx context.Context, seal *eventlog.Seal) error {
	info, err := r.log.Info(ctx)
	if err != nil {
		return err
	}
	if r.next = info.FirstSeq; info.FirstSeq > 1 { // the cut may be newer than the request
		r.target = max(r.target, info.LastSeq)
	}
	first := &begin{First: info.FirstSeq, Target: r.target}
	if seal != nil {
		first.Seal = seal.String()
	}
	if err = r.send(frame{Begin: first}); err == nil {
		err = r.log.Follow(ctx, info.FirstSeq, func(m eventlog.Message) error { return r.message(ctx, m) })
	}
	if errors.Is(err, eventlog.ErrDamaged) || errors.Is(err, eventlog.ErrNotFound) {
		if now, failed := r.log.Info(ctx); failed != nil || now.FirstSeq > r.next {
			return cmp.Or(failed, errPurged)
		}
	}
	if errors.Is(err, eventlog.ErrDamaged) {
		err = r.send(frame{Damage: err.Error()})
	}
	if err != nil && !errors.Is(err, errRead) {
		return err
	}
	return r.send(frame{End: true})
}

func (r *reader) send(f frame) error {
	err := r.to.Encode(f)
	r.cut = r.cut || err != nil
	return err
}

func (r *reader) message(ctx context.Context, m eventlog.Message) error {
	r.next = m.Seq + 1
	if err := r.send(frame{Message: &m}); err != nil || m.Seq < r.target {
		return err
	}
	if m.Seq == r.target {
		waiting, cancel := context.WithTimeout(ctx, sampleTimeout)
		defer cancel()
		r.sample, _ = r.node.Sample(waiting)
	}
	if m.Seq < r.sample.Seq {
		return nil
	}
	return cmp.Or(r.send(frame{Sample: &r.sample}), errRead)
}
