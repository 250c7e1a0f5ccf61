package service

import (
	"cmp"
	"context"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// runDraft starts a run of unsaved code.
func (h *functions) runDraft(ctx context.Context, r *request, in api.DraftRun) (any, error) {
	c, err := command.NewRunDraft(h.changer.by(r), in, h.scheduler.NewID(eventlog.PrefixRun))
	err = cmp.Or(err, h.scheduler.CheckLeader()) // it has the code checked
	if err != nil {
		return nil, err
	}

	past, err := h.changer.past(ctx, r)
	if err != nil {
		return nil, err
	}
	if run := runMadeBy(past); run != "" {
		*r.stored = true
		return h.reader.Run(ctx, r.caller(), run)
	}

	var saved *projection.Function
	var refusal error
	err = h.scheduler.Read(ctx, func(st *projection.State) {
		saved = st.FunctionByRef(in.ID, true)
		_, refusal = command.Decide(st, c) // executors install nothing for a caller who will be refused
	})
	if err != nil || refusal != nil {
		return nil, cmp.Or(err, refusal)
	}
	if saved == nil {
		return nil, api.Errorf(api.NotFound, "id", "there is no function with the id %q: see function.list", in.ID)
	}

	err = refusePastedKeys(ctx, h.scheduler, command.ReadBody(api.JSON(in.Settings)), saved.Env)
	if err != nil {
		return nil, api.InField(err, "settings.env")
	}

	c.Draft, err = h.checkDraft(ctx, saved, in)
	if err != nil {
		return nil, err
	}

	c.By = h.changer.by(r) // the run is not late for the time of the check
	return h.changer.startRun(ctx, r, c, c.Run)
}

// checkDraft locks and checks a draft as saving it would.
func (h *functions) checkDraft(ctx context.Context, saved *projection.Function, in api.DraftRun) (_ eventlog.Draft, err error) {
	next := saved.FunctionSpec
	next.Code = in.Code
	next.Files = *cmp.Or(in.Files, &saved.Files)
	next.Lock = *cmp.Or(in.Lock, &saved.Lock)
	if len(next.Files) == 0 {
		next.Files = nil
	}
	if own := in.Settings["runs_per_worker"]; own != nil {
		_ = json.Unmarshal(own, &next.RunsPerWorker) // the command has checked it
	}

	next.Lock, _, err = h.checker.lockOf(ctx, saved.Name, &saved.FunctionSpec, &next, in.Lock != nil)
	if err != nil {
		return eventlog.Draft{}, err
	}

	_, err = h.checker.check(ctx, saved.Name, &next)
	return eventlog.Draft{Code: next.Code, Files: next.Files, Lock: next.Lock}, err
}

// parameters reads those of unsaved code.
func (h *functions) parameters(ctx context.Context, r *request, in api.ParametersInput) (any, error) {
	if len(in.Code) > api.CodeBytesMax {
		return nil, api.Errorf(api.TooLarge, "code", "code has %d bytes, more than %d: move parts into a package", len(in.Code), api.CodeBytesMax)
	}

	err := h.reader.CatchUp(ctx, r.caller()) // checks the caller
	return api.FunctionParameters{Parameters: record.DataFields(in.Code)}, err
}
