package projection_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// election returns the first election of a node.
func election(node string) eventlog.Event {
	return eventlog.Event{Subject: node, Revision: 1, Partition: -1, Entity: eventlog.EntityNode, Data: &eventlog.NodeElected{Process: "p1", Stream: "S"}}
}

// Audit rejects events that must not follow from the log, and names the broken property. It accepts all others.
func TestAudit(t *testing.T) {
	const id = "sci_0000000000000001"
	p := eventlog.PartitionOf(eventlog.EntityItem, id)
	event := func(revision, prev uint64, at eventlog.Time, data eventlog.Payload) eventlog.Event {
		e := eventlog.Event{Subject: id, Time: at, Revision: revision, Prev: prev, Data: data, Entity: eventlog.EntityItem, Partition: p}
		return e
	}
	elected := election("n1")
	marked := func(process string) eventlog.Event {
		return eventlog.Event{Subject: "n1", Revision: 2, Prev: 1, Partition: -1, Entity: eventlog.EntityNode, Data: &eventlog.NodeMarked{Process: process}}
	}
	moved := eventlog.Event{Subject: "n1", Revision: 1, Partition: -1, Entity: eventlog.EntityPartitions, Data: &eventlog.PartitionsMoved{To: "n1", Partitions: []int{p}}}
	head := eventlog.RunAttempt{Run: eventlog.RunOfItem(id), Attempt: 1, Executor: "x1"}
	created := event(1, 0, 1, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: 10}})
	claimed := event(2, 2, 10, &eventlog.Claimed{RunAttempt: head})
	completed := event(3, 3, 11, &eventlog.Completed{RunAttempt: head})
	with := func(e eventlog.Event, change func(*eventlog.Event)) eventlog.Event {
		change(&e)
		return e
	}
	attempt := func(n int, executor string) eventlog.RunAttempt {
		return eventlog.RunAttempt{Run: head.Run, Attempt: n, Executor: executor}
	}
	user := func(revision, prev uint64, p eventlog.Payload) eventlog.Event {
		return eventlog.Event{Subject: "ann", Revision: revision, Prev: prev, Entity: eventlog.EntityUser, Data: p}
	}
	again := with(user(3, 0, &eventlog.UserCreated{}), func(e *eventlog.Event) { e.Former = 3 })
	deleted := []eventlog.Event{elected, user(1, 0, &eventlog.UserCreated{}), user(2, 2, &eventlog.Deleted{})}
	after := func(events ...eventlog.Event) []eventlog.Event { return slices.Concat(deleted, events) }
	for name, c := range map[string]struct {
		log  []eventlog.Event // each in a commit of its own; all but the last one are valid
		node string           // that has written the last one; "" means n1
		want string           // the broken property; "" if the last one is valid, too
	}{
		"a valid log":                                         {[]eventlog.Event{elected, created, claimed, completed}, "", ""},
		"an event of another node":                            {[]eventlog.Event{elected, created}, "n2", "L7"},
		"an event of the next leader":                         {[]eventlog.Event{elected, election("n2"), event(1, 0, 1, &eventlog.ItemCreated{})}, "n2", ""},
		"an event of the former leader":                       {[]eventlog.Event{elected, election("n2"), event(1, 0, 1, &eventlog.ItemCreated{})}, "n1", "L7"},
		"an event of any node in a log of an earlier release": {[]eventlog.Event{moved, created}, "n2", ""},
		"another partition":                                   {[]eventlog.Event{elected, with(created, func(e *eventlog.Event) { e.Partition = (p + 1) % eventlog.Partitions })}, "", "L7"},
		"a skipped revision":                                  {[]eventlog.Event{elected, created, with(claimed, func(e *eventlog.Event) { e.Revision = 3 })}, "", "L6"},
		"a wrong prev":                                        {[]eventlog.Event{elected, created, with(claimed, func(e *eventlog.Event) { e.Prev = 1 })}, "", "L6"},
		"a claim without a creation":                          {[]eventlog.Event{elected, event(1, 0, 10, &eventlog.Claimed{RunAttempt: head})}, "", "R1"},
		"a second creation":                                   {[]eventlog.Event{elected, created, event(2, 2, 2, &eventlog.ItemCreated{})}, "", "R1"},
		"a second open claim":                                 {[]eventlog.Event{elected, created, claimed, event(3, 3, 11, &eventlog.Claimed{RunAttempt: attempt(2, "x1")})}, "", "C1"},
		"a claim before its time":                             {[]eventlog.Event{elected, created, event(2, 2, 9, &eventlog.Claimed{RunAttempt: head})}, "", "C3"},
		"a second life":                                       {after(again, user(4, 4, &eventlog.UserUpdated{})), "", ""},
		"a second life with revision 1":                       {after(user(1, 0, &eventlog.UserCreated{})), "", "L6"},
		"a second life without the first":                     {after(user(3, 0, &eventlog.UserCreated{})), "", "L6"},
		"an update between two lives":                         {after(user(3, 3, &eventlog.UserUpdated{})), "", "C7"},
		"a user that is created again":                        {[]eventlog.Event{elected, deleted[1], user(2, 2, &eventlog.UserCreated{})}, "", "R1"},
		"a skipped attempt":                                   {[]eventlog.Event{elected, created, event(2, 2, 10, &eventlog.Claimed{RunAttempt: attempt(2, "x1")})}, "", "R3"},
		"an end by another executor":                          {[]eventlog.Event{elected, created, claimed, event(3, 3, 11, &eventlog.Completed{RunAttempt: attempt(1, "x2")})}, "", "R2"},
		"an end of another attempt":                           {[]eventlog.Event{elected, created, claimed, event(3, 3, 11, &eventlog.Failed{RunAttempt: attempt(2, "x1")})}, "", "R2"},
		"an end without a claim":                              {[]eventlog.Event{elected, created, event(2, 2, 11, &eventlog.Completed{RunAttempt: head})}, "", "R3"},
		"a cancel after the end":                              {[]eventlog.Event{elected, created, claimed, completed, event(4, 4, 12, &eventlog.Canceled{})}, "", "R4"},
		"an update during a run":                              {[]eventlog.Event{elected, created, claimed, event(3, 3, 12, &eventlog.Updated{})}, "", "R1"},
		"an election that another node wrote":                 {[]eventlog.Event{elected, election("n2")}, "n1", "L7"},
		"a marker":                                            {[]eventlog.Event{elected, marked("p1")}, "", ""},
		"a marker of another process":                         {[]eventlog.Event{elected, marked("p0")}, "", "L7"},
		"a marker that another node wrote":                    {[]eventlog.Event{elected, marked("p1")}, "n2", "L7"},
		"an election after a marker":                          {[]eventlog.Event{elected, marked("p1"), with(elected, func(e *eventlog.Event) { e.Revision, e.Prev = 3, 2 })}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := projection.NewState()
			for n := range c.log {
				at := projection.At{Seq: uint64(n + 1), Node: "n1"}
				last := n == len(c.log)-1
				switch {
				case last && c.node != "":
					at.Node = c.node
				case c.log[n].Entity == eventlog.EntityNode:
					at.Node = c.log[n].Subject
				}
				err := s.Audit(&c.log[n], at)
				if !last && err != nil {
					t.Fatalf("Audit rejected the valid event %d: %v", n, err)
				}
				if last && (c.want == "") != (err == nil) || err != nil && !strings.Contains(err.Error(), ": "+c.want+":") {
					t.Errorf("Audit returned %v, want a violation of %q", err, c.want)
				}
				s.Evolve(&c.log[n], at)
				s.Advance(at.Seq, "commit")
			}
		})
	}
}

// A state from the store knows who leads, so Audit rejects the events of an earlier leader.
func TestAuditKnowsTheLeaderAfterARestart(t *testing.T) {
	const id = "sci_0000000000000001"
	item := eventlog.Event{Subject: id, Revision: 1, Partition: eventlog.PartitionOf(eventlog.EntityItem, id), Entity: eventlog.EntityItem, Data: &eventlog.ItemCreated{}}
	late := item
	late.Revision, late.Prev, late.Data = 2, 2, &eventlog.Canceled{}
	var log []eventlog.Message
	for n, e := range []eventlog.Event{election("n1"), item, election("n2"), late} {
		encoded, err := eventlog.Encode(&e)
		if err != nil {
			t.Fatal(err)
		}
		log = append(log, eventlog.Message{Seq: uint64(n + 1), Node: "n1", Body: eventlog.AppendCommit(nil, []eventlog.Encoded{encoded}, []uint64{e.Prev})})
	}
	log[2].Node = "n2"
	s := newStored(t)
	for n, m := range log {
		s.restart()
		_, objection, err := s.Fold(m)
		if err != nil || (objection != nil) != (n == 3) {
			t.Errorf("message %d: got %v, rejected with %v, want a rejection of message 4 only", m.Seq, err, objection)
		}
	}
}
