package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// transport carries requests to Belfry, over NATS or HTTP. It is safe for concurrent use.
type transport interface {
	// send makes one attempt. The error is api.Timeout if a write may have reached a node, and api.Unavailable only if
	// the attempt has stored nothing.
	send(ctx context.Context, q outgoing) (jsontext.Value, error)
	// saveStream is Client.SaveStream. q is a request of cluster.backup without a body.
	saveStream(ctx context.Context, q outgoing, stream string, to io.Writer) (api.SavedStream, error)
	// givesUp reports whether a request has no retries left.
	givesUp(f failures) bool
	// close ends the current attempts. It may be called twice.
	close()
}

// failures are the failed attempts of one request.
type failures struct {
	unavailable, unknown int  // attempts with api.Unavailable and with api.Timeout
	overdue              bool // they have taken longer than a failover
	patient              bool // the context has a deadline, or a failover may still end
}

// outgoing is a request to send.
type outgoing struct {
	prefix       api.SubjectPrefix
	user         string
	entity, verb string
	body         []byte

	id   string // the request's, "" for a read
	from string // the connection that it came from, "" for this client's own: see Forward
	// wait is how long Belfry may wait before it responds. An attempt may take that long, plus timeout.
	wait    time.Duration
	timeout time.Duration
	// hasStandby says that the client has several addresses, so it waits for a failover.
	hasStandby bool
	// mayBeStored says that the outcome of an earlier attempt of this write is unknown.
	mayBeStored bool
}

// name is that of the operation.
func (q outgoing) name() string { return q.entity + "." + q.verb }

// unknownOutcome is the error when a request may have been carried out.
func (q outgoing) unknownOutcome(why string) *api.Error {
	if q.id == "" {
		return api.Errorf(api.Timeout, "", "%s: %s: ask again", q.name(), why)
	}
	return api.Errorf(api.Timeout, "", "%s: %s, so its outcome is unknown: repeat it with the request id %s", q.name(), why, q.id)
}

// errorIn returns the error of Belfry in the body of a response, or nil if the body is something else.
func errorIn(response []byte) *api.Error {
	var body api.ErrorBody
	if err := json.Unmarshal(response, &body); err != nil || body.Error == nil || body.Error.Code == "" {
		return nil
	}
	return body.Error
}
