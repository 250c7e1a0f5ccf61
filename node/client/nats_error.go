package client

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
)

// errorOf reads the error in a reply.
func errorOf(reply *nats.Msg) *api.Error {
	if refused := errorIn(reply.Data); refused != nil {
		return refused
	}

	// The error comes from NATS, not from Belfry.
	code := api.Internal
	switch status, _ := strconv.Atoi(reply.Header.Get(api.HeaderErrorCode)); status {
	case api.Unavailable.Status():
		code = api.Unavailable
	case api.Timeout.Status():
		code = api.Timeout
	}
	return api.Errorf(code, "", "%s", reply.Header.Get(api.HeaderError))
}

// noReplyError is the error for an attempt without a reply.
func (t *natsTransport) noReplyError(ctx context.Context, q outgoing, err error, waited time.Duration) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return context.Cause(ctx)
	}
	if refused := t.loggedOut(); refused != nil {
		return refused
	}
	switch {
	case errors.Is(err, nats.ErrNoResponders), errors.Is(err, nats.ErrReconnectBufExceeded):
		return notRunning(t.address())
	case errors.Is(err, nats.ErrMaxPayload):
		return api.Errorf(api.TooLarge, "", "the request %s has %d bytes, NATS takes %d: send less at once", q.name(), len(q.body), t.nc.MaxPayload())
	case errors.Is(err, nats.ErrConnectionClosed), errors.Is(err, nats.ErrConnectionDraining):
		return q.unknownOutcome("the connection was closed")
	case errors.Is(err, errForbidden) && t.login == loginToken && q.user == t.nc.Opts.User:
		return api.Errorf(api.Forbidden, "", "NATS does not let this token call %s: if the token is narrowed, use one that allows it; if release 0.7.0 has limited it to functions, create it again or use the HTTP address; otherwise check --prefix", q.name())
	case errors.Is(err, errForbidden):
		return api.Errorf(api.Forbidden, "", "NATS does not let this connection ask as user %q: use --user or Config.User with the user of its credentials, and check --prefix", q.user)
	case errors.Is(err, errLost), errors.Is(err, nats.ErrDisconnected):
		return q.unknownOutcome("the connection was lost")
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, nats.ErrTimeout):
		return q.unknownOutcome("no answer within " + waited.Round(time.Millisecond).String())
	}
	return api.Errorf(api.Unavailable, "", "cannot send %s: %v", q.name(), err)
}

// loggedOut returns an error if nats.go has closed the connection for good because Belfry refuses its login.
func (t *natsTransport) loggedOut() *api.Error {
	if t.login == loginOther || !t.nc.IsClosed() {
		return nil
	}
	return t.login.refusal(t.address(), t.nc.LastError())
}

// address returns the current or last address of the connection.
func (t *natsTransport) address() string {
	if connected := t.nc.ConnectedUrl(); connected != "" {
		return credential.ShownAddresses(connected)
	}
	return credential.ShownAddresses(strings.Join(t.nc.Servers(), ","))
}

// notRunning is the error when no node answers.
func notRunning(at string) *api.Error {
	return api.Errorf(api.Unavailable, "", `nothing answers at %s: is belfry running? start it with "belfry up", or give the address where it runs`, at)
}
