package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// usedNode starts a node with a history: items that have ended, items that wait, a paused trigger that has fired, and
// a restart after kill -9.
func usedNode(t *testing.T) *cluster.Process {
	t.Helper()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "journal", runJournalCode)
	journal := filepath.Join(t.TempDir(), "journal")
	x, err := c.Triggers().Create(t.Context(), everySecond("each second", journal, 0))
	if err != nil {
		t.Fatal(err)
	}
	for n := range 60 {
		at := "2020-01-01T00:00:00Z"
		if n%3 == 0 {
			at = "2100-01-01T00:00:00Z"
		}
		if _, err := c.Items().Create(t.Context(), api.ItemInput{
			Name: new("i"), RunDateTime: &at, Function: &api.RefInput{IDOrName: "journal"}, Data: fmt.Appendf(nil, `{"journal":%q}`, journal),
		}); err != nil {
			t.Fatal(err)
		}
	}
	p.Kill()
	p.Start()
	wait.Until(t, "the trigger has completed a run", func() bool {
		runs, err := c.CountRuns(t.Context(), api.RunList{Trigger: x.ID, Status: api.Completed})
		return err == nil && runs.Count > 0
	})
	if _, err := c.PauseTrigger(t.Context(), api.Pause{ID: x.ID}); err != nil {
		t.Fatal(err)
	}
	cluster.WaitRuns(t, p, 0)
	return p
}

// endedFaults returns how often the children of a process that have ended needed a page of memory.
func endedFaults(t *testing.T, pid int) int {
	t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		t.Fatal(err)
	}
	_, numbers, _ := strings.Cut(string(stat), ") ")
	n, err := strconv.Atoi(strings.Fields(numbers)[8])
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// audit verify finds no violation in a sound log, even while clients write to it. It ends with status 0, and counts
// as many events as the judge in this test. A process of its own takes the memory.
func TestVerifyOfASoundLog(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := usedNode(t)
	creating, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		c := p.Client(api.Admin)
		for creating.Err() == nil {
			if _, err := c.Items().Create(t.Context(), api.ItemInput{
				Name: new("later"), RunDateTime: new("2100-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "journal"},
			}); err != nil {
				t.Error(err)
				return
			}
		}
	}()
	faults := endedFaults(t, p.Pid())
	out, errs, status := p.Belfry("audit", "verify", "-o", "json")
	if more := endedFaults(t, p.Pid()) - faults; more < 500 {
		t.Errorf("the processes that the node has started used %d pages, want a process that judges the log", more)
	}
	stop()
	<-ended
	var v api.AuditVerdict
	if err := json.Unmarshal([]byte(out), &v); err != nil || status != 0 || errs != "" {
		t.Fatalf("audit verify ends with %d and prints %s%s, want 0 and a verdict: %v", status, out, errs, err)
	}
	if v.Status != api.VerifyClean || v.ViolationCount != 0 || v.Checked != v.LastSeq || v.Compared != v.Sections {
		t.Errorf("the verdict is %+v, want clean, with everything checked and compared", v)
	}
	if v.Items["Completed"] != 40 || v.Items["Queued"] < 20 || v.Triggers["paused"] != 1 || v.Runs["Completed"] == 0 {
		t.Errorf("the verdict counts the items %v, runs %v and triggers %v; want 40 Completed and at least 20 Queued items, Completed runs and a paused trigger",
			v.Items, v.Runs, v.Triggers)
	}
	out, _, status = p.Belfry("audit", "verify")
	if status != 0 || !strings.Contains(out, "violations     0\n") {
		t.Errorf("audit verify ends with %d and prints %s, want 0 and no violations", status, out)
	}
	j := cluster.Judge(t, p.Conn())
	if !strings.Contains(out, fmt.Sprintf("events         %d\n", j.Events)) {
		t.Errorf("audit verify prints\n%s\nwant %d events, as the judge counts", out, j.Events)
	}
	t.Logf("\n%s", out)
}

// audit verify finds a commit that was forged in the files of a stopped node. It reports the sequence and the events
// around it, and ends with status 1.
func TestVerifyOfABrokenLog(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := usedNode(t)
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	seq := forge(t, p)
	p.Start()
	out, errs, status := p.Belfry("audit", "verify")
	if status != 1 || !strings.Contains(out, fmt.Sprintf("%8d  L6  ", seq)) || !strings.Contains(out, "state          1 of 1") {
		t.Errorf("audit verify ends with %d, want 1 and a violation of L6 at %d:\n%s", status, seq, out)
	}
	lines := strings.Split(strings.TrimSpace(errs), "\n")
	if last, want := lines[len(lines)-1], fmt.Sprint("first at sequence ", seq); !strings.Contains(last, want) {
		t.Errorf("the last line on standard error is %q, want %q in it", last, want)
	}
	if !strings.Contains(out, "events around the first violation:\n") || !strings.Contains(out, fmt.Sprintf("> %6d  ", seq)) {
		t.Errorf("audit verify does not print the events around %d:\n%s", seq, out)
	}
	t.Logf("\n%s%s", out, errs)
	var v api.AuditVerdict
	out, _, status = p.Belfry("audit", "verify", "-o", "json")
	if err := json.Unmarshal([]byte(out), &v); err != nil || status != 1 || v.Status != api.VerifyBroken || v.Violations[0].Seq != seq || v.Around == nil {
		t.Errorf("audit verify -o json ends with %d and prints %s, want 1 and the violation at %d: %v", status, out, seq, err)
	}
}

// If a node is killed during a verification, clients learn that they have to start a new one, which then finds no
// violation.
func TestVerifyThroughAKill(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := usedNode(t)
	raw, err := p.Client(api.Admin).Ask(t.Context(), "audit", "verify", api.AuditVerify{})
	if err != nil {
		t.Fatal(err)
	}
	var begun api.AuditVerdict
	if err := json.Unmarshal(raw, &begun); err != nil || begun.Status != api.VerifyRunning {
		t.Fatalf("audit.verify returns %s, want a running verification: %v", raw, err)
	}
	p.Kill()
	if _, errs, status := p.Belfry("audit", "verify"); status != 1 || !strings.HasPrefix(errs, "belfry: unavailable: ") {
		t.Errorf("while the node is down, audit verify ends with %d and prints %s, want 1 and unavailable", status, errs)
	}
	p.Start()
	if _, errs, status := p.Belfry("audit", "verify", "--id", begun.ID); status != 1 || !strings.Contains(errs, "leave the id out") {
		t.Errorf("audit verify with the id of the lost verification ends with %d and prints %s, want 1 and the advice to leave the id out", status, errs)
	}
	if out, errs, status := p.Belfry("audit", "verify"); status != 0 {
		t.Errorf("a new audit verify ends with %d and prints %s%s, want 0", status, out, errs)
	}
}

// forge appends an update of the user admin with a wrong revision to the event stream of a stopped node. It returns
// the sequence.
func forge(t *testing.T, p *cluster.Process) uint64 {
	t.Helper()
	b, err := broker.Start(t.Context(), broker.Config{Addr: "127.0.0.1:0", StoreDir: filepath.Join(p.Dir, "nats")})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Stop()
	nc, err := b.NodeConn("forger")
	if err != nil {
		t.Fatal(err)
	}
	log, err := jetstream.Open(t.Context(), nc, jetstream.Config{})
	if err != nil {
		t.Fatal(err)
	}
	info, err := log.Info(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	last, err := log.Get(t.Context(), info.LastSeq)
	if err != nil {
		t.Fatal(err)
	}
	name := "forged"
	encoded, err := eventlog.Encode(&eventlog.Event{
		ID: "forged.0", Source: "/belfry/" + last.Node, Subject: api.Admin, Time: eventlog.TimeOf(time.Now()), Entity: eventlog.EntityUser,
		Revision: 7, Actor: api.Admin, Cause: "~forged", CauseIndex: -1, Data: &eventlog.UserUpdated{Name: &name},
	})
	if err != nil {
		t.Fatal(err)
	}
	body := eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{1})
	if err := log.Append(t.Context(), last.Node, info.LastSeq, "forged", body); err != nil {
		t.Fatal(err)
	}
	return info.LastSeq + 1
}
