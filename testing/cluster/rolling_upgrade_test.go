package cluster_test

import (
	"bytes"
	"crypto/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// upgradeLateMax is how late a run may start during a rolling upgrade.
const upgradeLateMax = 3 * time.Second

// rollingUpgrade is three nodes under load, which run the functions themselves.
type rollingUpgrade struct {
	t      *testing.T
	m      *cluster.Members
	roles  *roles
	load   *load
	faults []check.Fault
	notes  []check.Op // the requests that need the new type
}

// A cluster under load upgrades node by node to a release with a new type of event. ROLLING_RATE is the number of runs due
// each second. The test needs a second build and an idle machine, so only make upgrade runs it.
func TestARollingUpgrade(t *testing.T) {
	rate := setting.Number(t, "ROLLING_RATE", 0)
	if rate == 0 {
		t.Skip("make upgrade runs it")
	}
	const present = "" // the program of this checkout
	next := cluster.BuildNextRelease(t)
	u := &rollingUpgrade{t: t, m: cluster.NewMembers(t, 3)}
	u.m.Start()
	t.Cleanup((&faultRun{t: t, m: u.m}).logOutput)
	u.roles = newRoles(t, u.m)
	n1, n2, n3 := u.m.Nodes[0], u.m.Nodes[1], u.m.Nodes[2]
	moveLeadTo(t, u.m, n1)
	u.load = newLoad(t, u.m, rate, shortlyAhead)
	time.Sleep(3*time.Second + quiet) // real processes, real time

	u.restart(n1, next)
	u.wantPending("n2, n3") // an old node leads
	moveLeadTo(t, u.m, n1)
	u.wantPending("n2, n3")
	u.restart(n2, next)
	u.wantPending("n3")
	u.restart(n1, present)
	u.wantPending("n1, n3")
	u.restart(n1, next)
	moveLeadTo(t, u.m, n3)
	u.restart(n3, next)
	wait.Until(t, "the request that needs the new type is accepted", func() bool { return u.note(n1) == nil })

	u.restart(n2, present, next)
	late := u.m.AddTo()
	u.wantRefused(late)
	u.m.Nodes = u.m.Nodes[:3]
	u.judge()
	mustRun(t, n1, "audit", "verify")
	stopAll(t, u.m)
	n3.Program = present
	u.wantRefused(n3)
}

// restart stops a node, and starts it with the last program. The programs before it must be refused.
func (u *rollingUpgrade) restart(p *cluster.Process, programs ...string) {
	u.t.Helper()
	kind, from := "restart, "+u.roles.rolesOf(p), time.Now()
	if err := p.Stop(); err != nil {
		u.t.Fatalf("%s ends with %v, want exit status 0: %s", p.Name, err, p.Stderr())
	}
	for _, p.Program = range programs[:len(programs)-1] {
		u.wantRefused(p)
	}
	p.Program = programs[len(programs)-1]
	p.Start()
	u.faults = append(u.faults, check.Fault{Kind: kind, Node: p.Name, From: from, To: time.Now()})
	u.t.Logf("%s %s: from %s on, for %v", p.Name, kind, from.UTC().Format("15:04:05.000"), time.Since(from).Round(time.Millisecond))
}

// note sends the request that needs the new type to one node.
func (u *rollingUpgrade) note(p *cluster.Process) error {
	c := u.load.connect(p.URL, nats.IgnoreDiscoveredServers())
	defer c.Close()
	op := check.Op{Client: "operator", Node: p.Name, Verb: "cluster.note", Entity: "cluster", Request: rand.Text(), Invoked: time.Now()}
	_, err := c.Ask(client.WithRequestID(wait.Context(u.t), op.Request), "cluster", "note", map[string]any{})
	op.Returned, op.Outcome = time.Now(), history.OutcomeOf(err)
	u.notes = append(u.notes, op)
	return err
}

// wantPending wants that each node refuses the request, and soon names these old members.
func (u *rollingUpgrade) wantPending(old string) {
	u.t.Helper()
	for _, p := range u.m.Nodes {
		wait.Until(u.t, p.Name+" names the old members "+old, func() bool {
			err := u.note(p)
			if err == nil {
				u.t.Fatalf("%s accepts the request while %s are old", p.Name, old)
			}
			return api.Is(err, api.UpgradePending) && strings.Contains(err.Error(), ": "+old+": ")
		})
	}
}

// wantRefused wants that a node does not start, says what to do, and changes no file.
func (u *rollingUpgrade) wantRefused(p *cluster.Process) {
	u.t.Helper()
	var files map[string]string
	joins := !slices.Contains(u.m.Nodes[:3], p) // then StartError wants an empty directory
	if !joins {
		files = cluster.Fingerprint(u.t, p.Dir)
	}
	if message := p.StartError(1); !strings.Contains(message, "start it with the newer release") {
		u.t.Errorf("%s refuses with %q, want it to say what to do", p.Name, message)
	}
	if joins {
		return
	}
	if changed := cluster.Changed(files, cluster.Fingerprint(u.t, p.Dir)); len(changed) > 0 {
		u.t.Errorf("the refused start has changed the data directory of %s: %v", p.Name, changed)
	}
}

// judge ends the load. It wants a sound log with one event of the new type, no failed request and no late run.
func (u *rollingUpgrade) judge() {
	u.t.Helper()
	end := time.Now()
	u.load.end()
	commits, noted := cluster.Commits(u.t, u.m.Conn()), 0
	for n, c := range commits { // this judge lacks the new type, and knows one with the same fields
		noted += bytes.Count(c.Body, []byte(cluster.NextType))
		commits[n].Body = bytes.ReplaceAll(c.Body, []byte(cluster.NextType), []byte("belfry.cluster.backed_up"))
	}
	if noted != 1 {
		u.t.Errorf("the log has %d events of the new type, want that of the one accepted request", noted)
	}
	ops, lines := u.load.history.All(), cluster.JournalLines(u.t, u.load.journal)
	v := check.Log(commits)
	v.Faults(u.faults)
	v.History(slices.Concat(ops, u.notes))
	v.Lines(lines)
	v.AllEnded()
	cluster.Report(u.t, v)

	requests := 0
	for _, op := range ops {
		meetsRestart := slices.ContainsFunc(u.faults, func(f check.Fault) bool {
			return f.Node == op.Node && op.Returned.After(f.From) && op.Invoked.Before(f.To)
		})
		if meetsRestart || op.Returned.After(end) { // its caller knows that node alone, or the end of the load has canceled it
			continue
		}
		if requests++; op.Outcome != check.Acknowledged {
			u.t.Errorf("%v is %v, want acknowledged", &op, op.Outcome)
		}
	}
	runs := u.load.lateness(lines)
	if latest(runs) > upgradeLateMax {
		u.t.Errorf("a run started %v late, want at most %v", latest(runs), upgradeLateMax)
	}
	u.t.Logf("%d requests that could reach a node; %d runs, late by %v (median) and %v at most\n%s",
		requests, len(runs), median(runs), latest(runs), table(u.load.rows(u.faults, end)))
}
