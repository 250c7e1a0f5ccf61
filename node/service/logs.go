package service

import (
	"context"
	"reflect"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
)

// logs returns the output of an attempt after a place. With wait, it waits for new output or progress.
func (h *runs) logs(ctx context.Context, r *request, in api.RunLogsInput) (any, error) {
	var err error
	if in.ID, err = h.reader.IDOf(ctx, r.caller(), eventlog.EntityRun, api.Get{ID: in.ID, Name: in.Name}); err != nil {
		return nil, err
	}
	f, err := h.reader.NewLogReader(r.caller(), in)
	if err != nil {
		return nil, err
	}
	timeout, err := parseWait(in.Wait)
	if err != nil {
		return nil, err
	}
	answer, err := f.Read(ctx)
	switch {
	case err != nil, timeout == 0 && f.Late() == 0, timeout > 0 && f.HasNews(answer):
		return answer, err
	case timeout == 0:
		timeout = f.Late() // the attempt has just ended, and its last lines may still arrive
	}
	if err := refuseHeld(ctx, h.scheduler, in.ID); err != nil && in.Wait != "" {
		return nil, err
	}
	r.memory.Release()
	over, leave, err := h.waits.take(r)
	if err != nil {
		return nil, err
	}
	defer leave()
	waiting, cancel := context.WithTimeout(over, timeout)
	defer cancel()

	progress := answer.Progress
	for {
		changed, stop := h.watch(in.ID)
		answer, err := readAgain(ctx, f)
		on := err == nil && !f.HasNews(answer) && reflect.DeepEqual(answer.Progress, progress) && await(waiting, changed, f.Late())
		stop()
		if !on {
			return answer, err
		}
	}
}

// readAgain reads with a new deadline, after a wait.
func readAgain(ctx context.Context, f *query.LogReader) (api.RunLogs, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deadline)
	defer cancel()
	return f.Read(ctx)
}

// runSignals signal that a run may have more output.
type runSignals struct{ run, output <-chan struct{} }

func (h *runs) watch(run string) (runSignals, func()) {
	var c runSignals
	var stopRun, stopOutput func()
	c.run, stopRun = h.scheduler.WatchRun(run)
	c.output, stopOutput = h.reader.WatchOutput(run)
	return c, func() { stopRun(); stopOutput() }
}

// await waits for a change. It returns false when the wait is over. If late is not 0, it also returns
// after that time.
func await(waiting context.Context, c runSignals, late time.Duration) bool {
	var timer <-chan time.Time
	if late > 0 {
		timer = time.After(late)
	}
	select {
	case <-c.run:
	case <-c.output:
	case <-timer:
	case <-waiting.Done():
		return false
	}
	return true
}
