package cluster_test

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// listener receives the events of users from one node over HTTP. Like a browser, it connects again and resumes after
// the last event that it got.
type listener struct {
	node     *cluster.Process
	last     string      // the id to resume from
	received chan string // the id of the user of each event
}

// follow receives events until the test ends.
func (l *listener) follow(t *testing.T) {
	for t.Context().Err() == nil {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+l.node.HTTP+"/api/events?entity=user&after=0", nil)
		if err != nil {
			t.Error(err)
			return
		}
		if l.last != "" {
			r.Header.Set("Last-Event-ID", l.last)
		}
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		got := map[string]string{} // the fields of an event, which counts once its empty line has come
		for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
			if field, value, _ := strings.Cut(lines.Text(), ": "); field != "" {
				got[field] = value
				continue
			}
			l.last = cmp.Or(got["id"], l.last)
			if data := got["data"]; data != "" {
				var event struct{ Subject string }
				if err := json.Unmarshal([]byte(data), &event); err != nil {
					t.Error(err)
				}
				l.received <- event.Subject
			}
			clear(got)
		}
		_ = answer.Body.Close()
	}
}

// Each node serves all events over HTTP. A client misses none, even if the node is killed and starts again.
func TestEveryNodeServesLiveEvents(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	var listeners []*listener
	var following sync.WaitGroup
	t.Cleanup(following.Wait)
	for _, node := range m.Nodes {
		l := &listener{node: node, received: make(chan string, 1000)}
		listeners = append(listeners, l)
		following.Go(func() { l.follow(t) })
	}
	nc := m.Nodes[2].Conn()
	feed, err := nc.SubscribeSync("belfry.feed.user.*.created")
	if err != nil {
		t.Fatal(err)
	}
	statusCalls(t, nc, "belfry", 3) // servers learn of subscriptions in order, so those that answer this one know the first, too
	created := 0
	create := func(count int, nodes ...*cluster.Process) {
		t.Helper()
		for range count {
			created++
			node, body := nodes[created%len(nodes)], fmt.Sprintf(`{"id":"u%d"}`, created)
			wait.Until(t, "the user is created", func() bool { // the node may be killed or starting
				answer, err := http.Post("http://"+node.HTTP+"/api/user/create", "application/json", strings.NewReader(body))
				if err != nil {
					return false
				}
				_ = answer.Body.Close()
				return answer.StatusCode == http.StatusOK
			})
		}
	}
	create(30, m.Nodes...)
	for n := range 30 {
		if _, err := feed.NextMsg(wait.Timeout); err != nil {
			t.Fatalf("the live events in NATS tell of %d new users, want 30: %v", n, err)
		}
	}
	m.Nodes[0].Kill()
	create(30, m.Nodes[1:]...)
	m.Nodes[0].Start()
	create(30, m.Nodes...)
	for n, l := range listeners {
		missing := map[string]bool{}
		for id := range created {
			missing["u"+strconv.Itoa(id+1)] = true
		}
		for over := time.After(wait.Timeout); len(missing) > 0; {
			select {
			case id := <-l.received:
				delete(missing, id)
			case <-over:
				t.Fatalf("a client of node %d misses the events of the users %v", n+1, missing)
			}
		}
	}
}

func TestAnOutcomeNamesItsWorkInEachFeed(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t)
	admin := d.ConnWith(d.admin, nats.CustomInboxPrefix(api.InboxPrefix(api.Admin)))
	feed, err := admin.SubscribeSync("belfry.feed.item.*.canceled")
	if err = cmp.Or(err, admin.Flush()); err != nil {
		t.Fatal(err)
	}

	d.do("function.create", `{"name":"pay","applied":{"project":"wages","file":"belfry.toml"},"code":"def execute(current_user, **data): pass"}`)
	d.do("function.create", `{"name":"shop.mail","code":"def execute(current_user, **data): pass"}`)
	scoped := d.do("user.token_create", `{"id":"admin","functions":["shop.*"]}`)["token"]
	cancel := func(function, key string) {
		d.do("item.create", fmt.Sprintf(`{"name":"n","function":%q,"key":%q,"after":"1h"}`, function, key))
		d.do("item.cancel", `{"key":"`+key+`"}`)
	}
	cancel("pay", "wage/1")
	cancel("shop.mail", "order/1")

	if m, err := feed.NextMsg(wait.Timeout); err != nil || !strings.Contains(string(m.Data), `"key":"wage/1"`) {
		t.Errorf("belfry.feed has %+v, want the key wage/1: %v", m, err)
	}

	// next opens a stream, calls meanwhile, and returns the first event.
	next := func(token, query string, meanwhile func()) (e api.Event) {
		stream, err := d.open(wait.Context(t), "GET /api/events?"+query, "", bearer(token)...)
		if err != nil {
			t.Fatal(err)
		}
		defer stream.Body.Close()

		meanwhile()
		for lines := bufio.NewScanner(stream.Body); lines.Scan(); {
			if data, isEvent := strings.CutPrefix(lines.Text(), "data: "); isEvent && json.Unmarshal([]byte(data), &e) == nil {
				break
			}
		}
		return e
	}

	first := next(scoped, "after=0", func() {})
	live := next(scoped, "after="+first.Place, func() {
		cancel("pay", "wage/2")
		cancel("shop.mail", "order/2")
	})
	byFunction := next(d.admin, "after=0&function=shop.mail", func() {})
	byKey := next(d.admin, "after=0&key=wage/2", func() {})
	byProject := next(d.admin, "project=wages&after="+first.Place, func() {})
	if got := fmt.Sprintln(first.Function, first.Key, live.Key, byFunction.Key, byKey.Key, byProject.Key); got != "shop.mail order/1 order/2 order/1 wage/2 wage/2\n" {
		t.Errorf("the streams begin with %s", got)
	}

	if out := d.mustBelfry(d.URL, scoped, "audit", "events", "--after", first.Place, "--wait", "1m"); !strings.Contains(out, "shop.mail order/2") {
		t.Errorf("belfry audit events prints %q, want the outcome of order/2", out)
	}
}
