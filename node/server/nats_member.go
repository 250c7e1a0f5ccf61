package server

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/base64"
	"os"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// Names of the secrets that all members share.
const (
	secretRoutes    = "routes"
	secretExecutors = "executors"
)

// statePoll is how often a node checks whether its state has a change that the members agreed on.
const statePoll = 10 * time.Millisecond

// natsMember connects the NATS server of a member with those of the others.
type natsMember struct {
	cfg     Config
	key     clusterkey.Key
	tls     *tls.Config // of the routes
	dir     *datadir.Dir
	members *membership.Cluster
	replica *replica.Replica
	waits   waits
}

// prepare returns when the server may start. It sets the fields of cfg that make the server one of the cluster's. The
// members are known by then, because Raft has formed the cluster. JetStream needs all of them for its first group.
func (s natsMember) prepare(ctx context.Context, cfg *broker.Config) error {
	random := make([]byte, 32)
	_, _ = rand.Read(random) // it never fails
	password, err := s.members.PutSecret(ctx, secretRoutes, random)
	if err != nil {
		return err
	}
	stream, err := s.waitFounderSecret(ctx)
	if err != nil {
		return err
	}
	if cfg.ExecutorSecret, err = s.executorSecret(ctx, stream); err != nil {
		return err
	}
	// This node's own state gets the secret a moment later than the leader's.
	if err := waitState(ctx, s.members, s.hasExecutorSecret); err != nil {
		return err
	}
	own := s.cfg.name()
	joining := !s.members.HasVote(own) // see Node.join
	if joining {
		if err := s.waitStreamCreated(ctx); err != nil {
			return err
		}
	}
	cfg.Reserved = func(name string) bool {
		_, member := s.members.State().Members[name]
		return member && name != own
	}
	cfg.Cluster = &broker.Cluster{
		Addr: s.cfg.Cluster.Addr, Advertise: s.cfg.Advertise, Password: base64.RawURLEncoding.EncodeToString(password), // it is part of URLs
		Joining: joining, TLS: s.tls,
	}
	for _, m := range s.members.State().Members {
		if m.Cluster != "" {
			cfg.Cluster.Members = append(cfg.Cluster.Members, m.Cluster)
		}
	}
	slices.Sort(cfg.Cluster.Members)
	return s.replica.Prepare(ctx, s.members)
}

// join returns when the running server and the others have a leader. A new member need not wait, because it only uses
// the streams of the others at first.
func (s natsMember) join(ctx context.Context, server *broker.Broker) error {
	s.replica.Serve(server.Streams)
	if !s.members.HasVote(s.cfg.name()) {
		return nil
	}
	s.waits.phase.Waiting("most of the other nodes must run, and their nats servers must be reachable at --cluster-addr")
	done := s.waits.logLong("connect the NATS servers", func() (string, []any) {
		return "this node waits for the NATS servers of other nodes: check that they run, and that --cluster-addr can be reached", []any{"no_answer", s.unconnected(server.Peers.Connected())}
	})
	defer done()
	damage := lifecycle.New()
	defer damage.Stop()
	damage.Go(func(ctx context.Context) { s.replica.TellDamage(ctx, s.members) })
	return server.Streams.WaitCluster(ctx)
}

// unconnected returns name and address of the members whose NATS servers have no connection to this node's.
func (s natsMember) unconnected(connected []string) (missing []string) {
	for name, m := range s.members.State().Members {
		if name != s.cfg.name() && !slices.Contains(connected, name) {
			missing = append(missing, name+" at "+m.Cluster)
		}
	}
	slices.Sort(missing)
	return missing
}

// executorSecret agrees with the other nodes on one secret of executors, so that an executor can connect to
// each node. It stores the secret in the data directory, where executors read it.
//
// Each cluster key has a secret of its own, because holders of the former key could read the former secret from Raft.
// In an open cluster, any client of that port could. So only the nodes of a new cluster offer their files. Later they offer a new secret.
// A node with Config.ExecutorsKey always offers that, and keeps it whatever the others have agreed on.
func (s natsMember) executorSecret(ctx context.Context, stream membership.Stream) (credential.Secret, error) {
	path := s.dir.Join(credential.File)
	own, err := os.ReadFile(path)
	if err != nil {
		return credential.Secret{}, err
	}
	isGiven := s.cfg.ExecutorsKey != ""
	offer := own
	if stream.Phase == membership.PhaseCreated && !isGiven {
		offer = credential.NewText()
	}
	shared, err := s.members.PutSecret(ctx, s.executorSecretName(), offer)
	if err == nil && !isGiven && !bytes.Equal(shared, own) {
		s.cfg.Logger.Info("this node takes the cluster's secret of executors: those on other machines need a copy of it", "file", path)
		err = s.dir.Replace(credential.File, shared)
	}
	if err != nil {
		return credential.Secret{}, err
	}
	return credential.Read(path)
}

func (s natsMember) executorSecretName() string {
	if s.key.IsZero() {
		return secretExecutors
	}
	return secretExecutors + "-" + s.key.ID()
}

func (s natsMember) hasExecutorSecret(state membership.State) bool {
	return state.Secrets[s.executorSecretName()] != nil
}

// waitStreamCreated returns when the event stream exists. Until then, the servers of the founders may be electing their
// first leader. They would count the server of a new member, which cannot vote yet, and elect none.
func (s natsMember) waitStreamCreated(ctx context.Context) error {
	return s.waits.during("join the NATS servers", "the nodes that form the cluster must create the event stream first", func() error {
		return waitState(ctx, s.members, hasStream)
	})
}

// waitState returns when reached is true for the state of the cluster that this node knows.
func waitState(ctx context.Context, members *membership.Cluster, reached func(membership.State) bool) error {
	return clock.Until(ctx, statePoll, func() (bool, error) { return reached(members.State()), nil })
}

func hasStream(s membership.State) bool { return s.Stream.Phase == membership.PhaseCreated }
