package scheduler

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/retry"
	"github.com/belfryhq/belfry/projection"
)

const (
	// versionReadMax bounds one try to read an old version. versionPause is the pause before the next one.
	versionReadMax = time.Minute
	versionPause   = 200 * time.Millisecond
	// pinnedMax bounds the old versions that are kept. If there are more, they are read again.
	pinnedMax = 100
)

// versions finds the version with which a run with steps goes on. Only the log has old versions.
type versions struct {
	cfg     *Config
	loop    *loop
	decider *decider
	log     *eventlog.Cached              // runs that wake together share commits
	pinned  map[codeKey]projection.Record // only the loop uses it
}

// loaded is what versions has found for an attempt.
type loaded struct {
	record projection.Record // the function or the automation, in the run's version
	// For an automation, how the attempt ends.
	ending command.Ending
	what   command.Reported
}

// load reads for an attempt whose claim is stored. It calls done in the loop, with nil after a failure.
func (j *versions) load(a *attempt, done func(*loaded)) {
	state := j.decider.state
	job := state.Job(a.job).Copy()
	key, run := codeKey{job.Target, job.Pinned()}, command.AutomationRun{Job: job, User: a.user, Site: j.cfg.Site, Zones: j.cfg.Zones}
	if a.automation != nil {
		run.Journal = state.Journal(&job)
	}
	l := &loaded{record: a.record()}
	var last uint64 // the last commit of the record, if its old version has to be read
	if key.version != 0 && key.version != command.VersionOf(l.record) {
		if l.record = j.pinned[key]; l.record == nil {
			last = state.Target(&job).Header().Seq
		}
	}
	j.loop.background(versionReadMax, func(ctx context.Context) {
		var err error
		if last != 0 {
			l.record, err = j.read(ctx, &job, last)
		}
		if run.Automation, _ = l.record.(*projection.Automation); run.Automation != nil {
			l.ending, l.what = j.execute(run)
		}
		if err != nil {
			if !errors.Is(err, errPending) && ctx.Err() == nil {
				j.cfg.Logger.Warn("the code of a run cannot be read from the event log: trying again", "run", job.RunID(), "error", err)
			}
			retry.Sleep(ctx, versionPause)
			l = nil
		}
		j.loop.post(func() {
			if l != nil && last != 0 {
				if len(j.pinned) >= pinnedMax {
					clear(j.pinned)
				}
				j.pinned[key] = l.record
			}
			done(l)
		})
	})
}

// execute carries out an attempt of an automation. That is pure, so a panic makes only this run fail.
func (j *versions) execute(run command.AutomationRun) (ending command.Ending, what command.Reported) {
	defer j.decider.onPanic(func(err error) {
		ending, what = command.EndedFailed, command.Reported{Final: true, Error: eventlog.Error{Type: "Internal", Message: api.AsError(err).Message}}
	})
	return run.Execute()
}

var errPending = errors.New("a change of the function is being stored")

func (j *versions) read(ctx context.Context, job *projection.Job, last uint64) (projection.Record, error) {
	if last > j.decider.stats.LastSeq.Load() {
		return nil, errPending
	}
	events, seqs, err := eventlog.History(ctx, j.log, job.Target, last)
	if err != nil {
		return nil, err
	}
	return PinnedVersion(job, events, seqs)
}

// PinnedVersion finds the version with which a run goes on among the events of its function or automation.
func PinnedVersion(job *projection.Job, events []eventlog.Event, seqs []uint64) (projection.Record, error) {
	n := slices.IndexFunc(events, func(e eventlog.Event) bool {
		var spec eventlog.FunctionSpec
		switch d := e.Data.(type) {
		case *eventlog.FunctionCreated:
			spec = d.FunctionSpec
		case *eventlog.Updated:
			_ = d.Apply(&spec) // without a version, it is not the one
		}
		return spec.Version == job.Pinned() || e.Entity == eventlog.EntityAutomation && e.Revision == uint64(job.Pinned())
	})
	if n < 0 {
		return nil, errors.New("the log lacks the version with which the run began")
	}
	return projection.RecordFromLog(events[:n+1], seqs[:n+1]), nil
}

// record is the function or the automation of the attempt, as it was at the claim.
func (a *attempt) record() projection.Record {
	if a.automation != nil {
		return a.automation
	}
	return a.function
}

// takeAutomation prepares an attempt that the leader carries out itself. It does nothing for that of a function.
func (a *attempt) takeAutomation(state *projection.State, job *projection.Job) {
	if a.automation = state.AutomationByRef(job.Target, true); a.automation != nil {
		a.function = &projection.Function{FunctionSpec: eventlog.FunctionSpec{Timeout: api.TimeoutMax}}
		a.user = state.UserByRef(job.Runner, true)
	}
}

// load finds the version of an attempt, and then sends it or carries out its automation.
func (t *attempts) load(a *attempt) {
	if a.loading {
		return
	}
	a.loading = true
	t.versions.load(a, func(l *loaded) {
		a.loading = false
		switch e := t.executors.of(a); {
		case t.open[a.run] != a:
		case l == nil || !t.decider.decides(): // during a handover, as this node may go on
			t.loop.background(versionReadMax, func(ctx context.Context) {
				retry.Sleep(ctx, versionPause)
				t.loop.post(func() {
					if t.open[a.run] == a {
						t.load(a)
					}
				})
			})
		case a.automation != nil:
			l.what.Started = t.decider.state.Job(a.job).Live.Run.Claimed.Std()
			t.end(a, l.ending, l.what)
		default:
			pinned, old := *a.function, l.record.(*projection.Function) // the settings are those of today
			pinned.Version, pinned.Code = old.Version, old.Code
			if a.function = &pinned; e != nil {
				t.send(e, a, false)
			}
		}
	})
}
