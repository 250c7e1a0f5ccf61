package python

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/sys/machine"
	"github.com/belfryhq/belfry/exec/wire"
)

// testCrew has two processors, and two busy workers of one key.
type testCrew struct {
	t       *testing.T
	crews   *crews
	crew    *crew
	workers []*worker
	joined  atomic.Int32 // runs beyond the first two that no longer wait
}

// withCrew runs a test on a machine that is idle for a share of the time. Each worker computes for another share.
func withCrew(t *testing.T, idle, computing float64, test func(*testCrew)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &testCrew{t: t, crews: newCrews(2, newPool(Config{}.WithDefaults()))}

		began := time.Now()
		c.crews.read = func(workers []*worker) usage {
			passed := float64(time.Since(began))
			root := fstest.MapFS{
				"proc/self/status": {Data: []byte("Cpus_allowed_list:\t0\n")},
				"proc/stat":        {Data: fmt.Appendf(nil, "cpu0 %.0f 0 0 %.0f 0 0 0 0\n", passed*(1-idle), passed*idle)},
			}
			return usage{time.Now(), machine.ReadProcessors(root), time.Duration(passed * computing * float64(len(workers)))}
		}

		for range 2 {
			w := &worker{proc: &process{}}
			c.crew = c.crews.join(t.Context(), workerKey{}, true)
			c.crews.pool.admit(w)
			c.crews.use(c.crew, w)
			c.workers = append(c.workers, w)
		}
		test(c)
	})
}

func (c *testCrew) arrive(ctx context.Context, key workerKey, spec wire.RunSpec) {
	go func() {
		c.crews.join(ctx, key, mayWait(&spec))
		c.joined.Add(1)
	}()
	synctest.Wait()
}

func (c *testCrew) arriveInTurn() {
	c.arrive(c.t.Context(), workerKey{}, wire.RunSpec{Start: wire.StartInTurn})
}

func (c *testCrew) wantAfter(d time.Duration, want int32) {
	c.t.Helper()
	time.Sleep(d)
	synctest.Wait()
	if got := c.joined.Load(); got != want {
		c.t.Errorf("%d further runs have got their turn, want %d", got, want)
	}
}

func TestRunsTakeTurnsOnWorkersThatFillTheProcessors(t *testing.T) {
	withCrew(t, 0, 0.7, func(c *testCrew) {
		for _, w := range c.workers {
			w.firstLoad.Store(&load{took: time.Second, ended: time.Now()})
		}

		c.arriveInTurn()
		for n := range int32(100) {
			c.arriveInTurn()
			c.wantAfter(100*time.Millisecond, n)
			c.crews.leave(c.crew)
			c.wantAfter(0, n+1)
		}
	})
}

func TestARunStartsAWorkerThatAddsThroughput(t *testing.T) {
	for name, given := range map[string]struct{ idle, computing float64 }{
		"the processors have time":           {0.3, 0.7},
		"the workers wait on a busy machine": {0, 0.1},
	} {
		t.Run(name, func(t *testing.T) {
			withCrew(t, given.idle, given.computing, func(c *testCrew) {
				c.arriveInTurn()
				c.arriveInTurn()
				c.wantAfter(crewMeasureOver, 2)
			})
		})
	}
}

func TestARunWaitsForLoadedWorkersAsLongAsANewOneTakes(t *testing.T) {
	withCrew(t, 0, 1, func(c *testCrew) {
		c.arriveInTurn()
		c.wantAfter(time.Second, 0)

		c.workers[0].firstLoad.Store(&load{took: time.Second, ended: time.Now()})
		c.wantAfter(900*time.Millisecond, 0)
		c.wantAfter(100*time.Millisecond, 1)
	})
}

func TestTheWaitForWorkersThatLoadIsBounded(t *testing.T) {
	withCrew(t, 0, 1, func(c *testCrew) {
		c.arriveInTurn()
		c.wantAfter(crewWaitMax, 1)
	})
}

func TestSomeRunsNeverWaitForAWorker(t *testing.T) {
	for name, given := range map[string]struct {
		key  workerKey
		spec wire.RunSpec
	}{
		"one that a crash would fail": {spec: wire.RunSpec{Start: wire.StartAtOnce}},
		"one of an earlier leader":    {},
		"one of a schedule":           {spec: wire.RunSpec{Start: wire.StartInTurn, Source: wire.Source{Kind: "trigger"}}},
		"one for a new process":       {spec: wire.RunSpec{Start: wire.StartInTurn, Fresh: true}},
		"one of another function":     {workerKey{function: "other"}, wire.RunSpec{Start: wire.StartInTurn}},
	} {
		t.Run(name, func(t *testing.T) {
			withCrew(t, 0, 1, func(c *testCrew) {
				c.arrive(c.t.Context(), given.key, given.spec)
				c.wantAfter(0, 1)
			})
		})
	}
}

func TestNoRunWaitsForAWorkerOnMoreThanFourSlots(t *testing.T) {
	withCrew(t, 0, 1, func(c *testCrew) {
		for range 4 {
			c.arriveInTurn()
		}
		c.wantAfter(0, 4)
	})
}

func TestACancellationEndsTheWaitForAWorker(t *testing.T) {
	withCrew(t, 0, 1, func(c *testCrew) {
		ctx, cancel := context.WithCancel(c.t.Context())
		c.arrive(ctx, workerKey{}, wire.RunSpec{Start: wire.StartInTurn})

		cancel()
		c.wantAfter(0, 1)
	})
}
