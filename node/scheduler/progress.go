package scheduler

import (
	"maps"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
)

func progressOf(reported wire.Progress) *eventlog.Progress {
	return new(eventlog.Progress(reported.Bounded()))
}

// hearProgress notes the progress in a heartbeat, and wakes the watchers of the runs that have advanced. All nodes do that.
func (d *dispatcher) hearProgress(e *executor, h *wire.Heartbeat) {
	if len(h.Progress) == 0 {
		e.progress = nil
		return
	}
	if e.progress == nil {
		e.progress = map[wire.Attempt]*eventlog.Progress{}
	}

	for _, reported := range h.Progress {
		progress := progressOf(reported.Progress)
		if before := e.progress[reported.Attempt]; before == nil || *before != *progress {
			e.progress[reported.Attempt] = progress
			d.decider.watchers.end(reported.Run)
		}
	}

	has := listed(h.AllAttempts())
	maps.DeleteFunc(e.progress, func(id wire.Attempt, _ *eventlog.Progress) bool { return !has[id] })
}

// Progress returns what the open attempt of a job has reported, or nil. Only the executor of its claim counts.
func (l Live) Progress(job *projection.Job) *eventlog.Progress {
	if job == nil || job.Status != projection.Processing {
		return nil
	}

	run := job.Live.Run
	e := l.dispatcher.executors.byName[run.Executor]
	if e == nil {
		return nil
	}

	return e.progress[wire.Attempt{Run: job.RunID(), Attempt: run.Attempt}]
}
