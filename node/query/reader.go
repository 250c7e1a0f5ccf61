package query

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"sync/atomic"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// Reader reads the state, the store and the log of one node. It is safe for concurrent use.
type Reader struct {
	scheduler *scheduler.Scheduler
	log       *eventlog.Cached
	output    Output
	logger    *slog.Logger

	lastSurvey atomic.Pointer[costlySurvey]
	recent     recentCommits
}

// NewReader makes the reader of a node. output is optional.
func NewReader(of *scheduler.Scheduler, log eventlog.Log, output Output, logger *slog.Logger) *Reader {
	return &Reader{scheduler: of, log: eventlog.NewCached(log), output: output, logger: logger}
}

// Caller is the user who asks for a verb.
type Caller struct {
	User string
	Verb string // entity.verb
	// AsApprover lets a user of any role read. The answer must then have only runs that wait for that user.
	AsApprover bool
	// ByCode is that of access.Request.
	ByCode bool
	// Scope is that of the caller's token and of the request.
	Scope access.Scope
}

// Read calls Scheduler.Read. It fails if the caller may not ask for the verb.
func (rd *Reader) Read(ctx context.Context, by Caller, view scheduler.View) error {
	var refusal error
	err := rd.scheduler.Read(ctx, by.allowed(view, &refusal))
	return cmp.Or(err, refusal)
}

// StrongRead makes the reads that follow linearizable: see Scheduler.StrongRead.
func (rd *Reader) StrongRead(ctx context.Context) error { return rd.scheduler.StrongRead(ctx) }

// CatchUp waits until the state is current, and everything in it is stored. It fails as Read does.
func (rd *Reader) CatchUp(ctx context.Context, by Caller) error {
	return rd.Read(ctx, by, func(*projection.State) {})
}

// Check fails if the caller may not ask for the verb, as far as this node knows. It works without the event stream.
func (rd *Reader) Check(by Caller) error {
	var refusal error
	err := rd.scheduler.Look(by.allowed(func(*projection.State) {}, &refusal))
	return cmp.Or(err, refusal)
}

// allowed makes a view that sees the state only if the caller may ask for the verb. Otherwise it sets refusal.
func (c Caller) allowed(view scheduler.View, refusal *error) scheduler.View {
	entity, action, _ := strings.Cut(c.Verb, ".")
	return func(st *projection.State) {
		if _, *refusal = access.Check(st, access.Request{User: c.User, Entity: eventlog.Entity(entity), Verb: action, AsApprover: c.AsApprover, ByCode: c.ByCode, InProject: c.Scope.Project != ""}); *refusal == nil {
			view(st)
		}
	}
}

// RoleOf returns the role of a user, as far as this node knows.
func (rd *Reader) RoleOf(user string) (role access.Role) {
	_ = rd.scheduler.Look(func(st *projection.State) { role = access.RoleOf(st.UserByRef(user, true)) }) // None after a defect
	return role
}

// seesContents reports whether the caller's current role may see contents, and so search by them.
func (rd *Reader) seesContents(ctx context.Context, by Caller) (bool, error) {
	err := rd.CatchUp(ctx, by)
	return rd.RoleOf(by.User).SeesContents(), err
}

// errKeyHidden is the error for a search by key. Its result would tell which keys exist.
func errKeyHidden() error {
	return api.Errorf(api.Forbidden, "key", "keys are hidden from your role: use an id or a name, or ask a superuser for the role auditor or editor")
}

// limitOf checks a number in a request, which may be absent.
func limitOf(field string, given *int, usual, most int) (int, error) {
	if given == nil {
		return usual, nil
	}
	if *given < 1 || *given > most {
		return 0, api.Errorf(api.Invalid, field, "%d is out of range: use 1 to %d", *given, most)
	}
	return *given, nil
}
