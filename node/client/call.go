package client

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/newfield"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/clock"
)

// Limits of retries.
const (
	// UnavailableRetriesMax bounds retries after api.Unavailable if the context has no deadline. With
	// their pauses they take about three seconds. A client with several addresses retries for 15 s.
	UnavailableRetriesMax = 5
	// leaderlessMax is after how long no retry follows then. A node without a leader answers each one only after four
	// seconds, and a failover takes up to nine.
	leaderlessMax = 9 * time.Second
	// unknownRetriesMax bounds retries after a timeout over NATS if the context has no deadline. Each may take
	// Config.Timeout.
	unknownRetriesMax = 1
	// firstRetry is the pause before the first retry. It doubles each time, up to longestRetry.
	firstRetry   = 100 * time.Millisecond
	longestRetry = 2 * time.Second
	// repeatMax is how long a write may be repeated that may have been carried out. Belfry remembers
	// its id for ten minutes.
	repeatMax = 9 * time.Minute
	// resolvingMax is how long a request is repeated after api.Resolving. An executor gives up earlier.
	resolvingMax = 40 * time.Minute
	// progressEvery is how often the caller hears of that.
	progressEvery = 10 * time.Second
)

// call sends a request and decodes the answer.
func call[Rep any](ctx context.Context, c *Client, entity, verb string, req any) (Rep, error) {
	var response Rep
	err := c.callInto(ctx, entity, verb, req, &response)
	return response, err
}

// callInto is the part of call that is the same for all types. Each package that uses a Client compiles the generic code
// of Records again, so that code stays short.
func (c *Client) callInto(ctx context.Context, entity, verb string, req, response any) error {
	raw, err := c.Ask(ctx, entity, verb, req)
	if err != nil {
		return err
	}
	return decodeResponse(entity+"."+verb, raw, response)
}

// Ask sends req as JSON to a verb and returns the answer as Belfry sent it. It also works for entities
// and fields that this version does not know. Errors of Belfry are an *api.Error. If ctx is canceled,
// the error is its cause. It repeats the request while the answer is api.Resolving: see WithProgress.
func (c *Client) Ask(ctx context.Context, entity, verb string, req any) (jsontext.Value, error) {
	body, err := json.Marshal(req, lenient(), json.Deterministic(true))
	if err != nil {
		return nil, fmt.Errorf("the request %s.%s cannot be written as JSON: %w", entity, verb, err)
	}
	var told time.Time
	for started := time.Now(); ; {
		answer, err := c.Forward(ctx, "", entity, verb, body)
		if !api.Is(err, api.Resolving) || time.Since(started) > resolvingMax {
			return answer, err
		}
		if tell, ok := ctx.Value(progressKey{}).(func(string)); ok && time.Since(told) > progressEvery {
			told = time.Now()
			tell(api.AsError(err).Message)
		}
		if !sleep(ctx, firstRetry) {
			if errors.Is(ctx.Err(), context.Canceled) {
				err = context.Cause(ctx)
			}
			return nil, err
		}
	}
}

// Forward sends the JSON that another caller wrote to a verb, as it is, and returns the answer as
// Ask does. from is one word that names the connection of that caller, so that the node can let
// connections take turns; "" stands for this client's own. When ctx ends, the node sees that the
// caller is gone. Over HTTP, from has no effect.
func (c *Client) Forward(ctx context.Context, from, entity, verb string, body []byte) (jsontext.Value, error) {
	if err := checkUser(c.user); err != nil {
		return nil, err
	}

	q := c.newRequest(entity, verb)
	q.from = from
	q.body = body
	if c.fence != nil {
		var err error
		q.body, err = c.fence.addTo(q.name(), body)
		if err != nil {
			return nil, err
		}
	}

	operation := api.OperationOf(q.name())
	isUnknown := operation.Name == "" // a newer Belfry may have it, so it may wait and write
	if isUnknown || operation.Has(api.TraitWaits) {
		q.wait = waitTime(body)
	}
	if !operation.Has(api.TraitRead) {
		q.id = requestID(ctx)
	}

	response, err := sendWithRetries(ctx, c.transport, q, c.transport.send)
	if err == nil {
		err = newfield.InDryRun(q.name(), body, response)
	}
	if err != nil {
		return nil, newfield.Explain(q.name(), body, err)
	}
	return response, nil
}

func (c *Client) newRequest(entity, verb string) outgoing {
	return outgoing{prefix: c.prefix, user: c.user, entity: entity, verb: verb, timeout: c.timeout, hasStandby: c.hasStandby}
}

// waitTime returns how long Belfry may wait before it answers a request.
func waitTime(body []byte) time.Duration {
	var in struct {
		Wait string `json:"wait"`
	}
	if !bytes.Contains(body, []byte(`"wait"`)) || json.Unmarshal(body, &in, lenient()) != nil {
		return 0 // Belfry refuses what is wrong
	}
	return api.WaitTime(in.Wait)
}

// lenient accepts all JSON: Belfry checks it.
func lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// sendWithRetries sends a request until it succeeds, fails for good, or has no retries left. With a
// deadline in ctx, it retries until then. With several addresses, it retries at least as long as a failover takes.
func sendWithRetries[R any](ctx context.Context, t transport, q outgoing, send func(context.Context, outgoing) (R, error)) (R, error) {
	var none R
	var unavailable, unknown int
	pause := firstRetry
	started := time.Now()
	_, patient := ctx.Deadline()

	for {
		response, err := send(ctx, q)
		if q.mayBeStored && api.Is(err, api.Unauthorized) {
			return none, api.Errorf(api.Unauthorized, "", "%s; %s may have been carried out before, with the request id %s", api.AsError(err).Message, q.name(), q.id)
		}
		apiErr := temporary(err)
		if apiErr == nil || apiErr.Code == api.Resolving && unknown == 0 { // the caller may want to show that
			return response, err
		}

		switch {
		case isPartlyDone(apiErr):
			q.mayBeStored = true
		case apiErr.Code == api.Timeout:
			unknown++
			q.mayBeStored = q.id != ""
		case apiErr.Code != api.Resolving:
			unavailable++
		}

		overdue := time.Since(started) > leaderlessMax+q.wait
		inFailover := q.hasStandby && time.Since(started) < clock.ClientRetry
		enough := t.givesUp(failures{unavailable: unavailable, unknown: unknown, overdue: overdue, patient: patient || inFailover})
		tooLate := q.mayBeStored && time.Since(started) > repeatMax
		if enough || tooLate || protocol.NoRetry(ctx) || !sleep(ctx, pause) {
			if errors.Is(ctx.Err(), context.Canceled) {
				return none, context.Cause(ctx)
			}
			if unknown > 0 && apiErr.Code != api.Timeout {
				apiErr = q.unknownOutcome("an earlier attempt was not answered")
			}
			return none, apiErr
		}
		pause = min(2*pause, longestRetry)
	}
}

// isPartlyDone says that the deletion of a rule has items left to cancel. Its next request uses up no retry.
func isPartlyDone(err *api.Error) bool { return err.Code == api.Timeout && err.Field == "open" }
