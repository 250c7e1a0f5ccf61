package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/generation"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/replica"
)

const (
	// transferTimeout bounds the wait for the next leader. node/service waits a second longer for the
	// answer of another node.
	transferTimeout = 3 * time.Second
	// firstPause is how long a new leader waits before it places the streams. After a link was cut, they must move within a
	// second: then the server that misses their leader starts an election, which stops all changes for up to 9 s.
	firstPause = 100 * time.Millisecond
	// leaderPoll is how often a node looks who leads.
	leaderPoll = 10 * time.Millisecond
)

// Config says what an Admin works with.
type Config struct {
	// Name of this node.
	Name      string
	Members   *membership.Cluster
	Keeper    *leader.Keeper
	Scheduler *scheduler.Scheduler
	// Broker is nil with an external NATS: no stream is on a node then.
	Broker *broker.Peers
	// Conn is used to ask where the replicas of Streams are. The first one has the events.
	Conn    *nats.Conn
	Streams []string
	Logger  *slog.Logger
}

// Admin implements service.Members.
type Admin struct {
	cfg Config
	// removing is held while a removal is checked. Two checks at the same time would each count the
	// other's node as one that stays.
	removing sync.Mutex
	removals *removals
	// spreading is true for each stream that does not have its fifth copy yet, by name.
	spreading sync.Map
}

// New returns an Admin. Run does its part as the leader.
func New(cfg Config) *Admin { return &Admin{cfg: cfg, removals: &removals{cfg: cfg}} }

// Run removes the nodes that are leaving, and keeps the streams beside the leader and on the right number of nodes. It
// runs while this node leads and until ctx ends.
func (a *Admin) Run(ctx context.Context) {
	defer a.removals.reset()
	defer a.spreading.Clear()
	for pause := firstPause; clock.Sleep(ctx, pause); pause = stepPause {
		a.removals.runOnce(ctx)
		if err := a.eachStream(ctx, a.place); err != nil && ctx.Err() == nil {
			a.cfg.Logger.Debug("the streams are not placed yet: trying again", "error", err)
		}
	}
}

// Problem says which removal takes long and what it waits for, or which stream is still getting further copies. It returns
// "" if all is well, or if another node leads.
func (a *Admin) Problem() string {
	for _, name := range a.cfg.Streams {
		if spreading, _ := a.spreading.Load(name); spreading == true {
			return fmt.Sprintf("stream %s is being copied to further nodes: until that has ended, stop at most one node", name)
		}
	}
	return a.removals.problem()
}

// Remove begins the removal of a node: the members agree that it leaves. Run does the rest.
func (a *Admin) Remove(ctx context.Context, name string) (answer api.Removal, err error) {
	if err := a.requireLeader(ctx); err != nil {
		return answer, err
	}
	a.removing.Lock()
	defer a.removing.Unlock()
	state := a.cfg.Members.State()
	if err := requireMember(state, name, "name"); err != nil {
		return answer, err
	}
	if !state.Leaving[name] {
		if err := a.requireOthers(state, name); err != nil {
			return answer, err
		}
		if err := a.cfg.Members.BeginRemoval(ctx, name); err != nil {
			return answer, a.apiError(err)
		}
		a.cfg.Logger.Info("a node will be removed from the cluster", "node", name)
	}
	return a.removals.describe(name), nil
}

// Transfer makes another node the leader of the cluster: the named one, or any.
func (a *Admin) Transfer(ctx context.Context, to string) (answer api.Transferred, err error) {
	if err := a.requireLeader(ctx); err != nil {
		return answer, err
	}
	candidates := a.cfg.Keeper.Fit()
	if to != "" {
		if err := requireMember(a.cfg.Members.State(), to, "to"); err != nil {
			return answer, err
		}
		switch {
		case to == a.cfg.Name:
			return api.Transferred{Leader: to}, nil
		case !slices.Contains(candidates, to):
			return answer, api.Errorf(api.IllegalTransition, "to", "node %s is leaving, is not alive or has a fault, so it cannot lead: name another node, or none", to)
		}
		candidates = []string{to}
	}
	if len(candidates) == 0 {
		return answer, api.Errorf(api.IllegalTransition, "to", "no other node can lead the cluster: see belfry cluster status, and start or repair another one first")
	}
	if err := a.cfg.Keeper.HandOver(ctx, candidates); errors.Is(err, membership.ErrUnknownOutcome) {
		return answer, api.Errorf(api.Timeout, "", "no other node took over in time: see that belfry cluster status names no problem, and try again")
	} else if err != nil {
		return answer, a.apiError(err)
	}
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	waited := clock.Until(ctx, leaderPoll, func() (bool, error) {
		answer.Leader = a.cfg.Members.Leader()
		return answer.Leader != "" && answer.Leader != a.cfg.Name, nil
	})
	if waited != nil {
		return api.Transferred{}, api.Errorf(api.Timeout, "", "node %s no longer leads, and the new leader is not known yet: see belfry cluster status", a.cfg.Name)
	}
	return answer, nil
}

// requireLeader returns when this leader knows everything that was agreed on. Others get an error
// that names the leader.
func (a *Admin) requireLeader(ctx context.Context) error {
	if !a.cfg.Members.IsLeader() {
		return a.apiError(membership.ErrNotLeader)
	}
	if err := a.cfg.Members.WaitLeader(ctx); err != nil {
		return a.apiError(err)
	}
	return nil
}

func requireMember(state membership.State, name, field string) error {
	if name == "" {
		return api.Errorf(api.Invalid, field, "say which node: see belfry cluster status")
	}
	if _, removed := state.Removed[name]; removed {
		for present := range state.Members {
			if generation.Replaces(present, name) {
				return api.Errorf(api.IllegalTransition, field, "node %s was removed and replaced: if you mean its replacement, use its present name, %s", name, present)
			}
		}
		return api.Errorf(api.IllegalTransition, field, "node %s was removed from this cluster: nothing is left to do", name)
	}
	if _, member := state.Members[name]; !member {
		return api.Errorf(api.NotFound, field, "there is no node %q in this cluster: see belfry cluster status", name)
	}
	return nil
}

// requireOthers rejects a removal that would leave too few nodes, or too few that are alive.
func (a *Admin) requireOthers(state membership.State, without string) error {
	left, alive, least := 0, 0, replica.CopiesMin
	if a.cfg.Broker == nil {
		least = 1
	}
	staying := map[string]bool{a.cfg.Name: true}
	for _, node := range a.cfg.Keeper.Status().Nodes {
		staying[node.Name] = staying[node.Name] || node.Alive && !node.Leaving
	}
	for name := range state.Members {
		if name == without || state.Leaving[name] {
			continue
		}
		if left++; staying[name] {
			alive++
		}
	}
	switch {
	case left < least:
		return api.Errorf(api.IllegalTransition, "name", "without %s the cluster would have %d nodes, and needs %d to survive the loss of one: let another one join first, see belfry cluster join", without, left, least)
	case alive < least:
		return api.Errorf(api.IllegalTransition, "name", "without %s only %d nodes would be alive, and the streams need %d: start the other nodes first", without, alive, least)
	}
	return nil
}

// apiError is an error of the members as a caller sees it. It names the node to ask instead: the
// leader, or this node again while there is none.
func (a *Admin) apiError(err error) error {
	switch {
	case errors.Is(err, membership.ErrRefused):
		reason := errors.New(strings.TrimPrefix(err.Error(), membership.ErrRefused.Error()+": ")) // api.Errorf would shorten a string
		return api.Errorf(api.IllegalTransition, "", "%v", reason)
	case errors.Is(err, membership.ErrUnknownOutcome):
		return api.Errorf(api.Timeout, "", "the outcome is unknown: repeat the request, or see belfry cluster status")
	}
	answer := api.Errorf(api.Unavailable, "", "the cluster cannot agree on it right now: try again; nothing was stored")
	answer.Owner = cmp.Or(a.cfg.Members.Leader(), a.cfg.Name)
	return answer
}
