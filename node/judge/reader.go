package judge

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
	to     *gob.Encoder
	cut    bool             // the process takes no more
	sample scheduler.Sample // taken at the target
}

// errRead ends Follow when everything is sent.
var errRead = errors.New("the log is read")

// read sends the log up to the target, and further up to the sample. Damage of the log is a finding, not an
// error.
func (r *reader) read(ctx context.Context) error {
	info, err := r.log.Info(ctx)
	if err == nil {
		err = r.send(frame{Begin: &begin{First: info.FirstSeq, Target: r.target}})
	}
	if err == nil {
		err = r.log.Follow(ctx, info.FirstSeq, func(m eventlog.Message) error { return r.message(ctx, m) })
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
