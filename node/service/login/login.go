// Package login tells a node's doors whose token a caller has shown, and ends what a token has opened when it is revoked.
//
// It knows tokens only from the state, so a member learns of a revocation when it folds the event. A member that is cut off
// learns it later, but can store nothing meanwhile.
package login

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// catchUpTimeout bounds the wait for the log when a token is unknown. NATS clients wait 2 s for their answer.
const catchUpTimeout = 1500 * time.Millisecond

// State is the state of a node: a *scheduler.Scheduler.
type State interface {
	Look(scheduler.View) error
	Read(context.Context, scheduler.View) error
}

// Config configures a Gate.
type Config struct {
	// Node is the name of this node.
	Node string
	// Closed says that every caller needs a token. Defaults to false.
	Closed bool
	// Count counts a refusal. Required.
	Count  func(api.Code)
	Logger *slog.Logger
}

// Gate checks tokens. It is safe for concurrent use.
type Gate struct {
	cfg       Config
	life      *lifecycle.Life
	state     atomic.Pointer[State] // nil until Open: the ports open before the node has read the log
	changed   chan struct{}         // has a value while the watches wait for a check
	watches   watches
	tokenless tokenless
}

// Caller is a user who has shown a valid token.
type Caller struct {
	User  *projection.User // as it was then; read-only
	Token projection.Token
}

// New returns a Gate that admits no token before Open.
func New(cfg Config) *Gate {
	return &Gate{cfg: cfg, life: lifecycle.New(), changed: make(chan struct{}, 1)}
}

// Open begins to check tokens. The node must have read the log.
func (g *Gate) Open(state State) {
	g.state.Store(&state)
	g.life.Go(g.checkWatches)
}

// Stop returns when the Gate ends no more watches. It may be called twice.
func (g *Gate) Stop() { g.life.Stop() }

// Closed says that every caller needs a token.
func (g *Gate) Closed() bool { return g.cfg.Closed }

// Admit returns the caller of a token or a session. named is the user whom the caller claims to be, or "".
//
// The error is unauthorized, or unavailable if this node cannot tell now. A door must not turn the second into a refusal,
// because clients give up after that.
func (g *Gate) Admit(ctx context.Context, named, token string) (Caller, error) {
	c, err := g.Find(ctx, named, token)
	if c.Token.Kind == eventlog.TokenLink {
		return Caller{}, api.Errorf(api.Unauthorized, "", "this is the secret of a link: open the link in a browser, and make a token there")
	}
	return c, err
}

// Find is Admit for a login, which also takes the secret of a link.
func (g *Gate) Find(ctx context.Context, named, token string) (Caller, error) {
	user := api.UserOfToken(token)
	switch {
	case token == "":
		return Caller{}, api.Errorf(api.Unauthorized, "", "this Belfry needs a token: log in, or send Authorization: Bearer TOKEN")
	case user == "":
		return Caller{}, api.Errorf(api.Unauthorized, "", "this is no token of Belfry: give the whole one, which begins with belfry_")
	case named != "" && named != user:
		return Caller{}, api.Errorf(api.Unauthorized, "", "the token belongs to another user than the one that is named: name %s, or give another token", user)
	}
	var c Caller
	hash := api.HashToken(token)
	valid, err := g.knows(ctx, func(st *projection.State) (valid bool) {
		c.User = st.UserByRef(user, true)
		c.Token, valid = c.User.Token(hash, eventlog.TimeOf(time.Now()))
		return valid
	})
	switch {
	case err != nil:
		return Caller{}, err
	case !valid:
		return Caller{}, api.Errorf(api.Unauthorized, "", "the token is wrong, expired or deleted: give another one, or ask a superuser for a link")
	}
	return c, nil
}

// CheckHook returns an error unless a hook has the URL of a delivery.
func (g *Gate) CheckHook(ctx context.Context, post api.HookPost) error {
	valid, err := g.knows(ctx, func(st *projection.State) bool {
		hook := st.Hook(post.ID)
		return hook != nil && hook.Spec.TokenHash == post.TokenHash
	})
	if err == nil && !valid {
		return api.NoSuchHook()
	}
	return err
}

// knows tells whether the state has a token. It waits for the log only before it says no, since another node may have stored
// the token a moment ago.
func (g *Gate) knows(ctx context.Context, has func(*projection.State) bool) (found bool, err error) {
	view := func(st *projection.State) { found = has(st) }
	if err = g.Look(view); err == nil && !found {
		err = g.Read(ctx, view)
	}
	return found, err
}

// Look lets view see the state as this node has it.
func (g *Gate) Look(view scheduler.View) error {
	state := g.state.Load()
	if state == nil {
		return errStarting()
	}
	return (*state).Look(view)
}

// Read lets view see the current state.
func (g *Gate) Read(ctx context.Context, view scheduler.View) error {
	state := g.state.Load()
	if state == nil {
		return errStarting()
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	return (*state).Read(ctx, view)
}

func errStarting() error {
	return api.Errorf(api.Unavailable, "", "this node starts, and cannot check tokens yet: try again, or run \"belfry cluster status --data DIR\" on its machine")
}

// Count counts a refusal that its door has logged.
func (g *Gate) Count(code api.Code) { g.cfg.Count(code) }

// Refused counts and logs an error if it is a refusal of access. The attributes must hold no secret.
func (g *Gate) Refused(err error, attrs ...any) {
	refusal := api.AsError(err)
	if refusal == nil || refusal.Code != api.Unauthorized && refusal.Code != api.Forbidden {
		return
	}
	g.cfg.Count(refusal.Code)
	g.cfg.Logger.Warn("refused a caller", append(attrs, "code", refusal.Code, "reason", refusal.Message)...)
}
