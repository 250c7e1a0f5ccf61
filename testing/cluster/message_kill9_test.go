package cluster_test

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// What happens to a lead follows from its number. The periods have no common divisor, so all combinations occur.
const (
	closedEvery   = 4
	repeatedEvery = 7  // its first message is sent again: at once, and after the kill
	namedEvery    = 3  // its messages have an id; the others have only a request id
	welcomedEvery = 25 // a function runs at once, and another one after that
)

// crm sends the messages of leads, and knows which items they must make.
type crm struct {
	t            *testing.T
	clients      []*client.Client
	first        []api.Sent // by lead: the answer to its creation
	acknowledged atomic.Int64
}

// newCRM creates the function and the rules, and connects the clients.
func newCRM(t *testing.T, url string, messages int) *crm {
	t.Helper()
	clients := min(64, max(1, messages/125)) // a repetition reads its whole commit, which grows with their number
	c := &crm{t: t, first: make([]api.Sent, messages*closedEvery/(closedEvery+1))}
	for range clients {
		one, err := client.Connect(wait.Context(t), client.Config{URL: url})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(one.Close)
		c.clients = append(c.clients, one)
	}
	create(t, c.clients[0], "nothing", "def execute(current_user, **kwargs):\n    return {}\n")
	for _, rule := range []api.RuleInput{
		{
			Name: new("follow up"), Subject: eventlog.Subjects{"lead.created"}, Key: new("lead/{{ event.id }}"), After: new("1d"),
			CancelOn: []eventlog.CancelOn{{Subject: eventlog.Subjects{"lead.closed"}}},
		},
		{Name: new("welcome"), Subject: eventlog.Subjects{"lead.created"}, When: new("event.welcome == true"), Key: new("welcome/{{ event.id }}")},
		// It has no condition, so it ends only because it never matches its own items.
		{Name: new("then"), Subject: eventlog.Subjects{"belfry.feed.item.*.completed"}, Key: new("after/{{ event.key }}")},
	} {
		rule.Again = new("replace")
		rule.Function = &api.RefInput{IDOrName: "nothing"}
		if _, err := c.clients[0].Rules().Create(wait.Context(t), rule); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// send sends a message of a lead. The client repeats it until it is answered.
func (c *crm) send(by *client.Client, subject string, lead int) api.Sent {
	ctx, cancel := context.WithTimeout(c.t.Context(), wait.Timeout)
	defer cancel()
	in := api.Message{Subject: subject, Data: fmt.Appendf(nil, `{"id":%d,"email":"someone@example.com","welcome":%t}`, lead, lead%welcomedEvery == 0)}
	if lead%namedEvery == 0 {
		in.ID = fmt.Sprint(lead)
	} else {
		ctx = client.WithRequestID(ctx, fmt.Sprint(subject, "-", lead))
	}
	sent, err := by.SendMessage(ctx, in)
	if err != nil {
		c.t.Errorf("%s of lead %d: %v", subject, lead, err)
	}
	return sent
}

// forEachLead shares the leads among the clients, and returns when all are done.
func (c *crm) forEachLead(do func(by *client.Client, lead int)) {
	var sending sync.WaitGroup
	var next atomic.Int64
	for _, by := range c.clients {
		sending.Go(func() {
			for lead := int(next.Add(1)) - 1; lead < len(c.first) && !c.t.Failed(); lead = int(next.Add(1)) - 1 {
				do(by, lead)
			}
		})
	}
	sending.Wait()
}

// tell sends all messages of a lead.
func (c *crm) tell(by *client.Client, lead int) {
	c.first[lead] = c.send(by, "lead.created", lead)
	c.acknowledged.Add(1)
	if lead%closedEvery == 0 {
		if sent := c.send(by, "lead.closed", lead); len(sent.Canceled) != 1 {
			c.t.Errorf("closing lead %d is answered with %+v, want one canceled item", lead, sent)
		}
		c.acknowledged.Add(1)
	}
	c.repeat(by, lead)
}

// repeat sends the first message of some leads again.
func (c *crm) repeat(by *client.Client, lead int) {
	if lead%repeatedEvery != 0 {
		return
	}
	if again, first := c.send(by, "lead.created", lead), c.first[lead]; again.ID != first.ID || !reflect.DeepEqual(again.Created, first.Created) {
		c.t.Errorf("the repetition for lead %d is answered with %+v, want %+v", lead, again, first)
	}
}

// wanted returns the status of each item that must exist in the end, by its key.
func (c *crm) wanted() map[string]api.Status {
	items := map[string]api.Status{}
	for lead := range c.first {
		key := fmt.Sprint("lead/", lead)
		if items[key] = api.Queued; lead%closedEvery == 0 {
			items[key] = api.Canceled
		}
		if lead%welcomedEvery == 0 {
			items[fmt.Sprint("welcome/", lead)], items[fmt.Sprint("after/welcome/", lead)] = api.Completed, api.Completed
		}
	}
	return items
}

// waitForItems waits until the nodes count as many items of each status as there must be.
func (c *crm) waitForItems() {
	want := map[api.Status]int{}
	for _, status := range c.wanted() {
		want[status]++
	}
	wait.Until(c.t, fmt.Sprint("the items are ", want), func() bool {
		status, err := c.clients[0].ClusterStatus(wait.Context(c.t))
		maps.DeleteFunc(status.Items, func(_ api.Status, n int) bool { return n == 0 })
		return err == nil && maps.Equal(status.Items, want)
	})
}

// compare compares the items of the log with those that must exist, and with the answers.
func (c *crm) compare(v *check.Verdict) {
	want := c.wanted()
	for _, i := range v.Items {
		if status := want[i.Key()]; string(status) != i.Status {
			c.t.Fatalf("item %s with the key %q is %s, want %q and only one item", i.ID, i.Key(), i.Status, status)
		}
		delete(want, i.Key())
	}
	if len(want) > 0 {
		c.t.Errorf("the log lacks %d items", len(want))
	}
	for lead, sent := range c.first {
		if len(sent.Created) == 0 || v.Items[sent.Created[0].Item] == nil {
			c.t.Fatalf("lead %d was answered with %+v, want an item that the log has", lead, sent)
		}
	}
}

// killDuringMessages sends messages, and calls kill when half of them are acknowledged. kill gets a function that
// waits until they flow again.
func killDuringMessages(t *testing.T, url string, kill func(waitForFlow func()), judge func() *check.Verdict) {
	t.Helper()
	messages := setting.Number(t, "KILL9_MESSAGES", 2000)
	c := newCRM(t, url, messages)
	var sending sync.WaitGroup
	defer sending.Wait()
	begin := time.Now()
	sending.Go(func() { c.forEachLead(c.tell) })
	wait.Until(t, "half of the messages are acknowledged", func() bool { return c.acknowledged.Load() >= int64(messages/2) || t.Failed() })
	before, killed := c.acknowledged.Load(), time.Now()
	var outage time.Duration
	kill(func() {
		// Each client may still get an answer that was on its way.
		flowing := min(c.acknowledged.Load()+int64(len(c.clients))+1, int64(messages))
		wait.Until(t, "messages are acknowledged again", func() bool { return c.acknowledged.Load() >= flowing || t.Failed() })
		outage = time.Since(killed)
	})
	sending.Wait()
	took := time.Since(begin)
	c.forEachLead(c.repeat)
	if t.Failed() {
		return
	}
	c.waitForItems()
	v := judge()
	c.compare(v)
	if v.Openings < 2 {
		t.Errorf("the log has %d elections, want one after the kill, too", v.Openings)
	}
	t.Logf("%d messages in %v, %.0f/s before the kill at %d, no answers for %v; %d events in %d commits, items %v; the judge: %v",
		c.acknowledged.Load(), took.Round(time.Millisecond), float64(before)/killed.Sub(begin).Seconds(), before, outage.Round(time.Millisecond),
		v.Events, v.Commits, v.Counts(), v.Outcome())
}

// Messages make exactly the items that they should, although the node is killed in the middle and some are repeated. Each
// completion leads to exactly one item.
func TestMessagesKill9OfOneNode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	killDuringMessages(t, p.URL, func(waitForFlow func()) {
		p.Kill()
		p.Start()
		waitForFlow()
	}, func() *check.Verdict { return cluster.Judge(t, p.Conn()) })
}

// The same holds if the leader of three nodes is killed, and another one goes on.
func TestMessagesKill9OfTheLeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3)
	m.Start()
	r := newRoles(t, m)
	r.waitSettled()
	leader := r.leader()
	killDuringMessages(t, m.URL(), func(waitForFlow func()) {
		leader.Kill()
		waitForFlow()
		m.StartOf(leader)
	}, func() *check.Verdict { return cluster.Judge(t, m.Conn()) })
}
