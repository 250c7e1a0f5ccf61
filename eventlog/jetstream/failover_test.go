package jetstream

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/conformance"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// roles returns the server that leads the JetStream cluster, and the one that leads the stream; -1 without a leader.
func roles(servers []*server.Server) (meta, stream int) {
	meta, stream = -1, -1
	for i, s := range servers {
		if s.JetStreamIsLeader() {
			meta = i
		}
		if s.JetStreamIsStreamLeader("$G", eventlog.DefaultPrefix.Stream()) {
			stream = i
		}
	}
	return meta, stream
}

// arrange moves the leadership of the stream until the same server leads the stream and the JetStream cluster, or until two
// different servers do.
func arrange(t *testing.T, servers []*server.Server, l *Log, same bool) (meta, stream int) {
	t.Helper()
	wait.Until(t, "the servers have the wanted roles", func() bool {
		meta, stream = roles(servers)
		if meta < 0 || stream < 0 || same == (meta == stream) {
			return meta >= 0 && stream >= 0
		}
		_, _ = l.nc.Request("$JS.API.STREAM.LEADER.STEPDOWN."+eventlog.DefaultPrefix.Stream(), nil, time.Second)
		time.Sleep(50 * time.Millisecond) // real servers, real time: they elect a leader
		return false
	})
	return meta, stream
}

// startFollower returns a follower that has received the first message. NATS may lose a delivery. Follow notices that by
// its heartbeats, so a test without them needs another follower.
func startFollower(t *testing.T, l *Log) (f *following) {
	t.Helper()
	wait.Until(t, "a follower has the first message", func() bool {
		f = follow(t.Context(), l, 1)

		select {
		case <-f.seen:
			return true
		case err := <-f.done:
			t.Fatalf("Follow ended before the first message: %v", err)
		case <-time.After(10 * time.Second):
		}
		return false
	})
	return f
}

// When a leader dies, messages still reach the followers. They do not wait for missed heartbeats.
func TestFollowAfterTheDeathOfALeader(t *testing.T) {
	setting.Long(t)
	for name, c := range map[string]struct {
		same       bool // the same server leads the JetStream cluster and the stream
		noElection bool // messages are stored and delivered before the next election
		dies       func(meta, stream int) int
	}{
		"the leader of the JetStream cluster dies": {false, true, func(meta, _ int) int { return meta }},
		"the leader of the stream dies":            {false, false, func(_, stream int) int { return stream }},
		"the leader of both dies":                  {true, false, func(meta, _ int) int { return meta }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			servers, network := startCluster(t)
			l := createReplicated(t, connect(t, servers[0]), Config{})
			last := appendOnce(t, l, 0, "first")
			meta, stream := arrange(t, servers, l, c.same)
			dead := c.dies(meta, stream)
			var followers []*following
			var appender *Log
			for i, s := range servers {
				if i != dead {
					appender = openReplicated(t, connect(t, s), Config{AppendTimeout: 500 * time.Millisecond, Heartbeat: wait.Timeout, Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
					followers = append(followers, startFollower(t, appender))
				}
			}
			network.kill(dead)
			died := time.Now()
			for i := range 5 {
				last = appendOnce(t, appender, last, fmt.Sprint("c", i))
				stored := time.Now()
				for _, f := range followers {
					f.until(t, last)
				}
				t.Logf("append %d: stored %s after the death, delivered %s later", i, stored.Sub(died), time.Since(stored))
			}
			if next, _ := roles(slices.Delete(servers, dead, dead+1)); c.noElection && next >= 0 {
				t.Errorf("the appends took %s and waited for the next leader of the JetStream cluster", time.Since(died))
			}
		})
	}
}

// A leader that the network cuts off answers with old data for at most 3 seconds. Then Info fails.
func TestInfoOfALeaderThatIsCutOff(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	servers, network := startCluster(t)
	l := createReplicated(t, connect(t, servers[0]), Config{})
	last := appendOnce(t, l, 0, "first")
	stream := -1
	wait.Until(t, "the stream has a leader", func() bool { _, stream = roles(servers); return stream >= 0 })
	cut := openReplicated(t, connect(t, servers[stream]), Config{})
	rest := openReplicated(t, connect(t, servers[(stream+1)%3]), Config{AppendTimeout: 500 * time.Millisecond})
	f := follow(t.Context(), cut, 1)
	f.until(t, last)
	wait.Until(t, "the leader hears all replicas", func() bool {
		info, err := cut.Info(t.Context())
		return err == nil && info.Heard == 3 && info.Replicas == 3 && info.Leader != ""
	})
	network.split(stream)
	var asked, lastAnswered time.Time
	from := time.Now()
	wait.Until(t, "Info fails", func() bool {
		lastAnswered, asked = asked, time.Now()
		_, err := cut.Info(t.Context())
		return err != nil
	})
	if took := lastAnswered.Sub(from); took > 3*time.Second {
		t.Errorf("Info answered a question that was asked %s after the cut, want at most 3s", took)
	}
	last = appendOnce(t, rest, last, "second") // through another leader
	for range 3 {
		if info, err := cut.Info(t.Context()); err == nil {
			t.Errorf("Info of the cut-off leader: got %+v, want an error", info)
		}
	}
	network.heal()
	f.until(t, last)
}

// With three replicas, Integrity and Info return ErrDamaged only after the damage has lasted for DamageConfirmedAfter.
func TestDamageOfThreeReplicasMustLast(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const confirmedAfter = 2 * time.Second
	servers, _ := startCluster(t)
	createReplicated(t, connect(t, servers[0]), Config{})
	l := openReplicated(t, connect(t, servers[0]), Config{DamageConfirmedAfter: confirmedAfter})
	last := appendOnce(t, l, 0, "first")
	ctx, cancel := context.WithTimeout(t.Context(), confirmedAfter/2)
	defer cancel()
	if err := l.Integrity(ctx, last+1); err == nil || errors.Is(err, eventlog.ErrDamaged) {
		t.Errorf("after half of the time: got %v, want another error than ErrDamaged", err)
	}
	from := time.Now()
	damaged(t, "after all of the time", integrity(t, l, last+1))
	if took := time.Since(from); took < confirmedAfter {
		t.Errorf("the damage was confirmed after %s, want at least %s", took, confirmedAfter)
	}
	// If the missing message comes meanwhile, there is no damage.
	later := openReplicated(t, l.nc, Config{DamageConfirmedAfter: wait.Timeout})
	appended := make(chan error, 1)
	go func() { appended <- conformance.AppendOnce(t.Context(), l, "n1", last, "second", []byte("[]")) }()
	if err := errors.Join(integrity(t, later, last+1), <-appended); err != nil {
		t.Error(err)
	}
	wait.Until(t, "the stream is deleted", func() bool { return remove(t.Context(), l.nc, l.stream) == nil })
	if _, err := l.Info(t.Context()); err == nil || errors.Is(err, eventlog.ErrDamaged) {
		t.Errorf("right after the deletion: got %v, want another error than ErrDamaged", err)
	}
	wait.Until(t, "Info reports the deleted stream as damage", func() bool {
		_, err := l.Info(t.Context())
		return errors.Is(err, eventlog.ErrDamaged) && errors.Is(err, ErrNoStream)
	})
}

// When the leader hands over and then stops, neither appends nor followers wait for a timeout. On a busy machine the new
// leader may listen later than listensAfter, and then a request does wait. Without the announcement, each handover would.
func TestAHandoverCausesNoTimeout(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const timeout, tries = 20 * time.Second, 3
	for range tries {
		took := handOver(t, timeout)
		if took < timeout/2 {
			return
		}
		t.Logf("the change of leader took %s", took)
	}
	t.Errorf("each of %d changes of the leader waited for a timeout", tries)
}

// handOver has the leader of a new stream hand over and stop. It returns how long appends and followers took to go on.
func handOver(t *testing.T, timeout time.Duration) time.Duration {
	t.Helper()
	servers, network := startCluster(t)
	first := createReplicated(t, connect(t, servers[0]), Config{})
	last := appendOnce(t, first, 0, "first")
	_, oldLeader := arrange(t, servers, first, false) // else the cluster would also lose its JetStream leader
	var followers []*following
	var l *Log
	for i, s := range servers {
		if i != oldLeader {
			l = openReplicated(t, connect(t, s), Config{AppendTimeout: timeout, Heartbeat: timeout / 2, TailCheck: timeout})
			followers = append(followers, follow(t.Context(), l, 1))
		}
	}
	for _, f := range followers {
		f.until(t, last)
	}
	from := time.Now()
	go func() { // again if the request was lost
		for t.Context().Err() == nil && call(t.Context(), l.nc, stepDownSubject+l.stream, nil, new(answer)) != nil {
		}
	}()
	for k := 0; ; k++ {
		last = appendOnce(t, l, last, fmt.Sprint("c", k))
		if _, leads := roles(servers); leads >= 0 && leads != oldLeader {
			break
		}
	}
	for _, f := range followers {
		f.until(t, last)
	}
	network.kill(oldLeader)
	last = appendOnce(t, l, last, "after its end")
	for _, f := range followers {
		f.until(t, last)
	}
	return time.Since(from)
}
