package service

import (
	"context"
	"errors"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// approvals lets a user of any role find, see and answer the runs whose present wait names them.
type approvals struct {
	runs   *runs
	reader *query.Reader
}

// errNoApproval leaves a request to the usual verb, which goes by the caller's role.
var errNoApproval = errors.New("the request is not that of an approver")

// extend wraps three verbs of the table.
func (h *approvals) extend(table map[string]verb) {
	table["run.get"] = below(h.reader, access.Role.SeesContents, h.get, table["run.get"])
	table["run.list"] = below(h.reader, allows("run.list"), h.list, table["run.list"])
	table["run.signal"] = below(h.reader, allows("run.signal"), h.signal, table["run.signal"])
}

func allows(verb string) func(access.Role) bool {
	return func(role access.Role) bool { return role.May(verb) }
}

// below makes a verb that tries do first if the caller's role is not enough. The reads of do need no role,
// so it must show only runs that name the caller.
func below[In any](rd *query.Reader, enough func(access.Role) bool, do func(context.Context, *request, In) (any, error), usual verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		if enough(rd.RoleOf(r.user)) || r.token.IsScoped() {
			return usual(ctx, r)
		}
		in, err := command.Decode[In](r.body.JSON)
		if err != nil {
			return usual(ctx, r)
		}
		exempt := *r
		exempt.asApprover = true
		answer, err := withInput(ctx, rd, &exempt, in, do)
		if !errors.Is(err, errNoApproval) {
			return answer, err
		}
		if answer, err = usual(ctx, r); api.Is(err, api.Forbidden) && api.FieldOf(err) == "" {
			err = api.Errorf(api.Forbidden, "", "%s may %s only while a run waits for their answer: find it with run.list and approver alone, and name it by its id; or ask a superuser for a role", r.user, r.verb)
		}
		return answer, err
	}
}

func (h *approvals) get(ctx context.Context, r *request, in api.Get) (any, error) {
	if in.ID == "" || in.Name != "" || in.Key != "" {
		return nil, errNoApproval
	}
	var run *api.Run
	if err := h.reader.Read(ctx, r.caller(), func(st *projection.State) {
		run = nil // a view may be called again
		if job := st.Run(in.ID); access.IsApprover(r.user, job) && !access.RoleOf(st.UserByRef(r.user, true)).SeesContents() {
			run = record.RunWithSteps(job, st)
		}
	}); err != nil {
		return nil, err
	}
	if run == nil {
		return nil, errNoApproval
	}

	run.About = record.Summary(run.Data)
	return access.ForApprover(run, h.reader.NameInPlaceOfKey)
}

// list takes no other filter, since its errors would tell which functions and users exist.
func (h *approvals) list(ctx context.Context, r *request, in api.RunList) (any, error) {
	if in != (api.RunList{List: in.List, Approver: r.user, Waiting: in.Waiting, Brief: in.Brief}) {
		return nil, errNoApproval
	}
	answer, err := h.reader.ListRuns(ctx, r.caller(), in)
	if err != nil {
		return nil, err
	}
	return withoutContents(h.reader, r.verb, answer)
}

// signal leaves the check to the command, which sees the wait as it is when the leader decides. So a repeated request
// succeeds although the wait has ended.
func (h *approvals) signal(ctx context.Context, r *request, in api.Signal) (any, error) {
	if in.ID == "" || isName(r.operation(), in.ID) || in.Key != "" || in.Name == "" {
		return nil, errNoApproval
	}
	answer, err := h.runs.changer.encrypting(r.verb, decoded(h.reader, h.runs.signal))(ctx, r)
	if api.Is(err, api.Forbidden) {
		return nil, h.errNotAwaited(r.user, in.ID)
	}
	if err != nil || h.reader.RoleOf(r.user).SeesContents() {
		return answer, err
	}
	return withoutContents(h.reader, r.verb, answer)
}

// errNotAwaited explains a refused signal. It tells nothing of a run that does not wait for the user.
func (h *approvals) errNotAwaited(user, run string) error {
	var names []string
	_ = h.runs.scheduler.Look(func(st *projection.State) { // after a defect, the error has no names
		if job := st.JobOf(run); access.IsApprover(user, job) {
			names = job.Waiting().Signals
		}
	})
	if names != nil {
		return api.Errorf(api.Forbidden, "", "the run now waits for %s from %s: send that; nothing was stored", strings.Join(names, " or "), user)
	}
	return api.Errorf(api.Forbidden, "", "%s is not an approver of the run's current wait, so the answer was not counted: check whom the run waits for, and answer again if it names you", user)
}
