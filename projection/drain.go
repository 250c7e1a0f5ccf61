package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// lostRunsMax bounds Drain.LostRuns.
	lostRunsMax = 5
	// errorExecutorLost is the type of the error with which the loss of its executor fails a run.
	errorExecutorLost = "ExecutorLost"
)

// Drains are the executors that get no runs, by name. The name "" stands for the whole cluster.
type Drains map[string]Drain

// Drain is one of Drains.
type Drain struct {
	Since eventlog.Time `json:"since" cbor:"1,keyasint"`
	// Lost counts the attempts that have ended there without a result since then. LostRuns has the runs of the latest.
	Lost     int      `json:"lost" cbor:"2,keyasint,omitempty"`
	LostRuns []string `json:"lost_runs" cbor:"3,keyasint,omitempty"` // an event replaces the list
}

// Has says that there is a drain with exactly this name.
func (d Drains) Has(name string) bool {
	_, has := d[name]
	return has
}

// All says that the whole cluster is drained.
func (d Drains) All() bool { return d.Has("") }

func (d Drains) with(name string, since eventlog.Time) Drains {
	if d == nil {
		d = Drains{}
	}
	d[name] = Drain{Since: since}
	return d
}

// DrainsOf returns the names of the drains that wait for the open attempt of a job. That of a node also waits for the tasks
// of its application executor.
func (s *State) DrainsOf(job *Job) []string { return s.drainsAt(job.Live.Run.Executor, job) }

// drainsAt takes a job that may be nil.
func (s *State) drainsAt(executor string, job *Job) (names []string) {
	isTask := func() bool {
		f := s.FunctionByRef(job.Target, true)
		return f != nil && f.IsTask()
	}

	for name := range s.cluster.Drains {
		if name == "" || name == executor || wire.AppExecutorName(name) == executor && job != nil && isTask() {
			names = append(names, name)
		}
	}
	return names
}

// noteLoss follows an event of a job. Without it, a drain whose executor has died would look complete.
func (s *State) noteLoss(e *eventlog.Event) {
	d := s.cluster.Drains
	if len(d) == 0 {
		return
	}
	attempt, isLost := lostAttempt(e)
	if !isLost {
		return
	}

	for _, name := range s.drainsAt(attempt.Executor, s.Job(e.Subject)) {
		drain := d[name]
		kept := drain.LostRuns[max(0, len(drain.LostRuns)+1-lostRunsMax):]
		drain.LostRuns = slices.Concat(kept, []string{attempt.Run})
		drain.Lost++
		d[name] = drain
	}
}

func lostAttempt(e *eventlog.Event) (_ eventlog.RunAttempt, isLost bool) {
	switch d := e.Data.(type) {
	case *eventlog.Interrupted:
		return d.RunAttempt, d.Reason == eventlog.InterruptionLost
	case *eventlog.Failed:
		return d.RunAttempt, d.Error.Type == errorExecutorLost
	}
	return eventlog.RunAttempt{}, false
}
