package membership

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

// withStream is the config of a node that brings an event stream into the cluster.
func (s *setup) withStream(name, stream string) Config {
	cfg := s.config(name)
	cfg.Self.Stream = stream
	return cfg
}

// If a founder brings an event stream, it becomes the stream of the cluster. A node that joins later cannot bring
// another one.
func TestAFounderBringsTheStream(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	started := make(chan error, 1)
	go func() {
		_, err := s.tryStart(s.withStream("n2", "old"))
		started <- err
	}()
	s.start("n1", "n3")
	noError(t, <-started)
	s.waitMembers("n1", "n2", "n3")
	want := Stream{ID: "old", Phase: PhaseCreating, From: "n2"}
	for _, c := range s.running() {
		if got, err := c.IntendStream(wait.Context(t), "of-"+c.cfg.Name); err != nil || got != want {
			t.Errorf("%s: got stream %+v and error %v, want %+v", c.cfg.Name, got, err, want)
		}
	}
	s.addNode("n4")
	s.wantRefused(s.withStream("n4", "another"), "brings an event stream, and the nodes of --join form a cluster already")
	if _, member := s.leader().State().Members["n4"]; member {
		t.Error("n4 is a member although it was refused")
	}
	s.kill("n2")
	_, err := s.tryStart(s.withStream("n2", "old"))
	noError(t, err)
	s.waitMembers("n1", "n2", "n3")
}

// Two nodes that each bring an event stream form no cluster.
func TestTwoStreamsFormNoCluster(t *testing.T) {
	t.Parallel()
	s := newSetup(t, 3)
	failed := make(chan error, 3)
	for name, stream := range map[string]string{"n1": "a", "n2": "b", "n3": ""} {
		go func() {
			_, err := s.tryStart(s.withStream(name, stream))
			failed <- err
		}()
	}
	if err := <-failed; err == nil || !strings.Contains(err.Error(), "nodes n1, n2 all bring an event stream") {
		t.Errorf("got error %v, want one that names the two nodes with a stream", err)
	}
	for _, c := range s.running() {
		if c.roster.id() != "" {
			t.Errorf("%s belongs to a cluster, want none", c.cfg.Name)
		}
	}
}
