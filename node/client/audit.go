package client

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// AuditEvents reads events in the order of the log.
func (c *Client) AuditEvents(ctx context.Context, in api.AuditEvents) (api.AuditPage, error) {
	return call[api.AuditPage](ctx, c, "audit", "events", in)
}

// AuditAt returns the JSON of a record as it was at a time or a sequence.
func (c *Client) AuditAt(ctx context.Context, in api.AuditAt) (jsontext.Value, error) {
	return c.Ask(ctx, "audit", "at", in)
}

// verifyWait is how long one request of VerifyAudit waits, and so the interval of progress.
const verifyWait = "1s"

// verifyMissesMax is how many requests in a row may miss a running verification. Only one node has it, and a load
// balancer may choose another.
const verifyMissesMax = 50

// VerifyAudit has the node check its whole log, and returns the verdict. With an id, it waits for that
// verification. It calls progress, which is optional, about once a second. Violations are not an error:
// see Status. If ctx ends, the verification goes on.
func (c *Client) VerifyAudit(ctx context.Context, id string, progress func(api.AuditVerdict)) (api.AuditVerdict, error) {
	return c.verify(ctx, api.AuditVerify{ID: id}, progress)
}

// AuditSeal returns the running hash of the log, as SEQ:HASH. Keep it where Belfry's operators cannot change it.
func (c *Client) AuditSeal(ctx context.Context) (string, error) {
	answer, err := call[api.Seal](ctx, c, "audit", "seal", api.AuditSeal{})
	return answer.Seal, err
}

// VerifySeal is VerifyAudit, and also checks that the log up to a seal is unchanged. For a seal from before history begins,
// the error is not_found.
func (c *Client) VerifySeal(ctx context.Context, seal string, progress func(api.AuditVerdict)) (api.AuditVerdict, error) {
	if seal == "" { // the node would check none
		return api.AuditVerdict{}, api.Errorf(api.Invalid, "seal", "the log checksum (seal) is empty: give one that audit.seal has returned")
	}
	return c.verify(ctx, api.AuditVerify{Seal: seal}, progress)
}

func (c *Client) verify(ctx context.Context, in api.AuditVerify, progress func(api.AuditVerdict)) (api.AuditVerdict, error) {
	missesLeft := 0
	_, overHTTP := c.transport.(*httpTransport)
	if overHTTP && in.ID != "" {
		missesLeft = verifyMissesMax
	}

	for in.Wait = verifyWait; ; {
		verdict, err := call[api.AuditVerdict](ctx, c, "audit", "verify", in)
		if missesLeft > 0 && api.Is(err, api.NotFound) {
			missesLeft--
			continue
		}
		missesLeft = verifyMissesMax

		if err != nil || verdict.Status != api.VerifyRunning {
			return verdict, err
		}
		if progress != nil {
			progress(verdict)
		}
		in.ID, in.Seal = verdict.ID, ""
		if ctx.Err() != nil {
			return verdict, context.Cause(ctx)
		}
	}
}

// followWait is how long one request of FollowAudit waits. A node that dies meanwhile delays events by that much.
const followWait = "5s"

// FollowAudit calls each with every event that matches in, in the order of the log, then waits for new
// ones. An event is the JSON of an [api.Event]. To go on later, store the Place of each event that you have
// handled, and pass the last one as in.After. FollowAudit survives outages. It returns the error of each, an error
// of Belfry, or the cause of ctx. Without a place, it begins with the oldest event that history has.
func (c *Client) FollowAudit(ctx context.Context, in api.AuditEvents, each func(jsontext.Value) error) error {
	if in.Wait == "" && !in.Newest && in.Until == "" && !in.Strong {
		in.Wait = followWait
	}

	for {
		page, err := c.AuditEvents(ctx, in)
		if in.Wait != "" && api.Is(err, api.UpgradePending) && api.FieldOf(err) == "wait" { // the last release needs polls
			in.Wait = ""
			continue
		}
		if err != nil && temporary(err) == nil {
			return err
		}
		for _, event := range page.Events {
			if err := each(event); err != nil {
				return err
			}
		}
		more := page.Next != "" && page.Next != in.After
		if in.After, err = placeAfter(page, in.After); err != nil {
			return err
		}
		if more || in.Wait != "" && page.Next != "" {
			continue // there is another page already, or the node waits
		}
		if !sleep(ctx, pollInterval) {
			return context.Cause(ctx)
		}
	}
}

// placeAfter returns the place after a page. The last page has no Next; then it is the commit of the
// last event.
func placeAfter(page api.AuditPage, after string) (string, error) {
	if page.Next != "" {
		return page.Next, nil
	}
	if len(page.Events) == 0 {
		commit, _, _ := strings.Cut(after, ".")
		if seq, _ := strconv.ParseUint(commit, 10, 64); page.LastSeq > seq { // a member may lag behind the place
			return strconv.FormatUint(page.LastSeq, 10), nil
		}
		return after, nil
	}
	var last struct {
		Seq uint64 `json:"seq"`
	}
	if err := json.Unmarshal(page.Events[len(page.Events)-1], &last, lenient()); err != nil {
		return "", err
	}
	return strconv.FormatUint(last.Seq, 10), nil
}
