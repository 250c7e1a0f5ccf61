package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

// stallMax is how long a burst may make no progress.
const stallMax = 30 * time.Second

// job is the data of a job.
type job struct {
	ID  int    `json:"id"`
	Pad string `json:"pad"`
}

// padBytes makes a job about 200 bytes of JSON.
const padBytes = 180

// system is a scheduler under test.
type system interface {
	// start starts it with an empty store in dir. Each job that runs calls ran, from any goroutine.
	start(ctx context.Context, dir string, ran func(id int)) error
	store(ctx context.Context, jobs []job, due time.Time) error
	// stop also works after a failed start.
	stop()
}

// figures describe a burst, from the due time until the last job has started.
type figures struct {
	rate         float64 // runs per second
	microseconds float64 // of processor time for each run
}

// measure runs one burst.
func measure(ctx context.Context, name string, opts options) (figures, error) {
	dir, err := os.MkdirTemp("", "burst-")
	if err != nil {
		return figures{}, err
	}
	defer os.RemoveAll(dir)

	program, keepWorker := strings.CutSuffix(name, ":keep_worker")
	var s system = &belfrySystem{program: program, keepWorker: keepWorker, user: opts.user}
	if name == "river" {
		s = &riverSystem{programs: opts.postgres}
	}
	defer s.stop()

	runs := &tally{seen: make([]atomic.Bool, opts.jobs), done: make(chan time.Time, 1)}
	if err := s.start(ctx, dir, runs.add); err != nil {
		return figures{}, err
	}

	pad := strings.Repeat("0123456789", padBytes/10)
	jobs := make([]job, opts.jobs)
	for id := range jobs {
		jobs[id] = job{ID: id, Pad: pad}
	}

	due := time.Now().Add(opts.ahead).Truncate(time.Millisecond)
	if err := s.store(ctx, jobs, due); err != nil {
		return figures{}, err
	}
	spare := time.Until(due).Round(time.Millisecond)
	if spare < 0 {
		return figures{}, fmt.Errorf("the last job was stored %v after it was due: raise -ahead", -spare)
	}
	fmt.Fprintf(os.Stderr, "stored %v ahead, ", spare)

	return observe(ctx, runs, due)
}

// observe waits for the due time, and then for the last job.
func observe(ctx context.Context, runs *tally, due time.Time) (figures, error) {
	select {
	case <-ctx.Done():
		return figures{}, ctx.Err()
	case <-time.After(time.Until(due)):
	}

	before, err := processorTime()
	if err != nil {
		return figures{}, err
	}
	end, err := runs.wait(ctx)
	if err != nil {
		return figures{}, err
	}
	after, err := processorTime()
	if err != nil {
		return figures{}, err
	}

	jobs := float64(len(runs.seen))
	used := after - before
	return figures{rate: jobs / end.Sub(due).Seconds(), microseconds: float64(used.Microseconds()) / jobs}, nil
}

// tally counts the jobs that have run.
type tally struct {
	seen       []atomic.Bool // by id
	distinct   atomic.Int64
	duplicates atomic.Int64
	done       chan time.Time // gets the time of the last job
}

func (t *tally) add(id int) {
	duplicate := t.seen[id].Swap(true)
	if duplicate {
		t.duplicates.Add(1)
		return
	}

	distinct := t.distinct.Add(1)
	if distinct == int64(len(t.seen)) {
		t.done <- time.Now()
	}
}

// wait returns when the last job ran. It fails unless each job ran once.
func (t *tally) wait(ctx context.Context) (time.Time, error) {
	for {
		before := t.distinct.Load()
		select {
		case <-ctx.Done():
			return time.Time{}, ctx.Err()
		case end := <-t.done:
			if duplicates := t.duplicates.Load(); duplicates > 0 {
				return time.Time{}, fmt.Errorf("%d runs were duplicates", duplicates)
			}
			return end, nil
		case <-time.After(stallMax):
			if t.distinct.Load() == before {
				return time.Time{}, fmt.Errorf("only %d of %d jobs reported their run: if datagrams were dropped, raise net.core.rmem_max", before, len(t.seen))
			}
		}
	}
}
