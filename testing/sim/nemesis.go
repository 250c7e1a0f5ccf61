package sim

import (
	"context"
	"slices"
	"sync"
	"time"
)

// The kinds of faults that the nemesis throws.
const (
	faultCrash         = "crash"
	faultStoreLost     = "crash, store lost"
	faultStoreEarlier  = "crash, earlier store put back"
	faultStoreOfOther  = "crash, store of another node"
	faultStoreRead     = "read of the store fails"
	faultStoreBit      = "bit of the store changed"
	faultDeploy        = "deploy"
	faultPause         = "pause"
	faultPauseAll      = "pause of all processes"
	faultSlowDisk      = "slow disk"
	faultSlowDisks     = "all disks slow"
	faultLatency       = "latency"
	faultCut           = "cut off"
	faultUnreliable    = "log and network unreliable"
	faultClock         = "clock"
	faultHandOver      = "orderly hand-over"
	faultLeaderDead    = "election while the leader is dead"
	faultLeaderSlow    = "election while the leader is slow"
	faultLeaderLive    = "election while the leader is alive"
	faultTwoLeaders    = "two leaders"
	faultNewLeaderLost = "new leader lost while it takes over"
	faultSecondProcess = "second process of a node"
	faultExecKill      = "executor killed"
	faultExecPause     = "executor paused"
	faultExecCut       = "executor cut off and back late"
	faultExecRestart   = "executor restarted"
	faultExecHung      = "executor hung"
	faultExecHandsBack = "executor hands back all runs"
)

// faultKinds returns all kinds. Some are listed twice, so they are thrown more often.
func faultKinds() []string {
	return []string{
		faultStoreLost, faultStoreEarlier, faultStoreOfOther, faultStoreRead, faultStoreRead, faultStoreBit,
		faultCrash, faultCrash, faultDeploy, faultPause, faultCut, faultUnreliable, faultUnreliable, faultClock,
		faultHandOver, faultHandOver, faultLeaderDead, faultLeaderDead, faultLeaderSlow, faultLeaderSlow, faultLeaderLive, faultTwoLeaders,
		faultNewLeaderLost, faultSecondProcess, faultExecKill, faultExecKill, faultExecCut, faultExecRestart, faultExecHung, faultExecHandsBack,
		faultExecPause, faultExecPause, faultPauseAll, faultSlowDisk, faultSlowDisks, faultLatency,
	}
}

// concernsLeader reports whether a kind of fault is thrown at the leader.
func concernsLeader(kind string) bool {
	return slices.Contains([]string{faultHandOver, faultLeaderDead, faultLeaderSlow, faultLeaderLive, faultTwoLeaders, faultNewLeaderLost}, kind)
}

// nemesis throws random faults. One in four goes on while the next ones begin.
func (w *World) nemesis(length time.Duration) {
	end, rng := time.Now().Add(length), w.randomOf("nemesis")
	var background sync.WaitGroup
	for time.Now().Before(end) {
		time.Sleep(rng.between(0, 20*w.plan.scale*w.pace()))
		f := faultRun{World: w, random: w.randomOf(w.nextName("strike"))}
		if rng.oneIn(4) {
			background.Go(f.throw)
			continue
		}
		f.throw()
	}
	background.Wait()
}

// faultRun throws one fault. It has its own source of random numbers.
type faultRun struct {
	*World
	random *random
}

// pace returns a factor for the pauses between faults. It is higher in worlds that last for days.
func (w *World) pace() time.Duration {
	if w.plan.scale > time.Second {
		return 10
	}
	return 1
}

// throw throws the fault and returns when it is over.
func (w faultRun) throw() {
	rng, scale := w.random, w.plan.scale
	kind, n, h := pick(rng, w.plan.kinds), pick(rng, w.nodes), pick(rng, w.hosts)
	if leader := w.raft.leading(); leader != nil && (concernsLeader(kind) || rng.oneIn(3)) {
		n = leader.node
	}
	end := w.faults.begin(kind, n.name)
	defer func() { end(kind) }()
	// ifNot records another kind if this one was not thrown; "" records nothing.
	ifNot := func(thrown bool, other string) {
		if !thrown {
			kind = other
		}
	}
	switch kind {
	case faultCrash, faultStoreLost, faultStoreEarlier, faultStoreOfOther:
		w.crash(n, kind)
	case faultStoreRead, faultStoreBit:
		ifNot(w.damageStore(n, kind), "")
	case faultDeploy:
		ifNot(w.deploy(n), "")
	case faultPause, faultCut:
		ifNot(w.interrupt(n, kind, func() { time.Sleep(rng.between(0, 20*scale)) }), "")
	case faultPauseAll:
		ifNot(w.pauseTogether(conditionsOf(w.nodes, w.hosts...)), "")
	case faultExecPause:
		ifNot(w.pauseTogether(conditionsOf(nil, h)), "")
	case faultSlowDisk:
		w.slowDown(syncMax, &n.syncDelay)
	case faultSlowDisks:
		w.slowDown(syncMax, w.disks()...)
	case faultLatency:
		w.slowDown(latencyMax, &w.net.latency)
	case faultUnreliable:
		w.faultRate.now.Store(manyFaults)
		time.Sleep(rng.between(scale, 20*scale))
		w.faultRate.now.Store(fewFaults)
	case faultClock:
		n.skew.Store(int64(rng.between(-10*scale, 10*scale)))
		time.Sleep(rng.between(0, 20*scale))
		n.skew.Store(int64(rng.between(-scale/5, scale/5)))
	case faultHandOver:
		ifNot(w.handOver(n), "")
	case faultLeaderDead:
		n.crash()
		time.Sleep(rng.between(0, 5*scale))
		ifNot(w.raft.elect(n, 0) != nil, faultCrash)
		time.Sleep(rng.between(0, 10*scale))
		n.ensureRunning()
	case faultLeaderSlow, faultSecondProcess: // a node gets a second process only while the first one does not answer
		kind = w.replaceSilent(n, kind)
	case faultLeaderLive:
		ifNot(w.raft.elect(n, 0) != nil, "")
	case faultTwoLeaders:
		overlap := rng.between(0, 20*scale)
		if w.raft.elect(n, overlap) == nil {
			kind = ""
			break
		}
		time.Sleep(overlap)
	case faultNewLeaderLost:
		ifNot(w.loseNewLeader(n), "")
	default:
		ifNot(w.throwAtExecutor(h, kind), "")
	}
}

// replaceSilent interrupts a node, and meanwhile gives it a second process or elects another. It returns the kind that it threw.
func (w faultRun) replaceSilent(n *node, kind string) string {
	rng := w.random
	scale := w.plan.scale
	instead := pick(rng, []string{faultPause, faultCut})

	thrown := false
	interrupted := w.interrupt(n, instead, func() {
		time.Sleep(rng.between(0, 5*scale))
		if kind == faultSecondProcess {
			thrown = n.startProcess() != nil
		} else {
			thrown = w.raft.elect(n, 0) != nil
		}
		time.Sleep(rng.between(0, 5*scale))
	})
	n.ensureRunning()

	switch {
	case !interrupted:
		return ""
	case !thrown:
		return instead
	}
	return kind
}

// crash kills a node, and starts it again. Meanwhile its store may be lost or replaced.
func (w faultRun) crash(n *node, kind string) {
	n.crash()
	switch kind {
	case faultStoreLost:
		n.replaceDisk(newDisk())
	case faultStoreEarlier:
		n.replaceDisk(n.backup(w.random))
	case faultStoreOfOther:
		n.replaceDisk(pick(w.random, w.nodes).backup(w.random))
	}
	time.Sleep(w.random.between(0, 15*w.plan.scale))
	n.ensureRunning()
}

// damageStore changes a bit in the store of a running node, or lets one of its next reads fail. It returns false if neither
// has happened.
func (w faultRun) damageStore(n *node, kind string) bool {
	p := n.process()
	if p == nil {
		return false
	}
	if kind == faultStoreBit {
		return p.disk.changeBit(w.random)
	}
	p.disk.failsIn.Store(int64(1 + w.random.number(3)))
	time.Sleep(30 * w.plan.scale)
	return p.disk.failsIn.Swap(0) <= 0
}

// throwAtExecutor throws a fault at an executor. It returns false if none was running.
func (w faultRun) throwAtExecutor(h *host, kind string) bool {
	rng, scale := w.random, w.plan.scale
	switch kind {
	case faultExecKill:
		h.kill()
		time.Sleep(rng.between(0, 12*scale))
		w.startIfDown(h)
	case faultExecCut:
		c := h.running()
		if c == nil {
			return false
		}
		c.setCutOff(true)
		time.Sleep(rng.between(0, 15*scale))
		c.setCutOff(false)
	case faultExecHung:
		unhang := h.hang()
		time.Sleep(rng.between(0, 2*w.plan.timeout)) // longer than the timeout and the grace of its runs
		unhang()
	case faultExecHandsBack:
		h.setHandsBack(true)
		time.Sleep(rng.between(0, 20*scale))
		h.setHandsBack(false)
	case faultExecRestart:
		h.stop()
		w.startIfDown(h)
	}
	return true
}

// startIfDown starts an executor, unless another fault has started it.
func (w *World) startIfDown(h *host) {
	if h.running() == nil {
		h.start()
	}
}

// deploy stops and starts a node. A leader mostly hands over first.
func (w faultRun) deploy(n *node) bool {
	p := n.process()
	if p == nil {
		return false
	}
	switch abrupt := w.random.oneIn(3); {
	case abrupt:
	case w.plan.keepers:
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		_ = p.keeper.Leave(ctx) // see handOver
		cancel()
	default:
		w.handOver(n)
	}
	p.Stop()
	time.Sleep(w.random.between(0, 5*w.plan.scale))
	n.ensureRunning()
	return true
}

// interrupt pauses a node's process, or cuts it off, while f runs. It returns false if no process runs.
func (w faultRun) interrupt(n *node, kind string, f func()) bool {
	p := n.process()
	if p == nil {
		return false
	}
	if kind == faultPause {
		p.condition.pause()
		defer p.condition.resume()
	} else {
		p.condition.setCutOff(true)
		defer p.condition.setCutOff(false)
	}
	f()
	return true
}

// handOver has a leader make another node the leader. It returns false if the node does not lead, or no other one can.
func (w faultRun) handOver(n *node) bool {
	p, others := w.raft.leading(), w.raft.candidates(n)
	if p == nil || p.node != n || len(others) == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	_ = p.keeper.HandOver(ctx, []string{pick(w.random, others).node.name}) // this may fail, and the judge sees the result
	return true
}

// loseNewLeader has another node elected, and crashes that one while it takes over. In half of the cases the former leader
// is dead. It returns false if no other node can be elected.
func (w faultRun) loseNewLeader(former *node) bool {
	if len(w.raft.candidates(former)) == 0 {
		return false
	}
	if w.random.oneIn(2) {
		former.crash()
	}
	if p := w.raft.elect(former, 0); p != nil {
		time.Sleep(w.random.between(0, 20*time.Millisecond))
		p.node.crash()
		time.Sleep(w.random.between(0, 10*w.plan.scale))
		p.node.ensureRunning()
	}
	former.ensureRunning()
	return true
}
