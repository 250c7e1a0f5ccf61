package blocks

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// serversIn names the variable with the folder in which the traced program runs its servers.
const serversIn = "BELFRY_SERVERS_IN"

// judge is the file that tells the test to read the servers' files from here on: all of them have messages.
const judge = "judge"

// replicated is how many messages all servers have before their files are read.
const replicated = 5

// A server may be killed at any moment: while it takes a snapshot, purges the log of its Raft group, or cuts off entries
// that the others never got. Its replica then counts as good, with everything that was agreed.
func TestAReplicaIsGoodAtEachMoment(t *testing.T) {
	setting.Long(t)
	if dir := os.Getenv(serversIn); dir != "" {
		runServers(t, dir)
		return
	}
	t.Parallel()
	dir := t.TempDir()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), serversIn+"="+dir)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	seen, agreed, judged := map[string]int{}, map[string]Replica{}, false
	beforeEachChange(t, cmd, dir, func(file string) {
		name, changed, _ := strings.Cut(strings.TrimPrefix(file, dir+"/"), "/")
		if name == judge {
			judged = true
		}
		if !judged || changed == "" {
			return
		}
		stream := eventsOf(dir, name)
		found, err := ReadReplica(t.Context(), stream, groupOf(t, stream))
		last := agreed[name]
		if err != nil || found.Entry < replicated || found.Agreed < last.Agreed || found.Entry < found.Agreed || found.LastSeq < last.LastSeq {
			t.Errorf("before a change of %s: got %+v after %+v, want no less, and at least %d entries: %v", file, found, last, replicated, err)
		}
		agreed[name] = found
		seen["any"]++
		for moment, happens := range map[string]bool{
			"snapshot": strings.Contains(changed, "/snapshots/"), "purge": strings.Contains(changed, "__new_msgs__"), "truncation": found.Entry < last.Entry,
		} {
			if happens {
				seen[moment]++
			}
		}
	})
	t.Logf("the files were read before these changes: %v", seen)
	if len(seen) < 4 {
		t.Errorf("inconclusive: the files were read before these changes only: %v", seen)
	}
}

// A server may be killed at any moment of a change of settings. They then count as whole, and the next server has the stream.
func TestSettingsAreWholeAtEachMoment(t *testing.T) {
	setting.Long(t)
	if store := os.Getenv(serversIn); store != "" {
		changeSettings(t, store)
		return
	}

	store := t.TempDir()
	s := natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: store})
	publish(t, s, jetstream.NoCompression, 1)
	natstest.Stop(s)

	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), serversIn+"="+store)

	var killed []string
	beforeEachChange(t, cmd, store, func(file string) {
		if strings.HasPrefix(filepath.Base(file), "meta.") {
			left := t.TempDir()
			if err := os.CopyFS(left, os.DirFS(store)); err != nil {
				t.Fatal(err)
			}
			killed = append(killed, left)
		}
	})
	if len(killed) == 0 {
		t.Fatal("inconclusive: the server has not written the settings")
	}

	for moment, left := range killed {
		if fault := CheckSettings(streamDir(left)); fault != nil {
			t.Errorf("at moment %d, the settings count as damaged: %v", moment, fault)
		}

		s := natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: left})
		stream, err := natstest.JetStream(t, natstest.Connect(t, s)).Stream(t.Context(), "EVENTS")
		if err != nil || stream.CachedInfo().State.Msgs != 1 {
			t.Errorf("after moment %d, the next server does not have the stream with its message: %v", moment, err)
		}
		natstest.Stop(s)
	}
}

// changeSettings gives the stream in a store another description.
func changeSettings(t *testing.T, store string) {
	t.Helper()
	s := natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: store, SyncAlways: true})
	defer natstest.Stop(s)

	js := natstest.JetStream(t, natstest.Connect(t, s))
	stream, err := js.Stream(t.Context(), "EVENTS")
	if err != nil {
		t.Fatal(err)
	}

	cfg := stream.CachedInfo().Config
	cfg.Description = "changed"
	if _, err := js.UpdateStream(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
}

// groupOf returns the Raft group of the stream: the one that is not JetStream's own.
func groupOf(t *testing.T, stream string) string {
	t.Helper()
	groups, err := os.ReadDir(groupsOf(stream))
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range groups {
		if g.Name() != "_meta_" {
			return g.Name()
		}
	}
	t.Fatal("the stream has no Raft group")
	return ""
}

// servers are three servers in one process.
type servers struct {
	t     *testing.T
	dir   string
	all   map[string]*server.Server
	ports map[string]int
}

// runServers takes a stream with three replicas through a snapshot, a purge and a truncation.
func runServers(t *testing.T, dir string) {
	t.Helper()
	s := &servers{t, dir, map[string]*server.Server{}, map[string]int{}}
	s.start("n1", "n2", "n3")
	js := natstest.JetStream(t, natstest.Connect(t, s.all["n1"]))
	wait.Until(t, "the stream is created", func() bool {
		_, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "EVENTS", Subjects: []string{"events.*"}, Replicas: 3})
		return err == nil
	})
	s.publish("n1")
	if err := os.WriteFile(filepath.Join(dir, judge), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, server := range s.all { // a snapshot purges the log of the group
		if err := server.JetStreamSnapshotStream("$G", "EVENTS"); err != nil {
			t.Fatal(err)
		}
	}

	// While the leader is down, the others store other messages in place of its last one. It cuts that off to get theirs.
	leader, others := s.storeAlone()
	natstest.Stop(s.all[leader])
	s.start(others...)
	s.publish(others[0])
	s.start(leader)
	s.publish(leader)
}

// storeAlone stops the followers, and lets the leader store an entry that they never get. It begins again if the leader
// steps down first, which it does after some seconds without a majority.
func (s *servers) storeAlone() (leader string, others []string) {
	s.t.Helper()
	wait.Until(s.t, "a leader has stored an entry alone", func() bool {
		s.start(others...)
		leader = s.leader()
		others = slices.DeleteFunc(slices.Collect(maps.Keys(s.all)), func(name string) bool { return name == leader })
		nc := natstest.Connect(s.t, s.all[leader])
		for _, name := range others {
			natstest.Stop(s.all[name])
		}
		before := s.entry(leader)
		if err := nc.Publish("events.n1", []byte("never agreed")); err != nil {
			s.t.Fatal(err)
		}
		wait.Until(s.t, "the leader has stored the message or stepped down", func() bool {
			return s.entry(leader) > before || !s.all[leader].JetStreamIsStreamLeader("$G", "EVENTS")
		})
		return s.entry(leader) > before
	})
	return leader, others
}

func (s *servers) start(names ...string) {
	s.t.Helper()
	for _, name := range names {
		o := server.Options{
			ServerName: name, JetStream: true, StoreDir: filepath.Join(s.dir, name), SyncAlways: true, JetStreamMaxMemory: -1, JetStreamMaxStore: -1,
			Accounts: []*server.Account{server.NewAccount("SYS")}, SystemAccount: "SYS",
			Cluster: server.ClusterOpts{Name: "c", Host: "127.0.0.1", Port: cmp.Or(s.ports[name], server.RANDOM_PORT)},
		}
		for _, port := range append(slices.Collect(maps.Values(s.ports)), 1) { // without a route the first server would not start
			o.Routes = append(o.Routes, server.RoutesFromStr(fmt.Sprintf("nats://127.0.0.1:%d", port))...)
		}
		s.all[name] = natstest.Start(s.t, o)
		wait.Until(s.t, name+" listens for the others", func() bool { return s.all[name].ClusterAddr() != nil })
		s.ports[name] = s.all[name].ClusterAddr().Port
	}
}

// publish stores messages, and waits until all running servers have them.
func (s *servers) publish(on string) {
	s.t.Helper()
	js := natstest.JetStream(s.t, natstest.Connect(s.t, s.all[on]))
	var last uint64
	for range replicated {
		wait.Until(s.t, "a message is stored", func() bool {
			ack, err := js.Publish(s.t.Context(), "events.n1", []byte(rand.Text())) // no two commits are the same either
			if err == nil {
				last = ack.Sequence
			}
			return err == nil
		})
	}
	// JetStreamIsStreamCurrent would be too early: a restarted server calls itself current until it hears a leader.
	for name, server := range s.all {
		wait.Until(s.t, name+" has all messages", func() bool { return !server.Running() || lastSeq(server) >= last })
	}
}

// lastSeq returns the last sequence in a server's own replica; 0 if it has none yet.
func lastSeq(s *server.Server) uint64 {
	info, err := s.JszAccount(&server.JSzOptions{Account: "$G", Streams: true})
	if err != nil || len(info.Streams) == 0 {
		return 0
	}
	return info.Streams[0].State.LastSeq
}

// leader returns the server that leads the stream.
func (s *servers) leader() (name string) {
	s.t.Helper()
	wait.Until(s.t, "a server leads the stream", func() bool {
		for n, server := range s.all {
			if server.JetStreamIsStreamLeader("$G", "EVENTS") {
				name = n
			}
		}
		return name != ""
	})
	return name
}

// entry returns the last entry of the stream's group on a server. The server runs, so a read may meet a change of its
// files and is then repeated.
func (s *servers) entry(name string) (entry uint64) {
	s.t.Helper()
	stream := eventsOf(s.dir, name)
	wait.Until(s.t, "the replica of "+name+" can be read", func() bool {
		found, err := ReadReplica(s.t.Context(), stream, groupOf(s.t, stream))
		entry = found.Entry
		return err == nil
	})
	return entry
}

// eventsOf returns the folder of a server's replica.
func eventsOf(dir, name string) string { return streamDir(filepath.Join(dir, name)) }
