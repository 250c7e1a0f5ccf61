package sim

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/memlog"
)

// World is one simulated cluster with its clients, faults and records of what happened.
type World struct {
	seed      uint64
	born      time.Time
	plan      plan
	planted   plantedFaults
	faultRate faultRate
	output    io.Writer // of all processes; nil discards it
	raft      *raftModel

	store   *memlog.Log
	net     *network
	nodes   []*node
	hosts   []*host
	clients []*client

	purging sync.Mutex
	purged  []eventlog.Message // the beginning that store has lost
	cuts    int                // that the judge has found

	ledgerRows int // that the judge has compared

	functions []string
	flow      string // the id of the automation
	history   history.History
	journal   Journal
	faults    timeline
	silences  *silences

	mu       sync.Mutex
	failures []string       // found by the simulation itself
	names    map[string]int // how often nextName has used each name
}

// plan is what a seed decides about a world.
type plan struct {
	scale          time.Duration // the unit of time: 1 s or 1 min
	length         time.Duration // how long clients and nemesis are active
	timeout        time.Duration // of functions; longer than any run takes
	nodes, hosts   int
	slots, clients int
	autoSlots      bool // replaces slots; the executors then measure the real machine
	commands       int  // of each client
	saveRows       int  // few, so that most rows leave memory soon
	storeMemory    int  // in bytes; little, so that stores write files and read them
	crons, zones   []string
	kinds          []string      // of faults that the nemesis throws
	long           bool          // every run takes some units of time
	keepers        bool          // the product's keepers watch the leader and the clocks
	cuts           bool          // a client limits and erases history
	ledgers        bool          // the judge also compares the ledgers of triggers
	cutGrace       time.Duration // 0: that of the product
}

// plantedFaults are errors of the product that negative controls plant. The zero value plants none.
type plantedFaults struct {
	// log wraps the log of a node.
	log func(node string, log eventlog.Log) eventlog.Log
	// message changes a message on its way.
	message func(*nats.Msg) *nats.Msg
	// startDelay is how long a run waits before its code begins.
	startDelay time.Duration
	// executorTimeout replaces the default of the product.
	executorTimeout time.Duration
	// oneElection prevents the election of a second leader.
	oneElection bool
}

// planOf draws the plan of a world.
func planOf(rng *random) plan {
	p := plan{
		scale: time.Second, length: 6 * time.Minute,
		nodes: pick(rng, []int{1, 2, 3, 3, 3, 5}), hosts: 1 + rng.number(3), slots: 1 + rng.number(4),
		clients: 2, commands: 20 + rng.number(40), saveRows: 1 + rng.number(60),
		storeMemory: pick(rng, []int{storeMemoryMin, 2 * storeMemoryMin, 2 << 20}),
		kinds:       faultKinds(),
		crons:       []string{"*/20 * * * * *", "*/30 * * * * *", "7 * * * * *", "* * * * *", "@every 45s", "*/30 * 1-22 * * *"},
		zones:       []string{"UTC", "Europe/Berlin", "Australia/Lord_Howe", "Antarctica/Troll", "Pacific/Chatham"},
	}
	if rng.oneIn(4) {
		p.scale, p.length = time.Minute, 54*time.Hour
		p.crons = []string{"*/30 * * * *", "15 */2 * * *", "0 8 * * 1", "0 0 1 * *", "@hourly", "30 4 * * 6,0", "@every 50m", "*/30 0-4 * * *"}
	}
	p.autoSlots = p.slots == 4 && p.scale == time.Second // their intervals do not follow the scale
	p.timeout = 50 * p.scale
	return p
}

// runTime draws how long a run takes.
func (p plan) runTime(rng *random) time.Duration {
	switch dice := rng.number(20); {
	case p.long:
		return rng.between(3*p.scale, 20*p.scale)
	case dice == 0: // shorter if there are few slots, since each run must get one within lateMax
		return rng.between(0, time.Duration(min(30, 10*p.hosts*p.slots))*p.scale)
	case dice < 5:
		return rng.between(0, 3*p.scale)
	default:
		return rng.between(0, p.scale/10)
	}
}

// fail records an error that the simulation itself found.
func (w *World) fail(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failures = append(w.failures, fmt.Sprintf(format, args...))
}

// newWorld returns a world that live can start. Call it in a synctest bubble.
func newWorld(seed uint64) *World {
	w := &World{seed: seed, born: time.Now(), store: memlog.New(memlog.Faults{}), names: map[string]int{}}
	w.plan = planOf(w.randomOf("plan"))
	w.plan.keepers = w.randomOf("keepers").oneIn(2)
	w.net = &network{planted: &w.planted, subs: map[*subscription]struct{}{}}
	w.populate()
	return w
}

// moveToChange lets the world begin shortly before the clocks of one of its zones change, in half of the worlds. Call it
// first.
func (w *World) moveToChange() {
	rng := w.randomOf("change of clocks")
	zone, err := time.LoadLocation(pick(rng, w.plan.zones))
	if err != nil || rng.oneIn(2) {
		return
	}
	_, change := w.born.AddDate(10, rng.number(12), 0).In(zone).ZoneBounds()
	if !change.IsZero() {
		time.Sleep(time.Until(change) - rng.between(0, w.plan.length))
		w.born = time.Now()
	}
}

// populate creates the nodes, hosts and clients that the plan asks for. Call it again after a change of the plan.
func (w *World) populate() {
	w.nodes, w.hosts, w.clients = nil, nil, nil
	for n := range w.plan.nodes {
		w.nodes = append(w.nodes, &node{w: w, name: fmt.Sprintf("n%d", n+1), disk: newDisk()})
	}
	for n := range w.plan.hosts {
		w.hosts = append(w.hosts, &host{w: w, name: fmt.Sprintf("x%d", n+1)})
	}
	for n := range w.plan.clients {
		w.clients = append(w.clients, newClient(w, fmt.Sprintf("c%d", n+1)))
	}
}

// start starts the nodes and executors, without faults.
func (w *World) start() {
	w.faultRate.now.Store(noFaults)
	w.silences = newSilences(w.plan.scale)
	w.net.silences = w.silences
	w.raft = newRaftModel(w)
	go w.raft.run()
	for _, n := range w.nodes {
		n.ensureRunning()
	}
	for _, h := range w.hosts {
		h.start()
	}
}

// live starts the world, and runs clients and nemesis. It returns when all faults and runs have ended.
func (w *World) live() {
	w.start()
	first := w.clients[0]
	for _, name := range []string{calledFunction, "other", lastingFunction} {
		first.createFunction(name)
	}
	w.functions, w.flow = first.functions, first.createFlow()
	for _, name := range limitedFunctions() {
		first.createFunction(name)
	}
	for limit, created := first.drawLimit(), false; !created && !w.isOverdue(); {
		created = first.askOfLimit("create", limit)
	}
	for n, c := range w.clients {
		c.createRule(n == 0)
	}
	w.faultRate.now.Store(fewFaults)

	var load sync.WaitGroup
	load.Go(func() { w.nemesis(w.plan.length) })
	for _, c := range w.clients {
		load.Go(func() { c.work(w.plan.commands, w.plan.length) })
	}
	if w.plan.cuts {
		load.Go(w.shortenHistory)
	}
	load.Wait()
	w.recover()
}

// recover ends all faults and waits until all items and runs have ended.
func (w *World) recover() {
	w.faultRate.now.Store(noFaults)
	for _, n := range w.nodes {
		n.skew.Store(0)
		if p := n.process(); p != nil {
			p.condition.setCutOff(false)
			p.condition.resume()
		}
		n.ensureRunning()
	}
	for _, h := range w.hosts {
		if c := h.running(); c != nil {
			c.setCutOff(false)
			c.resume()
		} else {
			h.start()
		}
	}
	healed := time.Now()
	w.faults.end(healed)
	time.Sleep((lateMax + 10) * w.plan.scale)
	w.judgeProgress(healed)
	w.resumeRules()
	w.widenLimit()
	w.deleteTriggers()
	for range 200 { // some runs wait for several retries
		if w.open() == 0 {
			break
		}
		time.Sleep(2 * w.plan.scale)
	}
	time.Sleep(10 * w.plan.scale)
}

// end returns when the simulation stops waiting for processes. One with a planted fault may never start.
func (w *World) end() time.Time { return w.born.Add(2 * w.plan.length) }

func (w *World) isOverdue() bool { return time.Now().After(w.end()) }

// read reads the state of the first node that runs. It waits until there is one.
func (w *World) read(view func(*projection.State)) error {
	for !w.isOverdue() {
		for _, n := range w.nodes {
			if p := n.process(); p != nil {
				return p.Read(context.Background(), view)
			}
		}
		time.Sleep(w.plan.scale)
	}
	return api.Errorf(api.Unavailable, "", "no node runs")
}

// deleteTriggers deletes all triggers, so that no new runs begin.
func (w *World) deleteTriggers() {
	for range 50 {
		var ids []string
		refused := w.read(func(s *projection.State) {
			ids = ids[:0]
			s.Triggers(func(t *projection.Trigger) bool { ids = append(ids, t.ID); return true })
		})
		if refused == nil && len(ids) == 0 {
			return
		}
		for _, id := range ids {
			w.clients[0].ask(deletion(id))
		}
	}
	w.fail("triggers cannot be deleted, although all faults have ended")
}

// open returns the number of items and runs that have not ended, or 1 if no node runs.
func (w *World) open() (n int) {
	refused := w.read(func(s *projection.State) { n = s.OpenJobsOf(api.Admin) })
	if refused != nil {
		return 1
	}
	return n
}

// stop stops all processes.
func (w *World) stop() {
	close(w.raft.quit)
	for _, h := range w.hosts {
		h.stop()
	}
	for _, n := range w.nodes {
		if p := n.process(); p != nil {
			p.Stop()
		}
	}
}

// timeline records the faults with their begin and end.
type timeline struct {
	mu     sync.Mutex
	faults []check.Fault
}

// begin records the begin of a fault. The returned function records its end, and the kind that it turned out to be. The
// kind "" removes the fault.
func (t *timeline) begin(kind, node string) func(kind string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := len(t.faults)
	t.faults = append(t.faults, check.Fault{Kind: kind, Node: node, From: time.Now()})
	return func(kind string) {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.faults[n].Kind = kind
		if t.faults[n].To.IsZero() {
			t.faults[n].To = time.Now()
		}
	}
}

// end ends all faults that have not ended.
func (t *timeline) end(at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for n := range t.faults {
		if t.faults[n].To.IsZero() {
			t.faults[n].To = at
		}
	}
}

func (t *timeline) all() []check.Fault {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(t.faults), func(f check.Fault) bool { return f.Kind == "" })
}
