package service

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// resolves makes the verb by which somebody is done with a failure, or takes that back.
func (h *runs) resolves(done bool) verb {
	return decoded(h.reader, func(ctx context.Context, r *request, in api.Resolve) (any, error) {
		if in.ID == "" {
			return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of a run that failed, see run.failures")
		}
		job, err := h.reader.FailedRun(ctx, r.caller(), "id", in.ID)
		if err != nil {
			return nil, err
		}
		c := command.Resolve{By: h.changer.by(r), Of: job.Target, Resolution: eventlog.Resolution{Failure: job.Failure, Run: in.ID, Error: shortError(job.Live.Run.Error)}}
		if done {
			c.Resolution.UntilSeq = job.Seq
		}
		answer, past, err := h.changer.do(ctx, r, nil, c)
		if err == nil && len(past) == 0 {
			err = answer.Results[0].Err
		}
		if err != nil {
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
