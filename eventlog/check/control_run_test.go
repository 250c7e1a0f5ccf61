package check

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// runControls are errors in the life of items and runs.
func runControls() []control {
	return []control{
		{"R1", "an end without a claim", func(g *validLog) { g.moveAfter(g.find("item.completed", 0), g.find("item.created", 0)) }},
		{"R1", "a second pause", func(g *validLog) {
			g.moveAfter(g.add("B", "trigger.paused", "sts_1", 4.5, fields{}), g.find("trigger.paused", 0))
		}},
		{"R1", "an item without a creation", func(g *validLog) {
			g.remove(g.find("item.created", 0))
			g.ops = slices.Delete(g.ops, 1, 2)
		}},
		{"R2", "a result of an earlier attempt", func(g *validLog) { g.find("item.completed", 0).data["attempt"] = 1 }},
		{"R2", "a result of another executor", func(g *validLog) { g.find("item.completed", 0).data["executor"] = "x2" }},
		{"R2", "a result of another run", func(g *validLog) { g.find("item.completed", 0).data["run"] = "run_other" }},
		{"R2", "a result of another incarnation, by the event", func(g *validLog) { g.find("item.completed", 0).data["incarnation"] = "i2" }},
		{"R2", "a result of another incarnation, by the journal", func(g *validLog) { g.lines[1].Incarnation = "i2" }},
		{"R2", "a result of another executor, by the journal", func(g *validLog) { g.lines[1].Executor = "x2" }},
		{"R3", "a skipped attempt", func(g *validLog) {
			g.find("item.claimed", 1).data["attempt"] = 3
			g.find("item.completed", 0).data["attempt"] = 3
			g.lines[1].Attempt = 3
		}},
		{"R3", "a claim that discounts an attempt which had begun", func(g *validLog) { g.find("item.claimed", 1).data["unstarted_claims"] = 1 }},
		{"R3", "a lost attempt that counts as unstarted", func(g *validLog) { g.undoSecondClaim("executor_lost") }},
		{"R6", "code that ran in an unstarted claim", func(g *validLog) {
			g.undoSecondClaim("handed_back")
			g.lines = append(g.lines, g.lines[1])
		}},
		{"R4", "a second end", func(g *validLog) { g.add("A", "item.failed", itemID, 9.1, attemptOf(itemRun, 2, 2)) }},
		{"R5", "a hundred interruptions in a second", func(g *validLog) {
			last := g.find("item.claimed", 1)
			for n := 2; n < 104; n++ {
				at := 2.06 + float64(n)/1000
				last = g.moveAfter(g.add("A", "item.interrupted", itemID, at, attemptOf(itemRun, 2, n).with(fields{"reason": "handed_back"})), last)
				last = g.moveAfter(g.add("A", "item.claimed", itemID, at, claimOf(itemRun, 2, n+1)), last)
			}
			g.find("item.completed", 0).data["attempt"] = 104
			g.lines[1].Attempt = 104
		}},
		{"R3", "a decline that uses an attempt", func(g *validLog) {
			g.undoSecondClaim("handed_back")
			decline := g.find("item.interrupted", 1).data
			decline["declined"] = fields{"error": "InvalidArguments"}
			delete(decline, "unstarted")
			delete(g.find("item.claimed", 2).data, "unstarted_claims")
		}},
		{"R8", "an item that never ends", func(g *validLog) {
			g.remove(g.find("item.completed", 0))
		}},
	}
}

// undoSecondClaim ends the item's second claim as unstarted, and lets a third one complete.
func (g *validLog) undoSecondClaim(reason string) {
	undone := g.add("A", "item.interrupted", itemID, 2.061, attemptOf(itemRun, 2, 2).with(fields{"reason": reason, "unstarted": true}))
	g.moveAfter(undone, g.find("item.claimed", 1))
	g.moveAfter(g.add("A", "item.claimed", itemID, 2.062, claimOf(itemRun, 2, 3).with(fields{"unstarted_claims": 1})), undone)
	g.find("item.completed", 0).data["attempt"] = 3
}

// journalControls are errors that the journal of the functions reveals.
func journalControls() []control {
	return []control{
		{"R6", "a run before its claim", func(g *validLog) { g.lines[0].Start = noonPlus(1.0015) }},
		{"R6", "a run without a claim", func(g *validLog) {
			g.lines = append(g.lines, Line{ID: itemID, Run: itemRun, Attempt: 3, Executor: "x1", Start: noonPlus(3)})
		}},
		{"R6", "an attempt that ran twice", func(g *validLog) {
			g.lines = append(g.lines, g.lines[1])
		}},
		{"R6", "a completed run that the journal lacks", func(g *validLog) { g.lines = g.lines[1:] }},
		{"R6", "a run of an unknown item", func(g *validLog) { g.lines = append(g.lines, Line{ID: "sci_nobody", Attempt: 1, Start: noonPlus(3)}) }},
		{"B1", "an ended item runs again after a restore", func(g *validLog) {
			g.backup = &restored{g.find("user.created", 2).seq, noonPlus(20)}
			again := g.lines[1]
			again.Start = noonPlus(21)
			g.lines = append(g.lines, again)
		}},
		{"B1", "an ended item is claimed again after a restore", func(g *validLog) {
			g.backup = &restored{g.find("user.created", 2).seq, noonPlus(20)}
			g.add("A", "item.claimed", itemID, 21, claimOf(itemRun, 2, 3))
		}},
		{"B1", "an occurrence fires again after a restore", func(g *validLog) {
			g.backup = &restored{g.find("run.completed", 3).seq, noonPlus(6.5)}
			g.find("trigger.fired", 4).data["scheduled_for"] = iso(6)
			g.find("run.claimed", 4).data["scheduled_for"] = iso(6)
			g.find("run.completed", 4).data["scheduled_for"] = iso(6)
		}},
	}
}

// clientControls are errors that the requests of clients reveal.
func clientControls() []control {
	read := func(g *validLog) *clientRequest { return g.ops[len(g.ops)-1] }
	return []control{
		{"L1", "an acknowledged create that the log lacks", func(g *validLog) { g.remove(g.find("user.created", 1)) }},
		{"L1", "an acknowledged deletion that the log lacks", func(g *validLog) {
			g.ops = append(g.ops, &clientRequest{Op: Op{Client: "c9", Verb: "user.delete", Entity: "user", ID: "bob", Invoked: noonPlus(9.1), Returned: noonPlus(9.2)}})
		}},
		{"L1", "an acknowledged create at another sequence than its answer says", func(g *validLog) {
			g.ops[2].Revision, g.ops[2].Seq, g.ops[2].entry = 1, g.ops[2].entry.seq+1, nil
		}},
		{"L2", "a request that was carried out twice", func(g *validLog) {
			e := g.add("A", "user.created", "bob2", 9.3, fields{"name": "Bob again"})
			e.envelope["actor"], e.envelope["cause"] = "admin", g.ops[2].Request
		}},
		{"L2", "a request that pauses one schedule twice", func(g *validLog) {
			again := g.moveAfter(g.add("B", "trigger.paused", "sts_1", 4.5, fields{}), g.find("trigger.paused", 0))
			again.envelope["actor"] = "admin"
			again.envelope["cause"] = g.find("trigger.paused", 0).envelope["cause"]
		}},
		{"L2", "another request under the same request id", func(g *validLog) {
			g.find("user.created", 1).envelope["causedigest"] = "one"
			e := g.add("A", "user.updated", "bob", 9.3, fields{"name": "Robert"})
			e.envelope["actor"], e.envelope["cause"], e.envelope["causedigest"] = "admin", g.ops[2].Request, "another"
		}},
		{"L1", "an acknowledged update that the log lacks", func(g *validLog) {
			g.ops = append(g.ops, &clientRequest{Op{
				Client: "c9", Verb: "user.update", Entity: "user", ID: "bob", Request: "request-lost", Invoked: noonPlus(9.1), Returned: noonPlus(9.2),
			}, g.find("user.created", 1)})
		}},
		{"L2", "an event without a request", func(g *validLog) {
			e := g.add("A", "user.created", "zed", 9.3, fields{"name": "Zed"})
			e.envelope["actor"], e.envelope["cause"] = "admin", "nobody's"
		}},
		{"L2", "a refused request that was stored", func(g *validLog) { g.ops[2].Outcome = Refused }},
		{"L2", "a request that was answered as unavailable and stored", func(g *validLog) { g.ops[2].Outcome = Unavailable }},
		{"L5", "a later request that is earlier in the log", func(g *validLog) { g.ops[2].Invoked, g.ops[2].Returned = noonPlus(8.5), noonPlus(8.6) }},
		{"P3", "a stale read", func(g *validLog) { read(g).entry = g.find("trigger.fired", 2) }},
		{"P3", "a stale strong read during a network split", func(g *validLog) {
			g.faults = []Fault{{Kind: "split", From: noonPlus(3), To: noonPlus(5)}}
			g.configure = func(v *Verdict) { v.StaleFor = time.Minute }
			read(g).entry, read(g).Strong = g.find("trigger.fired", 2), true
		}},
		{"P3", "a read that returns a future revision", func(g *validLog) { read(g).entry = g.find("trigger.resumed", 0) }},
		{"P3", "a read that returns an unknown revision", func(g *validLog) { read(g).entry, read(g).Revision = nil, 99 }},
		{"P3", "a read that returns a wrong status", func(g *validLog) {
			g.ops = append(g.ops, &clientRequest{Op{
				Verb: "item.get", Entity: "item", ID: itemID, Read: true, Status: "Queued", Invoked: noonPlus(8), Returned: noonPlus(8.1),
			}, g.find("item.completed", 0)})
		}},
		{"P3", "a read that returns a paused trigger as active", func(g *validLog) {
			g.ops = append(g.ops, &clientRequest{Op{
				Verb: "trigger.get", Entity: "trigger", ID: "sts_1", Read: true, Status: "active", Invoked: noonPlus(6), Returned: noonPlus(6.1),
			}, g.find("trigger.paused", 0)})
		}},
	}
}

// nodeControls are errors in the states and the readiness of nodes.
func nodeControls() []control {
	return []control{
		{"P1", "a node with another state", func(g *validLog) { g.hashes[1].Sum[0]++ }},
		{"P2", "a store and the log after it that give another state", func(g *validLog) { g.hashes[3].Sum[0]++ }},
		{"N4", "a ready node that does not answer", func(g *validLog) { g.ready[0].Served = false }},
	}
}

// The judge reports each planted error, and its property first.
func TestControls(t *testing.T) {
	for _, c := range controls() {
		t.Run(c.property+" "+c.name, func(t *testing.T) {
			g := newValidLog()
			c.plant(g)
			v := g.judge()
			r := v.First(4)
			switch {
			case r == nil:
				t.Fatalf("no violation is reported, want one of %s", c.property)
			case r.Property != c.property:
				t.Fatalf("the first violation is of %s, want %s:\n%s%v", r.Property, c.property, r, v.Violations)
			case v.Outcome() != Broken:
				t.Fatalf("the outcome is %v, want %v", v.Outcome(), Broken)
			}
		})
	}
}

func TestEachPropertyHasAControl(t *testing.T) {
	const properties = "L1 L2 L3 L4 L5 L6 L7 C1 C2 C3 C4 C5 C6 C7 C8 C9 R1 R2 R3 R4 R5 R6 R8 R9 K1 M1 M2 M3 M4 M5 M6 M7 S1 S2 S3 S4 S5 S6 S7 S8 S9 Q1 Q2 Q3 Q4 Q5 Q6 Q7 U1 U2 U3 E1 P1 P2 P3 N1 N4 B1 B2 B3"
	var found []string
	for _, c := range controls() {
		found = append(found, c.property)
	}
	for _, p := range strings.Fields(properties) {
		if !slices.Contains(found, p) {
			t.Errorf("%s has no control", p)
		}
	}
	for _, p := range found {
		if !strings.Contains(properties, p) {
			t.Errorf("a control is for the unknown property %s", p)
		}
	}
}
