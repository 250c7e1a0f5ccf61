package membership

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

// commandTimeout bounds each command. Its context may end it earlier.
const commandTimeout = 5 * time.Second

// PutMember adds m to the members, or replaces it.
//
// Like all commands it returns when a majority has stored the change and the leader's State has
// it. The State of other nodes may lag. A follower forwards the command to the leader, and tries
// again until ctx ends. An error wraps ErrNotLeader, ErrUnknownOutcome, ErrRefused or ErrStopped,
// or is the cause of a ctx that had ended before.
func (c *Cluster) PutMember(ctx context.Context, m Member) error {
	_, err := c.command(ctx, putMember{m})
	return err
}

// IntendStream announces that the event stream is about to be created with this id. The first
// announced id wins, and IntendStream returns the stream that has it.
func (c *Cluster) IntendStream(ctx context.Context, id string) (Stream, error) {
	r, err := c.command(ctx, intendStream{id})
	return r.stream, err
}

// StreamCreated records that the stream exists.
func (c *Cluster) StreamCreated(ctx context.Context, id string) error {
	_, err := c.command(ctx, streamCreated{id})
	return err
}

// RaiseLowWater records that the stream has reached seq, and the progress of the members that
// answer. The low-water mark stays where it is if it is higher than seq.
func (c *Cluster) RaiseLowWater(ctx context.Context, id string, seq uint64) error {
	progress := make(map[string]Progress)
	for name, of := range c.Copies(ctx) {
		if of.Current {
			progress[name] = Progress{Log: of.Log, Entry: of.Entry}
		}
	}
	_, err := c.command(ctx, raiseLowWater{id, seq, progress})
	return err
}

// PutSecret offers a secret for the whole cluster. The first one that was offered under this name
// wins, and PutSecret returns it.
func (c *Cluster) PutSecret(ctx context.Context, name string, secret Secret) (Secret, error) {
	r, err := c.command(ctx, putSecret{name, secret})
	if err != nil {
		return nil, fmt.Errorf("agree on the secret %q: %w", name, err)
	}
	return r.secret, nil
}

// command applies a command here if this node leads, and otherwise forwards it to the leader. It
// tries again until ctx ends, also if the outcome is unknown, because commands may be repeated.
func (c *Cluster) command(ctx context.Context, cmd command) (result, error) {
	unknown := false
	member, cancel := c.WhileMember(ctx)
	defer cancel()
	for again := false; ; again = true {
		r, err := c.raft.apply(ctx, cmd)
		if c.port == nil || len(c.raft.servers()) == 0 {
			return r, err
		}
		if errors.Is(err, ErrNotLeader) {
			r, err = c.forward(ctx, cmd)
		}
		// If ctx has ended since the last try, the error must still say what the earlier tries may have done.
		ended := again && ctx.Err() != nil && errors.Is(err, context.Cause(ctx))
		if !ended && !errors.Is(err, ErrNotLeader) && !errors.Is(err, ErrUnknownOutcome) {
			return r, err
		}
		unknown = unknown || errors.Is(err, ErrUnknownOutcome)
		if clock.Sleep(member, retryPause) {
			continue
		}
		err = context.Cause(member)
		if ctx.Err() != nil {
			err = fmt.Errorf("%w: %w", ErrNotLeader, context.Cause(ctx))
		}
		if unknown {
			err = fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
		}
		return result{}, err
	}
}

// forward sends a command to the leader, which applies it. ErrNotLeader means that it was not applied.
func (c *Cluster) forward(ctx context.Context, cmd command) (result, error) {
	leader, addr := c.raft.leader()
	if addr == "" || leader == c.cfg.Name {
		return result{}, ErrNotLeader
	}
	data, err := encode(cmd)
	if err != nil {
		return result{}, err
	}
	a, err := c.client.ask(ctx, addr, request{Ask: askApply, Command: data})
	switch {
	case errors.Is(err, ErrMixed):
		return result{}, fmt.Errorf("%w: %w", ErrRefused, err)
	case errors.Is(err, ErrRefused):
		return result{}, err
	case errors.Is(err, errNotSent):
		return result{}, ErrNotLeader
	case err != nil:
		return result{}, fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	case a.Refused != "":
		return result{}, fmt.Errorf("%w: %s", ErrRefused, a.Refused)
	case !a.OK && a.Fault == faultUnknown:
		return result{}, fmt.Errorf("%w: the leader %s does not know it", ErrUnknownOutcome, leader)
	case !a.OK:
		return result{}, ErrNotLeader
	}
	return result{stream: a.Stream, secret: a.Secret}, nil
}

// applyFor applies a command of another member, if this node leads.
func (c *Cluster) applyFor(ctx context.Context, q request) (result, error) {
	cmd, err := decode(q.Command)
	if err != nil {
		return result{}, err
	}
	if c.roster.id() == "" { // this node has the address of a leader whose directory is lost
		return result{}, ErrNotLeader
	}
	if !c.roster.isMember(q.Self, q.Cluster) {
		return result{}, refuse("node %s is not a member of this cluster, so its commands are refused: let it join first", q.Self.Name)
	}
	return c.raft.apply(ctx, cmd)
}
