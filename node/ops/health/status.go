package health

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/cluster/leader"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// Status fills in the members and what is wrong with them.
func (m *Monitor) Status(_ context.Context, st *api.ClusterStatus) {
	st.Node, st.Leader, st.ExternalNATS = m.name(), m.cfg.Members.Leader(), m.cfg.Phase.externalNATS
	if m.cfg.Servers != nil {
		st.Stream.MetaLeader = m.cfg.Servers.Leader()
	}
	clocksOff := map[string]float64{} // in milliseconds, by node
	tzdata := map[string]string{}
	if m.cfg.Keeper != nil {
		for _, node := range m.cfg.Keeper.Status().Nodes {
			clocksOff[node.Name] = float64(node.ClockOff.Milliseconds())
			tzdata[node.Name] = node.TZData
		}
	}
	tzdata[m.name()] = m.cfg.Local.tzdata
	state, now := m.cfg.Members.State(), time.Now()
	st.Removed = slices.Sorted(maps.Keys(state.Removed))
	for _, name := range slices.Sorted(maps.Keys(state.Members)) {
		member := state.Members[name]
		votes := m.votes(name)
		as := role(votes)
		switch {
		case state.Leaving[name]:
			as = api.RoleLeaving
		case name == st.Leader:
			as = api.RoleLeader
		}
		st.Nodes = append(st.Nodes, api.NodeStatus{
			Name: name, Role: as, Alive: m.Alive(name) || !votes && m.joining().find(name, now).alive(now),
			NATS: member.NATS, Raft: member.Raft, HTTP: member.HTTP, Version: member.Version, TZData: tzdata[name], ClockOffsetMS: clocksOff[name],
		})
	}
	m.addProblems(st)
	m.addHistory(st)
	if m.cfg.Local.scheduler.Held() {
		problem.Add(st, problem.RecoveryMode, scheduler.RecoveryAdvice)
	}
}

func role(vote bool) string {
	if vote {
		return api.RoleFollower
	}
	return api.RoleJoining
}

func (m *Monitor) votes(name string) bool { return m.cfg.Keeper == nil || m.cfg.Members.HasVote(name) }

// addProblems says what is wrong and what to do, the worst first. Its notes say what the cluster is doing.
func (m *Monitor) addProblems(st *api.ClusterStatus) {
	votes, now := 0, time.Now()
	var gone, leaving, unready []string
	for _, n := range st.Nodes {
		if !m.votes(n.Name) {
			text, stalled := m.joining().find(n.Name, now).describe(n.Name, n.Alive, now)
			if stalled {
				unready = append(unready, text)
			} else {
				st.Notes = append(st.Notes, text)
			}
			continue
		}
		votes++
		if n.Alive {
			continue
		}
		gone = append(gone, n.Name)
		if n.Role == api.RoleLeaving {
			leaving = append(leaving, n.Name)
		}
	}

	stream := st.Stream
	if m.cfg.Servers == nil || m.cfg.Keeper == nil {
		stream = api.StreamStatus{} // its copies are not on the members of a cluster
	}
	switch lost := m.cfg.Members.Lost(); {
	case lost != "":
		problem.Add(st, problem.MemberLost, lost)
	case len(gone) > 0:
		problem.Add(st, problem.MemberDown, missingVotes(votes, gone, len(leaving) == len(gone), m.cfg.Local.scheduler.Ready() == nil, stream, m.ifTheyRun()))
	case stream.CurrentReplicas > 0 && stream.CurrentReplicas < replica.Copies(votes):
		problem.Add(st, problem.ReplicasBehind, fmt.Sprintf("only %d of %d copies of the event stream are current; %s: wait until the nodes have copied it, or see their logs",
			stream.CurrentReplicas, replica.Copies(votes), mayLose(votes, votes, stream)))
	}

	m.addNodeProblems(st)
	problem.Add(st, problem.JoinStalled, unready...)
}

// addNodeProblems adds what each node finds wrong with itself, and the wrong clocks.
func (m *Monitor) addNodeProblems(st *api.ClusterStatus) {
	own := m.cfg.Local.problems()
	if err := m.Ready(); err != nil {
		isOwn := slices.ContainsFunc(own, func(p problem.Problem) bool { return p.Text == err.Error() })
		if !isOwn && !slices.Contains(st.Problems, err.Error()) {
			problem.Add(st, problem.NotReady, err.Error())
		}
	}

	if m.cfg.Keeper == nil {
		for _, p := range own {
			problem.Add(st, p.Kind, p.Text)
		}
		return
	}

	others := m.cfg.Keeper.Status()
	problem.Add(st, problem.ClockOffset, wrongClocks(m.name(), others)...)
	for _, node := range others.Nodes {
		if node.Alive {
			problem.AddOfMember(st, node.Name, node.Problem, node.ProblemKinds)
		}
	}
}

// mayLose says how many more nodes may end. The cluster needs a majority of the votes, and one of the stream's copies.
func mayLose(alive, votes int, stream api.StreamStatus) string {
	spare, format := alive-votes/2-1, "the cluster can lose at most %d more"
	if stream.CurrentReplicas > 0 {
		spare, format = min(spare, stream.CurrentReplicas-stream.Replicas/2-1), "the cluster can lose %d more"
	}
	if spare <= 0 {
		return "if one more ends, the cluster may store and run nothing"
	}
	return fmt.Sprintf(format, spare)
}

// wrongClocks names the members whose clocks are wrong, as the node self has measured them.
func wrongClocks(self string, s leader.Status) (all []string) {
	for _, node := range s.Nodes {
		by := node.ClockOff.Abs().Round(10 * time.Millisecond)
		switch {
		case by == 0:
		case s.TwoClocks:
			all = append(all, fmt.Sprintf("the clocks of nodes %s and %s differ by %s, so runs may start at the wrong time: set both", self, node.Name, by))
		case node.ClockOff > 0:
			all = append(all, fmt.Sprintf("the clock of node %s is %s ahead of the others, so it should not lead the cluster: set it", node.Name, by))
		default:
			all = append(all, fmt.Sprintf("the clock of node %s is %s behind the others, so it should not lead the cluster: set it", node.Name, by))
		}
	}
	return all
}

// checkMajority is an error if too few members are alive to store anything.
func (m *Monitor) checkMajority() error {
	votes := 0
	var gone []string
	for _, name := range slices.Sorted(maps.Keys(m.cfg.Members.State().Members)) {
		if !m.votes(name) {
			continue
		}
		if votes++; !m.Alive(name) {
			gone = append(gone, name)
		}
	}
	if votes-len(gone) > votes/2 {
		return nil
	}
	return errors.New(missingVotes(votes, gone, false, false, api.StreamStatus{}, m.ifTheyRun()))
}

// adviceIsolated follows the advice to start the missing nodes. A node cannot tell dead members from a partition, and a
// restore during a partition loses what the others have stored since. So it names no command for that.
const adviceIsolated = "if they run, this node may be the isolated one: ask them for their status, and fix the network; " +
	"only if their data directories are lost, see belfry docs high-availability"

// ifTheyRun says what to do if the members that seem dead are running.
func (m *Monitor) ifTheyRun() string {
	if m.cfg.Isolation.Isolated() && m.cfg.Servers != nil && m.cfg.Members.Leader() != "" {
		return "Raft has a leader, so most of them run, and this node may be the isolated one: fix the network between their --cluster-addr"
	}
	return adviceIsolated
}

// missingVotes says what the loss of nodes with a vote means. Without a majority of them the cluster has no
// leader, but the event stream still stores if most of its own copies are alive. Leaving says that all
// of them are being removed.
func missingVotes(votes int, gone []string, leaving, stores bool, stream api.StreamStatus, ifTheyRun string) string {
	alive, majority, names := votes-len(gone), votes/2+1, strings.Join(gone, ", ")
	left := mayLose(alive, votes, stream)
	switch {
	case alive < majority && stores:
		return fmt.Sprintf("%d of %d nodes are alive and %d are needed to elect a leader; events are still stored, but if one more ends, no other node takes over its work: start %s; %s", alive, votes, majority, names, ifTheyRun)
	case alive < majority:
		return fmt.Sprintf("%d of %d nodes are alive and %d are needed, so nothing is stored and nothing is run here: start %s; %s", alive, votes, majority, names, ifTheyRun)
	case leaving:
		return fmt.Sprintf("not alive, and being removed: %s; until then, %s: \"belfry cluster remove %s\" shows how far it is", names, left, gone[0])
	}
	return fmt.Sprintf("not alive: %s; %s: start it again, check the network if it runs, or replace it for good with \"belfry cluster join\" and \"belfry cluster remove\"", names, left)
}

// Degraded says, for /readyz, what is wrong even though the node is ready; "" if nothing is.
func (m *Monitor) Degraded() string {
	var st api.ClusterStatus
	m.Status(context.Background(), &st)
	return strings.Join(st.Problems, "; ")
}
