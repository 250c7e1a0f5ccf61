package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/node/storage/replica"
)

// optionalTimeout bounds the lookup of a stream that may not exist.
const optionalTimeout = 500 * time.Millisecond

// MoveStreams has the NATS server of the cluster's leader lead the streams, too, if its copies are complete. The loss of a
// stream's leader stops all changes for seconds, or loses output of functions, and the loss of the cluster's stops
// changes, too. If one node is all that, two of three nodes may be lost at no cost.
func (a *Admin) MoveStreams(ctx context.Context, leader string) error {
	return a.eachStream(ctx, func(ctx context.Context, js jetstream.JetStream, stream *jetstream.StreamInfo) error {
		return moveStream(ctx, js, stream, leader)
	})
}

// eachStream calls do for each stream that is on the nodes.
func (a *Admin) eachStream(ctx context.Context, do func(context.Context, jetstream.JetStream, *jetstream.StreamInfo) error) error {
	if a.cfg.Broker == nil {
		return nil
	}
	js, err := jetstream.New(a.cfg.Conn)
	if err != nil {
		return err
	}
	var failed error
	for _, name := range a.cfg.Streams {
		stream, err := findStream(ctx, js, name)
		if filestream.IsAbsent(name, err) {
			continue
		}
		if err == nil {
			err = do(ctx, js, stream.CachedInfo())
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

// findStream gives up early on a stream that may not exist. Only JetStream's leader can say so, and the other streams must
// not wait for its election.
func findStream(ctx context.Context, js jetstream.JetStream, name string) (jetstream.Stream, error) {
	if !filestream.IsName(name) {
		return js.Stream(ctx, name)
	}

	ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
	defer cancel()
	return js.Stream(ctx, name)
}

// place has this node lead a stream, and gives the stream as many copies as the votes of the cluster call for. It keeps
// the number while a node is leaving, because the servers might drop the copy of a node that stays.
func (a *Admin) place(ctx context.Context, js jetstream.JetStream, stream *jetstream.StreamInfo) (err error) {
	cfg := stream.Config
	stays := len(a.cfg.Members.State().Leaving) == 0 && !a.awaitsReplacement()
	cfg.Replicas = replica.Copies(a.cfg.Members.Votes()) // second, so that it counts the vote of a replacement that has just ended
	moves := cfg.Replicas != stream.Config.Replicas || stream.Cluster != nil && stream.Cluster.Desired != nil
	a.spreading.Store(cfg.Name, stays && moves && cfg.Replicas > replica.CopiesMin)
	if cfg.Replicas != stream.Config.Replicas && stays {
		if _, err = js.UpdateStream(ctx, cfg); err == nil {
			a.cfg.Logger.Info("a stream gets another number of copies", "stream", cfg.Name, "copies", cfg.Replicas)
		}
	}
	return errors.Join(err, moveStream(ctx, js, stream, a.cfg.Name))
}

func moveStream(ctx context.Context, js jetstream.JetStream, stream *jetstream.StreamInfo, leader string) error {
	on := stream.Cluster
	if on == nil || !slices.ContainsFunc(on.Replicas, func(p *jetstream.PeerInfo) bool { return p.Name == leader && p.Current }) {
		return nil // it leads already, or cannot
	}
	return eventstream.HandOn(ctx, js.Conn(), stream.Config.Name, leader)
}

// unmoved says what the streams lack before a node can go; "" if the other nodes have enough replicas.
func unmoved(ctx context.Context, conn *nats.Conn, streams []string, leaving string) (string, error) {
	js, err := jetstream.New(conn)
	if err != nil {
		return "", err
	}
	for _, name := range streams {
		stream, err := js.Stream(ctx, name)
		if filestream.IsAbsent(name, err) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("look where stream %s is: %w", name, err)
		}
		if on := stream.CachedInfo().Cluster; on == nil || on.Leader == "" {
			return "a leader of stream " + name, nil
		} else if missing := missingReplica(on, leaving); missing != "" {
			return missing + " of stream " + name, nil
		}
	}
	return "", nil
}

// missingReplica says what a stream lacks before a node can go; "" if it lacks nothing.
func missingReplica(on *jetstream.ClusterInfo, leaving string) string {
	if on.Leader == leaving {
		return "another node to lead and copy the data"
	}
	complete, missing := 1, fmt.Sprintf("%d complete copies", replica.CopiesMin)
	for _, follower := range on.Replicas {
		switch {
		case follower.Name == leaving:
			return "another node to copy the data"
		case follower.Offline:
			missing = fmt.Sprintf("%s, which does not answer and has a copy", follower.Name)
		case !follower.Current:
			missing = fmt.Sprintf("%s, which has %d entries to copy", follower.Name, follower.Lag)
		default:
			complete++
		}
	}
	if complete < replica.CopiesMin { // not all of five: two of them may be dead, and are removed one after the other
		return missing
	}
	return ""
}
