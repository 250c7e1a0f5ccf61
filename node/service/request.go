package service

import (
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/projection"
)

// request is a request that is being carried out.
type request struct {
	verb  string // entity.verb
	user  string
	id    string       // from the header; "" if none
	cause string       // the id, or a generated one
	body  command.Body // without the field wait
	reply string       // where the answer goes; "" if not over NATS
	// isGone says that the caller no longer waits for the answer. It is nil if that is unknown.
	isGone func() bool
	// digest tells different requests with one id apart; "" if the caller gave no id.
	digest     string
	election   uint64 // of a forwarded request: see scheduler.Request.Election
	stored     *bool  // whether a part of the request is stored, or may be
	asApprover bool   // its reads need no role: see approvals
	dryRun     bool   // it stores nothing: see withDryRun
	assume     []string
	machine    string // the actor of a token, in place of user: see onMachine
	// fromRun is set if the code of a run has sent the request through its executor.
	fromRun *command.RunningAttempt
	// ownItemsOnly says that this code could not read other items over HTTP.
	ownItemsOnly bool
	// token is the caller's token if that is narrowed. The leader learns it only if it is scoped.
	token projection.Token
	// project is the project to which the request limits itself, or "".
	project string
	// trace is from the headers; nil without a valid one.
	trace *eventlog.Trace
	// memory is the lease for decoding the body. A request returns it before a long wait.
	memory *budget.Lease
	// hook is set if the request sends the message of a delivery.
	hook *projection.Hook
	// delivery is what its rules read under that name.
	delivery command.Delivery
	// fullKeys is shared by the parts of a batch.
	fullKeys command.FullKeys

	// secrets are those that the executor of fromRun has found in the body.
	secrets []wire.Secret
	// refusals has the places of a batch that cannot be encrypted.
	refusals map[int]error
	// keyedDigest is stored in place of digest if something is encrypted.
	keyedDigest string
}

// newRequest makes the request of a caller. wait is how long the caller waits for the end of an item or a run.
func (s *Service) newRequest(name, user, id string, body command.Body) (r *request, wait time.Duration, err error) {
	r = &request{verb: name, user: user, id: id, cause: id, body: body, stored: new(bool)}
	if waitsForRun(r.operation()) {
		if r.body, wait, err = withoutWait(body); err != nil {
			return nil, 0, err
		}
	}
	if id == "" {
		r.cause = s.cfg.Scheduler.NewCause()
		return r, wait, nil
	}
	r.digest = digest(name, r.body.JSON)
	if len(id) > api.RequestIDLengthMax || id[:1] == eventlog.GeneratedCause || !printable(id) {
		return nil, 0, api.Errorf(api.Invalid, api.HeaderRequestID, "a request id has 1 to %d visible ASCII characters and does not begin with %s", api.RequestIDLengthMax, eventlog.GeneratedCause)
	}
	return r, wait, nil
}

func printable(s string) bool {
	for n := range len(s) {
		if s[n] <= ' ' || s[n] > '~' {
			return false
		}
	}
	return true
}

func split(name string) (entity, action string) {
	entity, action, _ = strings.Cut(name, ".")
	return entity, action
}

func (r *request) operation() api.Operation { return operationOf(r.verb) }

func (r *request) caller() query.Caller {
	return query.Caller{User: r.user, Verb: r.verb, AsApprover: r.asApprover, ByCode: r.fromRun != nil, Scope: r.scope()}
}

func (r *request) scope() access.Scope {
	scope := access.ScopeOf(r.user, r.token)
	scope.Project = r.project
	return scope
}

// once reports whether a repeated request must be recognised.
func (r *request) once() bool { return r.id != "" }

// setForwardID gives an id to a request that has none, so that the leader recognises a repetition.
func (r *request) setForwardID() {
	if r.id == "" {
		r.id = eventlog.ForwardedCause + strings.TrimPrefix(r.cause, eventlog.GeneratedCause)
		r.cause = r.id
	}
}

// note remembers whether an answer means that a part of the request is stored.
func (r *request) note(answer scheduler.Answer) {
	*r.stored = *r.stored || len(answer.Repeated) > 0 || answer.Stores()
}

// mayShowLater says whether a later attempt may return the record: the change is stored, the record
// cannot be read yet, and the request has an id by which it can be repeated.
func (r *request) mayShowLater(err error) bool {
	return api.OutcomeOf(err) != api.Rejected && *r.stored && r.once()
}

// callerError is the error for the caller: if something is stored, it is never unavailable, nor a refusal of a caller who
// was deleted meanwhile.
func (r *request) callerError(err error) error {
	if *r.stored && api.Is(err, api.UnknownUser) && api.FieldOf(err) == "" {
		return api.Errorf(api.Timeout, "", "the request was carried out, but your user was deleted before its result could be read: ask as another user")
	}
	if err == nil || api.OutcomeOf(err) != api.NotStored || !*r.stored {
		return err
	}
	return api.Errorf(api.Timeout, "", "the request was carried out, but its result cannot be read yet: repeat the request with the same id")
}
