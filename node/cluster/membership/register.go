package membership

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/clock"
)

const (
	// greetTimeout bounds a hello to all members.
	greetTimeout = time.Second
	// registerPause is how often a node checks whether it must register.
	registerPause = 200 * time.Millisecond
	// leaderlessTimeouts is for how many heartbeat timeouts a node searches before it logs that there is no leader. By then
	// the other members have noticed it too, and have voted.
	leaderlessTimeouts = 2
	// topicLeader and topicCluster are topics of logging.Alarm and logging.State.
	topicLeader  = "leader"
	topicCluster = "cluster"
)

// registration has this process accepted by the leader, and knows whether the cluster refuses it.
type registration struct {
	cfg    Config
	roster *roster
	client *client
	raft   *raftNode

	accepted atomic.Bool            // whether the leader has accepted this process
	lost     atomic.Pointer[string] // see Lost; nil if it was never looked at
	// member ends when the cluster refuses this node. Stop must not end it: the node would note its removal on disk, and
	// never start again.
	member *lifecycle.Life
}

func newRegistration(cfg Config, roster *roster, client *client, raft *raftNode) *registration {
	r := &registration{cfg: cfg, roster: roster, client: client, raft: raft, member: lifecycle.New()}
	r.accepted.Store(cfg.standalone()) // it is the only one
	return r
}

// awaitAdmission returns when this member may take part in Raft: the leader has accepted this
// process, or there is no leader and one must be elected.
func (r *registration) awaitAdmission(ctx context.Context) (leaderless bool, err error) {
	if r.roster.id() == "" || r.raft.isOnlyMember() {
		return false, nil // no other member can refuse this process
	}
	hasLeader := false
	err = clock.Until(ctx, retryPause, func() (done bool, err error) {
		hasLeader, _, err = r.register(ctx, true)
		if err != nil && !errors.Is(err, ErrCopy) && !errors.Is(err, ErrAhead) {
			return true, nil //nolint:nilerr // keep handles it
		}
		return !hasLeader || r.accepted.Load(), err
	})
	if err != nil || hasLeader {
		return false, err
	}
	return true, r.raft.skipTerms()
}

// keep registers this process until it is accepted, and again whenever there is no leader: Raft does
// not tell a node that it was removed or replaced.
func (r *registration) keep(ctx context.Context) {
	var since time.Time // since when this node hears no leader, and the others have one or not
	others, reported := false, false
	for clock.Tick(ctx, registerPause) {
		leader, _ := r.raft.leader()
		if leader != "" && reported {
			r.cfg.Waits("")
			r.cfg.Logger.InfoContext(logging.State(topicLeader), "the cluster has a leader again", "node", leader)
		}
		if leader != "" {
			since, reported = time.Time{}, false
		}
		if r.raft.isOnlyMember() || leader != "" && r.accepted.Load() {
			continue
		}
		hasLeader, silent, err := r.register(ctx, false)
		leader, _ = r.raft.leader()
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			r.cfg.Logger.Error("the cluster refuses this node, so it stops", "error", err)
			r.member.End(err)
			return
		case leader != "":
		case since.IsZero(), hasLeader != others:
			since, others = time.Now(), hasLeader
		case time.Since(since) >= leaderlessTimeouts*r.cfg.HeartbeatTimeout:
			reported = true
			r.warnLeaderless(hasLeader, silent)
		}
	}
}

// warnLeaderless tells the operator why this node hears no leader.
func (r *registration) warnLeaderless(hasLeader bool, silent []string) {
	log, topic, addr := r.cfg.Logger, logging.Alarm(topicLeader), r.cfg.Self.Raft
	switch lost := r.whyLost(); {
	case hasLeader:
		r.cfg.Waits(fmt.Sprintf("the leader does not reach this node at %s: check --raft-addr and --advertise, and the firewall", addr))
		log.WarnContext(topic, "the cluster's leader does not reach this node: check --raft-addr and --advertise, and the firewall", "addr", addr)
	case lost != "":
		log.WarnContext(topic, "the cluster has no leader, and changes wait", "cause", lost)
	default:
		log.WarnContext(topic, "the cluster has no leader, and changes wait: more than half of its nodes must run and reach each other", "no_answer", silent)
	}
}

// register searches the leader and asks it to accept this process. starting says that this node takes no part in Raft
// yet. silent has the nodes that did not answer. The error is ErrRefused if the cluster refuses this node, and ErrMixed if
// all nodes that answer run a release that cannot work with this one.
func (r *registration) register(ctx context.Context, starting bool) (hasLeader bool, silent []string, err error) {
	greeting, cancel := context.WithTimeout(ctx, greetTimeout)
	defer cancel()
	all := r.client.greet(greeting, r.roster.otherAddresses())
	var mixed error
	compatible := false
	for _, a := range all {
		switch own := r.roster.id(); {
		case errors.Is(a.err, ErrMixed):
			mixed = a.err
		case a.err != nil:
			silent = append(silent, a.addr)
		case a.Self.Start == r.cfg.Self.Start: // this node, at another spelling of its address
		case a.Self.Instance == r.cfg.Self.Instance && starting:
			return false, nil, fmt.Errorf("%w: %s", ErrCopy, runsAt(a.Self))
		case a.Leader != "" && a.Leader != r.cfg.Self.Raft && (own == "" || a.Cluster == own):
			_, err := r.requestAdmission(ctx, a.Leader)
			return true, silent, err
		default:
			compatible = true
			if leader, _ := r.raft.leader(); leader == "" {
				r.roster.hear(a.Self, a.Cluster)
			}
		}
	}
	r.noteLost(all)
	if compatible {
		mixed = nil
	}
	return false, silent, mixed
}

// registerSelf has this node, as the leader, accept its own process with admit. It returns an error if another process runs
// as this node, if its release is too old, or if ctx ends. A removed node goes on, too: reconcile then removes it from
// Raft's configuration, and another node leads.
func (r *registration) registerSelf(ctx context.Context, admit func(context.Context, Member, string) error) error {
	return clock.Until(ctx, retryPause, func() (done bool, err error) {
		err = admit(ctx, r.cfg.Self, r.roster.id())
		switch {
		case err == nil:
			r.accepted.Store(true)
		case errors.Is(err, ErrCopy), errors.Is(err, ErrMixed):
			r.member.End(err)
			return false, err
		}
		return err == nil || errors.Is(err, ErrRefused), nil
	})
}

// requestAdmission asks a leader to accept this process. A new node becomes a member that way. If the
// answer is neither yes nor no, waitsFor says why, and the node must ask again. Otherwise it is "".
func (r *registration) requestAdmission(ctx context.Context, leader string) (waitsFor string, err error) {
	a, err := r.client.ask(ctx, leader, request{Ask: askJoin, ReplaceLost: r.cfg.ReplaceLost})
	own := r.roster.id()
	switch {
	case errors.Is(err, ErrMixed):
		return "", err
	case err != nil:
		return fmt.Sprintf("asked %s for admission: %v", leader, withoutPort(err)), nil
	case a.OK && a.Applied < r.raft.running.Load().snapshot: // Raft would never give this node the entries up to there
		return "", fmt.Errorf(`%w: the other nodes continue from older copies, and are missing what node %[2]s has agreed to: start a new node with another --name and an empty --data, and when that is ready run "belfry cluster remove %[2]s"; "belfry backup FILE --data %[3]s" gets at the events that only %[2]s has`,
			ErrAhead, r.cfg.Name, r.cfg.Dir)
	case a.OK:
		r.accepted.Store(true)
		return "", nil
	case a.NextName != "" && own == "":
		return "", &NameTakenError{Next: a.NextName}
	case a.Fault == faultCopy:
		return "", fmt.Errorf("%w: %s", ErrCopy, a.Refused)
	case a.Refused != "" && own != "" && a.Cluster != own:
		r.cfg.Logger.Warn("a node of another cluster answers at this address: check --join", "addr", leader, "answer", a.Refused)
	case a.Refused != "":
		return "", fmt.Errorf("%w: %s", ErrRefused, a.Refused)
	}
	return cmp.Or(a.Lost, "the cluster at "+leader+" has no leader"), nil
}
