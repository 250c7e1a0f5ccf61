package service

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// runs carries out the verbs of runs.
type runs struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
	waits     *waitSlots
	lost      *lostMessages
	backups   func() []api.Attention
}

func (h *runs) verbs() map[string]verb {
	rd := h.reader
	return map[string]verb{
		"search": queries(rd, rd.SearchRuns), "family": queries(rd, rd.Lineage), "queues": queries(rd, rd.Queues), "queue_history": queries(rd, rd.QueueHistory),
		"get": queries(rd, rd.GetRun), "list": queries(rd, rd.ListRuns), "count": queries(rd, rd.CountRuns), "logs": decoded(rd, h.logs),
		"recent": queries(rd, rd.Recent), "stats": queries(rd, rd.Stats), "timeline": queries(rd, rd.Timeline),
		"failures": queries(rd, h.failures), "resolve": h.resolves(true), "reopen": h.resolves(false),
		"cancel": decoded(rd, h.cancel), "cancel_many": decoded(rd, h.cancelMany), "signal": decoded(rd, h.signal), "skip": decoded(rd, h.skip),
		"retry": decoded(rd, h.retry), "retry_many": decoded(rd, h.retryMany),
	}
}

// cancel stops a run and answers when it has ended.
func (h *runs) cancel(ctx context.Context, r *request, in api.Cancel) (any, error) {
	check, err := command.NewCancelJob(h.changer.by(r), api.Cancel{Reason: in.Reason})
	if err != nil {
		return nil, err
	}
	if _, _, err := h.changer.once(ctx, r, func(known []uint64) (scheduler.Answer, error) {
		return h.scheduler.CancelRun(ctx, known, check.By, in.ID, check.Reason)
	}); err != nil {
		return nil, err
	}
	*r.stored = true // the end of the run
	return h.steered(ctx, r, in.ID)
}

// retry repeats a run that has ended, as a run of its own.
func (h *runs) retry(ctx context.Context, r *request, in api.Call) (any, error) {
	if in.ID == "" {
		return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of the run to rerun")
	}
	past, err := h.changer.past(ctx, r) // first, as a cut may have removed the old run since
	if err != nil {
		return nil, err
	}
	if run := runMadeBy(past); run != "" {
		*r.stored = true
		return h.reader.Run(ctx, r.caller(), run)
	}
	job, err := h.reader.JobOfRun(ctx, r.caller(), in.ID)
	if err != nil {
		return nil, err
	}
	c, err := command.NewRetry(h.changer.by(r), in, &job, h.changer.newRunID(job.ID))
	if err == nil && in.KeepSteps {
		err = h.keepSteps(ctx, &c, &job)
	}
	if err != nil {
		return nil, err
	}

	warnings, err := h.reader.CompleteRerun(ctx, r.caller(), &c, &job, in.Restart)
	if err != nil {
		return nil, err
	}

	answer, err := h.changer.startRun(ctx, r, c, c.Run)
	if in.Once && api.FieldOf(err) == "repeat" { // an error names the field that the request has
		return nil, api.Errorf(api.Conflict, "once", "%s in place of once", api.AsError(err).Message)
	}
	if rerun, ok := answer.(*api.Run); ok && err == nil {
		rerun.Note = strings.Join(append(warnings, h.warnOfOtherUser(rerun.ID)...), "\n")
	}
	return answer, err
}

func (h *runs) warnOfOtherUser(rerun string) (warnings []string) {
	_ = h.scheduler.Look(func(st *projection.State) { // the rerun is stored, with or without a warning
		if job := st.Run(rerun); job != nil && job.Live.OtherUser && st.Work(job).Success().ID == "" {
			warnings = []string{"this rerun runs as " + job.Runner + " and not as the schedule's user, so its due time stays missing: " +
				"if it does the work, an operator can assign it with trigger.settle"}
		}
	})
	return warnings
}

// errRepeated is the error if a run is to be repeated once, and another run repeats it already. It names the latest one.
func errRepeated(ctx context.Context, rd *query.Reader, r *request, of string) error {
	run, err := rd.LatestRetry(ctx, r.caller(), of)
	if err != nil {
		return err
	}
	return api.Errorf(api.Conflict, "repeat", "%s has run it again already, and %s is %s: %s", run.CreatedBy, run.ID, run.Status, command.RemedyForRepeated(run.Status))
}

// resolves makes the verb by which somebody is done with a failure, or takes that back.
func (h *runs) resolves(done bool) verb {
	return decoded(h.reader, func(ctx context.Context, r *request, in api.Resolve) (any, error) {
		if in.ID == "" {
			return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of a run that failed, see run.failures")
		}
		past, err := h.changer.past(ctx, r) // first, as a cut may have removed the run since
		if err != nil {
			return nil, err
		}
		for _, p := range past {
			if d, ok := p.event.Data.(*eventlog.Updated); ok && d.Has(eventlog.FieldResolved) {
				*r.stored = true
				return h.reader.Resolved(ctx, r.caller(), p.event.Subject, d.Resolution())
			}
		}
		if strings.HasPrefix(in.ID, api.AttentionPrefix) {
			return h.dismiss(ctx, r, in.ID, done)
		}
		if strings.HasPrefix(in.ID, eventlog.PrefixItem) {
			in.ID = eventlog.RunOfItem(in.ID)
		}

		job, err := h.reader.FailedRun(ctx, r.caller(), "id", in.ID)
		if err != nil {
			return nil, err
		}
		c := command.Resolve{By: h.changer.by(r), Of: job.Target, Resolution: eventlog.Resolution{Failure: job.Entry().FailureGroup, Run: in.ID, Error: shortError(job.Live.Run.Error)}}
		if done {
			c.Resolution.UntilSeq = job.Seq
		}
		if err := h.changer.store(ctx, r, c); err != nil {
			return nil, err
		}
		return h.reader.Resolved(ctx, r.caller(), c.Of, c.Resolution)
	})
}

// shortError is the first line of an error.
func shortError(err *eventlog.Error) string {
	if err == nil {
		return ""
	}
	text, _, _ := strings.Cut(err.Type+": "+err.Message, "\n")
	return strings.ToValidUTF8(text[:min(len(text), api.FailureErrorMax)], "")
}
