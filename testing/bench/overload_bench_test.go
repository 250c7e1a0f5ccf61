package bench

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	overloadRequests = 300
	overloadMiBMax   = 512
	// connectionMiBMax is what the manual allows for each NATS connection that sends a largest request. The NATS server
	// reads a whole message before the node's budget applies.
	connectionMiBMax = 1
)

// overload is a kind of large request.
type overload struct {
	name      string
	operation string // "" for a delivery
	body      string
	header    string
	natsConns int // 0 for HTTP
}

func overloads() []overload {
	steps := `{"name":"a","steps":[` + strings.Repeat("{},", 340_000) + `{}]}`
	item := `{"name":"i","function":"f","run_date_time":"2999-01-01T00:00:00Z","data":{"a":"` + strings.Repeat("x", 950) + `"}}`
	items := `{"items":[` + strings.Repeat(item+",", api.ManyMax-1) + item + `]}`
	var lines strings.Builder
	for n := range 120_000 {
		fmt.Fprintf(&lines, "%x:\r\n", n)
	}

	return []overload{
		{name: "cookie", operation: "user.me", header: "Cookie: " + strings.Repeat("x", 1_000_000) + "\r\n"},
		{name: "header-lines", operation: "user.me", header: lines.String()},
		{name: "steps", operation: "automation.create", body: steps},
		{name: "dates", operation: "calendar.create", body: `{"name":"c","dates":[` + strings.Repeat(`"",`, 340_000) + `""]}`},
		{name: "items", operation: "item.create_many", body: items},
		{name: "batch", body: "[" + strings.Repeat(`{"a":"`+strings.Repeat("x", 74)+`"},`, api.HookElementsMax-1) + "{}]"},
		{name: "long-batch", body: "[" + strings.Repeat("0,", api.HookBatchBytesMax/2-2) + "0]"},
		{name: "nats-items", operation: "item.create_many", body: items, natsConns: 4},
		{name: "nats-clients", operation: "item.create_many", body: items, natsConns: overloadRequests},
	}
}

// BenchmarkOverload sends a node 300 of the largest requests at once, of each kind and of all kinds together. It fails if
// the node takes more than 512 MiB plus 1 MiB for each NATS connection that sends, or if a schedule misses a second.
func BenchmarkOverload(b *testing.B) {
	useDefaultCollector(b)
	b.Setenv("GOMEMLIMIT", fmt.Sprint(overloadMiBMax*2/3, "MiB")) // as a node sets it in a container of that size

	for _, kind := range overloads() {
		b.Run(kind.name, func(b *testing.B) { runOverload(b, kind) })
	}
	b.Run("mixed", func(b *testing.B) { runOverload(b, overloads()...) })
}

func runOverload(b *testing.B, kinds ...overload) {
	p := cluster.New(b)
	p.Start()
	c := p.Client(api.Admin)
	create := func(entity string, fields map[string]string) (url string) {
		record, err := client.Call[struct {
			URL string `json:"url"`
		}](b.Context(), c, entity+".create", fields)
		if err != nil {
			b.Fatal(err)
		}
		return record.URL
	}
	create("function", map[string]string{"name": "f", "code": "def execute(current_user, **data): pass"})
	create("trigger", map[string]string{"name": "tick", "function": "f", "cron_schedule": "* * * * * *", "overlap": "allow"})
	hook := create("hook", map[string]string{"name": "h", "subject": "h", "each": "body"})
	awaitTicks(b, c)

	conns := map[int]*nats.Conn{}
	start := make(chan struct{})
	statuses := make([]string, overloadRequests)
	var senders sync.WaitGroup
	for n := range statuses {
		kind := kinds[n%len(kinds)]
		send := func() string { return kind.post(p, hook) }
		if kind.natsConns > 0 {
			nc := conns[n%kind.natsConns]
			if nc == nil {
				nc = p.Conn()
				conns[n%kind.natsConns] = nc
			}
			send = func() string { return kind.request(nc) }
		}

		senders.Go(func() {
			<-start
			statuses[n] = send()
		})
	}
	close(start)
	senders.Wait()

	counts := map[string]int{}
	for _, status := range statuses {
		counts[status]++
	}
	awaitTicks(b, c)
	reportPeaks(b, p, "node")

	mib := memoryOf(b, p, peak)
	b.Logf("%.0f MiB, responses: %v", mib, counts)
	if most := overloadMiBMax + len(conns)*connectionMiBMax; mib > float64(most) {
		b.Errorf("the node took more than %d MiB, with %d NATS connections", most, len(conns))
	}
}

// awaitTicks checks that the schedule gets a completed run for each second until now.
func awaitTicks(b *testing.B, c *client.Client) {
	type run struct {
		Due    time.Time  `json:"scheduled_for"`
		Status api.Status `json:"status"`
	}

	now := time.Now()
	var runs []run
	wait.Until(b, "the runs of the schedule have ended", func() bool {
		page, _ := client.Call[api.Page[run]](b.Context(), c, "run.list", map[string]any{"trigger": "tick", "limit": api.PageMax})
		runs = slices.DeleteFunc(slices.Clone(page.Records), func(r run) bool { return r.Due.After(now) })
		return len(runs) < len(page.Records) && !slices.ContainsFunc(runs, func(r run) bool { return !r.Status.Final() })
	})

	slices.SortFunc(runs, func(x, y run) int { return x.Due.Compare(y.Due) })
	for n, r := range runs {
		if r.Status != api.Completed || n > 0 && r.Due.Sub(runs[n-1].Due) != time.Second {
			b.Errorf("after %v comes %v, want a completed run for each second", runs[max(n-1, 0)], r)
		}
	}
}

// post writes the request itself: net/http would spend seconds on sorting the headers.
func (o overload) post(p *cluster.Process, hookURL string) (status string) {
	path := hookURL[strings.Index(hookURL, api.HookPath):]
	if o.operation != "" {
		path = "/api/" + strings.Replace(o.operation, ".", "/", 1)
	}

	conn, err := net.Dial("tcp", p.HTTP)
	if err != nil {
		return "none"
	}
	defer conn.Close()

	fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n", path, len(o.body))
	rest := io.MultiReader(strings.NewReader(o.header), strings.NewReader("\r\n"), strings.NewReader(o.body))
	io.CopyN(conn, rest, int64(len(o.header)+2+len(o.body))) // io.Copy would copy each string whole

	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return "none"
	}
	defer response.Body.Close()

	return fmt.Sprint(response.StatusCode)
}

func (o overload) request(nc *nats.Conn) (status string) {
	reply, err := nc.Request("belfry.api.admin."+o.operation, []byte(o.body), 30*time.Second)
	if err != nil {
		return "none"
	}
	if code := reply.Header.Get(api.HeaderErrorCode); code != "" {
		return code
	}
	return "200"
}
