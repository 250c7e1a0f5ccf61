package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// trickle is a light load: it creates an item that is due at once every trickleEvery, until it is stopped.
type trickle struct {
	journal string
	stop    context.CancelFunc
	ended   sync.WaitGroup
	made    int // the number of items
}

const trickleEvery = 50 * time.Millisecond

// startTrickle creates the function of the items and starts the load.
func startTrickle(t *testing.T, c *client.Client) *trickle {
	t.Helper()
	create(t, c, "journal", journalCode)
	ctx, stop := context.WithCancel(t.Context())
	l := &trickle{journal: filepath.Join(t.TempDir(), "journal"), stop: stop}
	l.ended.Go(func() {
		for ; ctx.Err() == nil; l.made++ {
			createWithRetry(t, c, l.made, time.Now(), l.journal)
			select {
			case <-ctx.Done():
			case <-time.After(trickleEvery):
			}
		}
	})
	return l
}

// judge stops the load, waits until all items have ended, and judges the log and the journal.
func (l *trickle) judge(t *testing.T, m *cluster.Members) *check.Verdict {
	t.Helper()
	l.stop()
	l.ended.Wait()
	waitEnded(t, m.Client(api.Admin))
	v := cluster.Judge(t, m.Conn())
	v.AllEnded()
	v.Journal(cluster.Journal(t, l.journal))
	cluster.Report(t, v)
	if v.Counts()["Completed"] != l.made {
		t.Errorf("the items ended as %v, want %d Completed", v.Counts(), l.made)
	}
	return v
}

// waitRemoved waits until a node is no longer a member.
func waitRemoved(t *testing.T, c *client.Client, p *cluster.Process) {
	t.Helper()
	wait.Until(t, p.Name+" is no longer a member", func() bool {
		st, err := c.ClusterStatus(t.Context())
		if err != nil {
			return false
		}
		for _, n := range st.Nodes {
			if n.Name == p.Name {
				return false
			}
		}
		return true
	})
}

// raftLeader returns the node that leads Raft.
func raftLeader(t *testing.T, m *cluster.Members) (p *cluster.Process) {
	t.Helper()
	c := m.Client(api.Admin)
	wait.Until(t, "a node leads Raft", func() bool {
		st, err := c.ClusterStatus(t.Context())
		for _, node := range m.Nodes {
			if err == nil && st.Leader == node.Name {
				p = node
			}
		}
		return p != nil
	})
	return p
}

// A cluster under load loses nothing when a fourth node joins and the leader is removed. The removed node ends, and
// does not start again.
func TestGrowAndShrink(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3)
	begun := time.Now()
	m.Start()
	waitSettled(t, m, 3)
	t.Logf("3 nodes are ready after %v", time.Since(begun))
	c := m.Client(api.Admin)
	l := startTrickle(t, c)

	var refused *api.Error
	if _, err := c.RemoveNode(t.Context(), "n2"); !errors.As(err, &refused) || refused.Code != api.IllegalTransition {
		t.Errorf("the removal of one of three nodes is answered %v, want illegal_transition", err)
	}
	if _, err := c.RemoveNode(t.Context(), "n9"); !errors.As(err, &refused) || refused.Code != api.NotFound {
		t.Errorf("the removal of an unknown node is answered %v, want not_found", err)
	}

	begun = time.Now()
	fourth := m.AddTo()
	fourth.Start()
	waitSettled(t, m, 4)
	t.Logf("4 nodes are ready after %v", time.Since(begun))

	leaving := raftLeader(t, m)
	begun = time.Now()
	out, errs, status := fourth.Belfry("cluster", "remove", leaving.Name)
	t.Logf("after %v: %s%s", time.Since(begun), out, errs)
	if status != 0 || !strings.Contains(out, "leaving") {
		t.Errorf("cluster remove ends with %d: %s%s; want 0 and that the node is leaving", status, out, errs)
	}
	err := leaving.Wait(wait.Timeout)
	t.Logf("%s ended after %v with %v", leaving.Name, time.Since(begun), err)
	if err == nil || err.Error() != "exit status 1" || !reportsRemoval(leaving.Stderr()) {
		t.Errorf("%s ends with %v, want exit status 1 and a last line about its removal: %s", leaving.Name, err, leaving.Stderr())
	}
	waitRemoved(t, c, leaving)
	waitSettled(t, m, 3)
	t.Logf("3 nodes are left after %v", time.Since(begun))
	if message, want := leaving.StartError(2), "removed"; !strings.Contains(message, want) {
		t.Errorf("a second start of the removed node fails with %s, want %q", message, want)
	}
	if st := wholeStatus(t, c); st.Stream.Replicas != 3 || fmt.Sprint(st.Removed) != "["+leaving.Name+"]" {
		t.Errorf("the status is %+v, want 3 replicas and %s as removed", st, leaving.Name)
	}
	t.Logf("the removed node refused to start after %v", time.Since(begun))
	v := l.judge(t, m)
	t.Logf("%d items, by final status %v", l.made, v.Counts())
}

// If the leader is killed just after it has begun to remove a node, the next leader completes the removal.
func TestNextLeaderCompletesARemoval(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for range 3 {
		if killDuringRemoval(t) {
			return
		}
	}
	t.Error("inconclusive: in three clusters, the removal had passed the streams when the leader was killed")
}

// killDuringRemoval returns false if the kill came too late. A leader takes the steps of a removal once a second, and
// that may be just before the kill.
func killDuringRemoval(t *testing.T) (inTime bool) {
	t.Helper()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	m.AddTo("--no-exec").Start()
	waitSettled(t, m, 4)
	c := m.Client(api.Admin)
	oldLeader := raftLeader(t, m)
	leaving := m.Nodes[3]
	if leaving == oldLeader {
		leaving = m.Nodes[0]
	}
	if _, err := c.RemoveNode(wait.Context(t), leaving.Name); err != nil {
		t.Fatal(err)
	}
	oldLeader.Kill()
	begun := time.Now()
	wait.Until(t, "another node leads Raft", func() bool {
		st, err := c.ClusterStatus(t.Context())
		return err == nil && st.Leader != "" && st.Leader != oldLeader.Name
	})
	removed := false
	wait.Until(t, "the status says what the removal waits for", func() bool {
		st, err := c.ClusterStatus(t.Context())
		removed = slices.Contains(st.Removed, leaving.Name)
		return removed || err == nil && slices.ContainsFunc(st.Problems, func(problem string) bool {
			return strings.Contains(problem, "the removal of "+leaving.Name+" waits for ")
		})
	})
	answer, err := c.RemoveNode(t.Context(), leaving.Name)
	if removed || answer.Step == api.StepMembers {
		return false
	}
	if err != nil || answer.Step != api.StepStreams || answer.WaitsFor == "" {
		t.Errorf("the repeated removal is answered %+v, want the step %s and what it waits for: %v", answer, api.StepStreams, err)
	}
	oldLeader.Start() // the streams need three nodes
	waitRemoved(t, c, leaving)
	t.Logf("removed %v after the leader was killed", time.Since(begun))
	if err := leaving.Wait(wait.Timeout); err == nil || err.Error() != "exit status 1" || !reportsRemoval(leaving.Stderr()) {
		t.Errorf("%s ends with %v, want exit status 1 and a last line about its removal: %s", leaving.Name, err, leaving.Stderr())
	}
	waitSettled(t, m, 3)
	cluster.Report(t, cluster.Judge(t, m.Conn()))
	return true
}

// Nodes that joined replace nodes that founded the cluster, two at a time. Then such a node leads the event stream, and
// the cluster serves.
func TestJoinedNodesReplaceFounders(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	fourth := m.AddTo("--no-exec")
	fourth.Start()
	fifth := m.AddTo("--no-exec")
	fifth.Start()
	waitSettled(t, m, 5)
	third, c := m.Nodes[2], m.Nodes[2].Client(api.Admin)
	for _, p := range m.Nodes[:2] {
		wait.Until(t, p.Name+" can be removed", func() bool {
			_, err := c.RemoveNode(t.Context(), p.Name)
			return err == nil
		})
	}
	for _, p := range m.Nodes[:2] {
		waitRemoved(t, c, p)
	}

	// Only the fourth node has the last events when the fifth starts again. So it must lead the stream first.
	createUser := func(id string) {
		t.Helper()
		wait.Until(t, "two of three nodes store user "+id, func() bool {
			_, err := fourth.Client(api.Admin).Users().Create(t.Context(), api.UserInput{ID: id})
			return err == nil
		})
	}
	fifth.Kill()
	createUser("ada")
	third.Kill()
	fifth.Start()
	createUser("bob")
	if _, err := fifth.Client(api.Admin).Users().Get(wait.Context(t), "ada"); err != nil { // by now the fifth may lead again
		t.Errorf("the fifth node lacks the user that only the fourth had: %v", err)
	}
	third.Start()
	waitSettled(t, m, 3)
	cluster.Report(t, cluster.Judge(t, third.Conn()))
}

// reportsRemoval reports whether the last line that a node printed says that it was removed.
func reportsRemoval(stderr string) bool {
	lines := strings.Split(strings.TrimSpace(stderr), "\n")
	last := lines[len(lines)-1]
	return strings.HasPrefix(last, "belfry: ") && strings.Contains(last, "removed from th") // "the cluster" or "this cluster"
}
