package scheduler

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// A silent executor may only be paused, so it keeps its runs for Config.ExecutorTimeout. It loses them earlier if NATS shows
// that it has no connection. Every node keeps this account, so that a failover does not begin it again.

// verbProbe is a message that executors of all releases ignore. Only the NATS server responds, if it finds no subscriber.
const verbProbe = "probe"

// silence is what this node knows of an executor that sends no heartbeats. The durations count only the time in which this
// node has listened.
type silence struct {
	length    time.Duration // since its last heartbeat
	unreached time.Duration // since it may last have had a connection
	absent    bool          // the last probe has shown that it has none
}

// silences has them by the executor's name. It belongs to the loop.
type silences struct {
	cfg     *Config
	loop    *loop
	byName  map[string]*silence
	probing bool
}

// begin notes that an executor has been silent for some time, unless that is known.
func (s *silences) begin(name string, length time.Duration) {
	if s.byName[name] == nil {
		s.byName[name] = &silence{length: length, unreached: length}
	}
}

// end follows a heartbeat.
func (s *silences) end(name string) { delete(s.byName, name) }

// add counts time in which this node has listened.
func (s *silences) add(listened time.Duration) {
	for _, q := range s.byName {
		q.length += listened
		q.unreached += listened
	}
}

// distrust follows a time in which this node did not listen. Executors may have left it, and need time to reconnect.
func (s *silences) distrust() {
	for name, q := range s.byName {
		s.byName[name] = &silence{length: q.length} // a probe that is under way has the former one
	}
}

// isLong says that an executor no longer counts as alive.
func (s *silences) isLong(name string) bool {
	q := s.byName[name]
	return q != nil && q.length > s.cfg.lostAfter()
}

// isLost says that the runs of an executor must start again.
func (s *silences) isLost(name string) bool {
	q := s.byName[name]
	return q != nil && (q.length > s.cfg.ExecutorTimeout || q.absent && q.unreached > s.cfg.lostAfter())
}

// forgetOld keeps a silence for longer than an election, which may have held up its verdict.
func (s *silences) forgetOld() {
	maps.DeleteFunc(s.byName, func(_ string, q *silence) bool { return q.length > s.cfg.ExecutorTimeout+s.cfg.grace() })
}

// probe asks NATS in the background which of the silent executors have no connection.
func (s *silences) probe() {
	asked := maps.Clone(s.byName)
	maps.DeleteFunc(asked, func(name string, _ *silence) bool { return s.isLost(name) })
	if s.probing || len(asked) == 0 {
		return
	}

	s.probing = true
	s.loop.background(s.cfg.lostAfter(), func(ctx context.Context) {
		absent := s.findAbsent(ctx, slices.Collect(maps.Keys(asked)))

		s.loop.post(func() {
			s.probing = false
			for name, q := range asked {
				q.absent = slices.Contains(absent, name)
				if !q.absent {
					q.unreached = 0
				}
			}
		})
	})
}

// findAbsent returns the executors that certainly have no connection. It runs outside the loop.
func (s *silences) findAbsent(ctx context.Context, names []string) (absent []string) {
	asking, cancel := context.WithTimeout(ctx, s.cfg.HeartbeatEvery/2)
	defer cancel()

	var requests sync.WaitGroup
	errs := make([]error, len(names))
	for n, name := range names {
		requests.Go(func() { _, errs[n] = s.cfg.Bus.Request(asking, s.cfg.Prefix.ExecSubject(name, verbProbe), nil) })
	}
	requests.Wait()

	for n, name := range names {
		if errors.Is(errs[n], nats.ErrNoResponders) {
			absent = append(absent, name)
		}
	}
	if len(absent) > 0 && s.cfg.MayHideExecutors(ctx) {
		return nil
	}
	return absent
}

// notes says for how long each silent executor keeps its runs, by its name.
func (s *silences) notes(state *projection.State) map[string]string {
	if len(s.byName) == 0 {
		return nil
	}

	runs := map[string]int{}
	state.OpenClaims(func(job *projection.Job) {
		name := job.Live.Run.Executor
		if s.isLong(name) && !s.isLost(name) {
			runs[name]++
		}
	})

	notes := map[string]string{}
	for name, count := range runs {
		length := s.byName[name].length.Round(time.Second)
		left := max(s.cfg.ExecutorTimeout-length, time.Second)
		notes[name] = fmt.Sprintf("executor %s has been silent for %s, and may be paused: check its machine; "+
			"unless it returns, it loses its runs (%d) in %s", name, eventlog.Duration(length), count, eventlog.Duration(left))
	}
	return notes
}
