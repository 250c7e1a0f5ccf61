package cluster_test

import (
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// farAhead is how long before its due time an item is created: longer than any fault delays creates. shortlyAhead
	// is for tests that should end soon.
	farAhead     = 25 * time.Second
	shortlyAhead = 8 * time.Second
	// window is the span of due times of the items that are created together.
	window = 2 * time.Second
	// batches is the number of requests that create the items of one window.
	batches = 16
	// attemptMax is how long a caller waits for an answer before it retries.
	attemptMax = 5 * time.Second
	// callEvery is the interval between the requests of a caller.
	callEvery = 100 * time.Millisecond
)

// load creates items that fall due, and sends requests as several callers.
type load struct {
	t       *testing.T
	m       *cluster.Members
	journal string
	rate    int           // runs due each second
	ahead   time.Duration // how long before its due time an item is created

	history history.History

	mu  sync.Mutex
	due map[string]time.Time // by item; only items that were acknowledged before they were due

	stop  context.CancelFunc
	group sync.WaitGroup
}

// newLoad creates the function and the first items. Then it starts one caller for each node, and one that may use any
// node.
func newLoad(t *testing.T, m *cluster.Members, rate int, ahead time.Duration) *load {
	t.Helper()
	l := &load{t: t, m: m, rate: rate, ahead: ahead, journal: filepath.Join(t.TempDir(), "journal"), due: map[string]time.Time{}}
	ctx, stop := context.WithCancel(t.Context())
	l.stop = stop
	t.Cleanup(stop)
	everywhere := l.connect(m.URL())
	wait.Until(t, "the function is created", func() bool {
		o := l.call(ctx, everywhere, "feeder", "all", "function", "create", "function", map[string]any{"name": "lines", "code": cluster.LongJournalCode, "timeout": "1h"})
		return o.Outcome == check.Acknowledged
	})
	next := time.Now().Add(3 * time.Second)
	for end := time.Now().Add(ahead); next.Before(end); next = next.Add(window) {
		l.createWindow(ctx, everywhere, next)
	}
	l.group.Go(func() {
		for ; ctx.Err() == nil; next = next.Add(window) {
			sleep(ctx, time.Until(next)-ahead)
			if ctx.Err() == nil {
				l.createWindow(ctx, everywhere, next)
			}
		}
	})
	l.group.Go(func() { l.callRepeatedly(ctx, everywhere, "rider", "all") })
	for _, p := range m.Nodes {
		c := l.connect(p.URL, nats.IgnoreDiscoveredServers())
		l.group.Go(func() { l.callRepeatedly(ctx, c, "at-"+p.Name, p.Name) })
	}
	return l
}

// connect returns a client that waits attemptMax for an answer.
func (l *load) connect(url string, options ...nats.Option) *client.Client {
	l.t.Helper()
	c, err := client.Connect(wait.Context(l.t), client.Config{URL: url, Timeout: attemptMax, Options: options})
	if err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(c.Close)
	return c
}

// sleep returns after this time, or when the context ends.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d): // real processes, real time
	case <-ctx.Done():
	}
}

// createWindow creates the items of one window, evenly spread over time.
func (l *load) createWindow(ctx context.Context, c *client.Client, from time.Time) {
	n := l.rate * int(window/time.Second)
	var creating sync.WaitGroup
	for b := range min(batches, n) {
		var dues []time.Time
		for k := b; k < n; k += batches {
			dues = append(dues, from.Add(window*time.Duration(k)/time.Duration(n)).Truncate(time.Millisecond))
		}
		creating.Go(func() { l.createItems(ctx, c, fmt.Sprintf("feed-%d-%d", from.UnixMilli(), b), dues) })
	}
	creating.Wait()
}

// createItems creates items with one request. It repeats the request until it has settled all items, since the test needs
// them, or until the load ends.
func (l *load) createItems(ctx context.Context, c *client.Client, request string, dues []time.Time) {
	var items []jsontext.Value
	for _, due := range dues {
		raw, err := json.Marshal(l.item(due))
		if err != nil {
			l.t.Error(err)
			return
		}
		items = append(items, raw)
	}
	o := check.Op{Client: "feeder", Verb: "item.create_many", Entity: "item", Request: request, Invoked: time.Now()}
	var made api.ItemResults
	err := errors.New("not sent yet")
	for err != nil && ctx.Err() == nil {
		if made, err = c.CreateItems(client.WithRequestID(ctx, o.Request), api.ItemsInput{Items: items}); err == nil {
			err = undecided(made)
		}
		if err != nil {
			sleep(ctx, callEvery)
		}
	}
	if o.Returned, o.Outcome = time.Now(), history.OutcomeOf(err); err != nil {
		o.Outcome = check.Unknown // some items may be stored
	}
	l.history.Add(o)
	if err != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for k, r := range made.Results {
		if r.Error != nil {
			l.t.Errorf("item.create_many refused an item: %v", r.Error)
		} else if o.Returned.Before(dues[k]) {
			l.due[r.ID] = dues[k]
		}
	}
}

// undecided returns an error after which the request should be repeated, such as that of a member with a full disk. It
// returns nil if no item has such an error.
func undecided(made api.ItemResults) error {
	for _, r := range made.Results {
		if r.Error != nil && r.Error.Outcome() != api.Rejected {
			return r.Error
		}
	}
	return nil
}

// item returns the fields of an item that is due at this time.
func (l *load) item(due time.Time) map[string]any {
	return map[string]any{
		"name": "due", "run_date_time": due.UTC().Format(time.RFC3339Nano), "function": "lines",
		"data": map[string]any{"journal": l.journal},
	}
}

// callRepeatedly creates items that are due at once, and reads some of them, until the load
// ends.
func (l *load) callRepeatedly(ctx context.Context, c *client.Client, name, node string) {
	for n := 0; ctx.Err() == nil; n++ {
		o := l.call(context.WithoutCancel(ctx), c, name, node, "item", "create", fmt.Sprint(name, "-", n), l.item(time.Now()))
		if n%4 == 0 && o.Outcome == check.Acknowledged {
			l.call(context.WithoutCancel(ctx), c, name, node, "item", "get", "", map[string]any{"id": o.ID, "strong": n%8 == 0})
		}
		sleep(ctx, callEvery)
	}
}

// call sends a request and records it with its outcome. The client may retry within it.
func (l *load) call(ctx context.Context, c *client.Client, name, node, entity, verb, request string, body map[string]any) check.Op {
	o := check.Op{Client: name, Node: node, Verb: entity + "." + verb, Entity: entity, Request: request, Read: request == "", Invoked: time.Now()}
	o.ID, _ = body["id"].(string)
	o.Strong, _ = body["strong"].(bool)
	if request != "" {
		ctx = client.WithRequestID(ctx, request)
	}
	raw, err := c.Ask(ctx, entity, verb, body)
	o.Returned = time.Now()
	var got struct {
		ID       string
		Revision uint64
		Seq      uint64
		Status   string
	}
	if err == nil {
		err = json.Unmarshal(raw, &got)
	}
	if o.Outcome = history.OutcomeOf(err); o.Outcome == check.Acknowledged {
		o.ID, o.Revision, o.Seq, o.Status = got.ID, got.Revision, got.Seq, got.Status
	} else {
		l.t.Logf("%s %s %s after %v: %v", o.Invoked.UTC().Format("15:04:05.000"), name, o.Verb, o.Returned.Sub(o.Invoked).Round(time.Millisecond), err)
	}
	l.history.Add(o)
	return o
}

// end stops the load and waits until all its items have ended.
func (l *load) end() {
	l.t.Helper()
	l.stop()
	l.group.Wait()
	waitEnded(l.t, l.m.Client(api.Admin))
}
