package scheduler

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// CheckOutputDropped is an error while an executor may still send output of the runs that an erasure removes. It does not
// wait for executors that are lost, or for those of 0.6.0, which hold no output.
func (s *Scheduler) CheckOutputDropped(ctx context.Context, mark uint64) error {
	var pending error
	if err := s.loop.run(ctx, func() { pending = s.dispatcher.checkOutputDropped(mark) }); err != nil {
		return err
	}
	return pending
}

func (d *dispatcher) checkOutputDropped(mark uint64) error {
	if time.Since(d.listeningSince) <= d.cfg.lostAfter() {
		return errors.New("this node may not have heard all executors yet")
	}

	for name, e := range d.executors.byName {
		if e.erases && e.erased != mark {
			return fmt.Errorf("executor %s has not confirmed the erasure: if this lasts, restart it", name)
		}
	}

	for name := range d.silences.byName {
		if !d.silences.isLost(name) {
			return fmt.Errorf("executor %s is silent: the erasure continues when it returns, or after the executor timeout", name)
		}
	}
	return nil
}

// erasure is wire.Alive.Erasure.
func (x *executors) erasure() uint64 { return x.decider.state.History().Erasure.Seq }
