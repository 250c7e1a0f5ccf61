package query

import (
	"cmp"
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// runView is the state of a run that its output depends on.
type runView struct {
	reader   *Reader
	job      projection.Job
	status   api.Status
	final    bool
	hasSteps bool             // so each attempt goes on where the last one ended
	attempts int              // that have begun
	open     bool             // the last of them has not ended
	life     []eventlog.Event // nil until it is read
	begins   beginning
	progress *eventlog.Progress
}

// viewRun reads a run's state.
func (rd *Reader) viewRun(ctx context.Context, by Caller, in api.RunLogsInput) (*runView, error) {
	var v *runView
	var missing error
	err := rd.readWork(ctx, by, in.ID, func(st *projection.State) {
		job := st.Run(in.ID)
		if id, of := strings.CutPrefix(in.ID, eventlog.PrefixRun); job == nil && of && in.Wait != "" {
			job = st.Job(eventlog.PrefixItem + id) // the item's run may begin soon
		}
		if beginningOf(st).kept(job) != nil {
			missing = nil
			v = rd.viewOf(job, st)
		} else {
			missing = ErrNoRun(st, in.ID)
		}
	})
	if err = cmp.Or(err, missing); err != nil {
		return nil, err
	}
	return v, nil
}

func (rd *Reader) viewOf(job *projection.Job, st *projection.State) *runView {
	v := &runView{reader: rd, job: job.Copy(), begins: beginningOf(st)}
	v.status, v.final = api.Status(v.job.Status.String()), v.job.Status.Final()
	if run := v.job.Live.Run; run != nil {
		v.attempts = run.Attempts()
		v.open = run.Open && !v.final
	}
	v.hasSteps = v.job.HasSteps()
	v.progress = cmp.Or(rd.scheduler.Live().Progress(job), record.Progress(job))
	return v
}

// printed identifies the output of an attempt, which is stored under the number and the executor of its claim.
func (v *runView) printed(ctx context.Context, attempt int) (Printed, error) {
	id := v.job.RunID()
	if run := v.job.Live.Run; attempt == v.attempts && (v.open || run.UnstartedClaims == 0) {
		return Printed{id, run.Attempt, run.Executor, run.Incarnation}, nil
	}
	if err := v.readLife(ctx); err != nil {
		return Printed{}, err
	}

	of := Printed{Run: id, Attempt: attempt}
	if base := v.base(); base != nil && base.Attempts() == attempt {
		of = Printed{id, base.Attempt, base.Executor, base.Incarnation}
	}
	for n := range v.life { // the last one counts: those before it were handed back unstarted
		if d, ok := v.life[n].Data.(*eventlog.Claimed); ok && d.Attempts() == attempt {
			of = Printed{id, d.Attempt, d.Executor, d.Incarnation}
		}
	}
	return of, nil
}

// base returns the run as it was when history begins; nil if it had no attempt then. Call it after readLife.
func (v *runView) base() *projection.Execution {
	if _, job := projection.Base(v.life); job != nil {
		return job.Live.Run
	}
	return nil
}

// attemptsGone returns how many attempts have ended before history begins. Their output has ended with it.
func (v *runView) attemptsGone(ctx context.Context) (int, error) {
	if v.begins.Seq == 0 || v.attempts == 0 || v.attempts == 1 && v.job.Live.Run.ClaimSeq >= v.begins.Seq {
		return 0, nil
	}
	err := v.readLife(ctx)
	base := v.base()
	switch {
	case base == nil:
		return 0, err
	case base.Open:
		return base.Attempts() - 1, nil
	}
	return base.Attempts(), nil
}

func (v *runView) readLife(ctx context.Context) (err error) {
	if v.life == nil {
		v.life, _, err = v.reader.HistoryOfJob(ctx, &v.job)
	}
	return err
}

// attemptEnd is the end of an attempt. It is empty if the attempt was interrupted.
type attemptEnd struct {
	eventlog.Ended
	at       eventlog.Time
	reported bool // by the executor; false if that was lost or hung
	failure  *eventlog.Error
}

// endOf returns the end of an attempt, or nil while the attempt is open.
func (v *runView) endOf(ctx context.Context, attempt int) (*attemptEnd, error) {
	if v.open && attempt == v.attempts {
		return nil, nil
	}
	// The row has the end of the last attempt, unless the run has ended later than that.
	if run := v.job.Live.Run; attempt == v.attempts && v.final && v.job.Status != projection.Canceled && !v.hasSteps && run.Ended.Sandbox != "" {
		return &attemptEnd{run.Ended, v.job.Live.Modified, true, run.Error}, nil
	}
	if err := v.readLife(ctx); err != nil {
		return nil, err
	}
	for n := range v.life {
		if number, end := endIn(&v.life[n]); end != nil && number == attempt {
			return end, nil
		}
	}
	return &attemptEnd{}, nil
}

// endIn returns the attempt that an event ends. end is nil for other events, and for an interruption.
func endIn(e *eventlog.Event) (attempt int, end *attemptEnd) {
	with := func(ended eventlog.Ended, failure *eventlog.Error) *attemptEnd {
		return &attemptEnd{ended, e.Time, isReported(ended), failure}
	}

	switch d := e.Data.(type) {
	case *eventlog.RetryScheduled:
		return d.Attempts(), with(d.Ended, &d.Error)
	case *eventlog.Snoozed:
		return d.Attempts(), with(d.Ended, nil)
	case *eventlog.Suspended:
		return d.Attempts(), with(d.Ended, nil)
	case *eventlog.Completed:
		return d.Attempts(), with(d.Ended, nil)
	case *eventlog.Failed:
		return d.Attempts(), with(d.Ended, &d.Error)
	case *eventlog.Canceled:
		return d.Attempts(), with(d.Ended, nil)
	}
	return 0, nil
}

// isReported says that the end of an attempt comes from its executor.
func isReported(ended eventlog.Ended) bool {
	return ended.Sandbox != "" || len(ended.Logs) > 0 || ended.LogsTruncated
}
