package sequence_test

import "slices"

const (
	// membersMin is the smallest cluster.
	membersMin = 3
	// membersMax bounds the processes of a sequence. One of six members has no copy of the streams.
	membersMax = 6
)

// join starts a new node that joins the cluster.
func (o *operator) join() {
	n := &node{Process: o.machines.AddTo("--no-exec")}
	n.Program = o.program
	o.members = append(o.members, n)
	o.start(n)
}

// remove asks for the removal of a node. The operator may no longer have it.
func (o *operator) remove(name string) {
	o.mustRun("cluster", "remove", name)
	if n := o.member(name); n != nil {
		n.leaving = true
	}
}

// replace follows the manual: a new node joins, and the old one is removed when the new one is ready.
func (o *operator) replace(name string) {
	o.join()
	joiner := o.members[len(o.members)-1]
	founded := o.clusters
	o.adviseUntil(joiner.Name+" is ready", name, func(s sights) bool { return o.clusters != founded || s.hasVote(joiner.Name) })
	if o.clusters == founded {
		o.remove(name)
	}
}

func (o *operator) add() {
	if len(o.members) >= membersMax {
		o.removeAny()
		return
	}
	o.join()
}

// removeAny removes a member, dead or alive.
func (o *operator) removeAny() {
	if len(o.members) == membersMin {
		o.join()
		o.settle()
	}
	n := o.pick(1)[0]
	if o.toss() {
		o.discard(n)
	}
	o.remove(n.Name)
}

// replaceAny replaces a member, dead or alive.
func (o *operator) replaceAny() {
	n := o.pick(1)[0]
	if o.toss() {
		o.discard(n)
	}
	o.replace(n.Name)
}

func (o *operator) replaceAll() {
	for _, n := range o.shuffled(o.members) {
		o.replace(n.Name)
		o.settle()
		o.write()
	}
}

func (o *operator) growToFive() {
	for len(o.members) < 5 {
		o.join()
	}
}

// shrinkToThree asks for all removals at once. Three members grow first.
func (o *operator) shrinkToThree() {
	if len(o.members) == membersMin {
		o.growToFive()
		o.settle()
	}
	for _, n := range o.pick(len(o.members) - membersMin) {
		o.remove(n.Name)
	}
}

func (o *operator) interruptRemoval() {
	o.removeAny()
	o.kill(o.members...)
	o.start(o.members...)
}

// restartOne restarts a member that has missed some writes.
func (o *operator) restartOne() {
	n := o.pick(1)[0]
	o.end(n)
	o.write()
	o.start(n)
}

func (o *operator) restartMost() { o.restart(o.pick(o.majority())) }

func (o *operator) restartAll() { o.restart(o.shuffled(o.members)) }

// restart ends nodes, and starts some of them. The nodes must advise to start the rest.
func (o *operator) restart(nodes []*node) {
	o.end(nodes...)
	o.start(o.shuffled(nodes)[:o.oneOf(1, len(nodes), len(nodes))]...)
}

// upgrade upgrades the members one after the other. It may leave one for a later step.
func (o *operator) upgrade() {
	o.program = o.next
	for _, n := range o.pick(len(o.members) - o.oneOf(0, 0, 1)) {
		if !slices.Contains(o.members, n) {
			continue // advice has replaced it
		}
		o.stop(n)
		n.Program = o.next
		o.start(n)
		o.settle()
		o.write()
	}
}
