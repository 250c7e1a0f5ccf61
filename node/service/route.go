package service

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
)

// route carries out a request here, or forwards it to the leader. It tries again, until the deadline, while there is no
// leader, while the leader does not answer, and while the record of a stored change cannot be read. Its error has no
// Owner.
func (p *peers) route(ctx context.Context, r *request, do verb) (any, error) {
	var t retries
	for {
		election, kept := p.scheduler.Election() // before do, so that it is never later than the one that do has seen
		answer, err := do(ctx, r)
		if err == nil {
			return answer, nil
		}
		switch leader := api.AsError(err).Owner; {
		case p.name == "" || leader == "" && !r.mayShowLater(err) || leader == p.name && p.stopped(): // no other node can help
			if err = r.callerError(err); t.unknown != nil && !t.isFinal(election, err) {
				err = t.unknown
			}
			return nil, err
		case leader == "":
			t.unknown = r.callerError(err)
		case leader != p.name:
			r.setForwardID()
			answer, err := p.forwardToLeader(ctx, kept, r, leader, election)
			if err == nil {
				return answer, nil
			}
			if t.isFinal(election, err) {
				return nil, err
			}
			t.failed(election, err)
		default:
			t.failed(election, err)
		}
		if !t.pause(ctx) {
			return nil, t.timeout()
		}
	}
}

// stopped says whether the scheduler of this node has ended.
func (p *peers) stopped() bool {
	select {
	case <-p.scheduler.Done():
		return true
	default:
		return false
	}
}

// retries are the state of a request from one attempt to the next.
type retries struct {
	// silent is the last election whose leader did not answer. That leader may still carry the request out, until the next
	// election.
	silent  uint64
	unknown error // the last error with an unknown outcome
	wait    time.Duration
}

// failed notes an error that does not settle the request.
func (t *retries) failed(election uint64, err error) {
	if api.OutcomeOf(err) == api.Unknown {
		t.silent, t.unknown = election, err
	}
}

// isFinal says whether an error is the final answer. A rejection is, unless the leader of the same election may still
// carry out an earlier attempt.
func (t *retries) isFinal(election uint64, err error) bool {
	switch api.OutcomeOf(err) {
	case api.Rejected:
		return t.unknown == nil || t.silent != election
	case api.NotStored:
		return t.unknown == nil && api.AsError(err).Owner == ""
	default:
		return false
	}
}

// pause waits between two attempts, longer each time. It returns false when the time is over.
func (t *retries) pause(ctx context.Context) bool {
	t.wait = min(max(2*t.wait, 10*time.Millisecond), 250*time.Millisecond)
	return clock.Sleep(ctx, t.wait)
}

// timeout is the error when the time is over.
func (t *retries) timeout() error {
	if t.unknown != nil {
		return t.unknown
	}
	return api.Errorf(api.Unavailable, "", "the cluster has no leader now, or it is busy: try again; nothing was stored")
}
