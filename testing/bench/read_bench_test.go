package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
)

// A read is repeated readTimes, or until readPatience is over. So a slow read does not prolong its benchmark.
const (
	readTimes    = 30
	readPatience = time.Second
)

// read is a request whose time a benchmark reports.
type read struct {
	name, verb, body string
	want             string // a part of the answer
}

// counted returns the answer of a count.
func counted(n int) string { return fmt.Sprintf(`{"count":%d}`, n) }

// measure reports how long a client waits for the answer. If the node refuses the request, measure logs that and reports
// no figure: an earlier release may lack a filter, and the other figures took minutes to prepare.
func (r read) measure(b *testing.B, nc *nats.Conn) {
	b.Helper()
	var took []time.Duration
	for began := time.Now(); len(took) < readTimes && time.Since(began) < readPatience; {
		start := time.Now()
		answer, err := ask(nc, r.verb, []byte(r.body))
		took = append(took, time.Since(start))
		if err != nil {
			b.Logf("%s is not measured: %v", r.name, err)
			return
		}
		if !bytes.Contains(answer, []byte(r.want)) {
			b.Fatalf("%s %s is answered with %.300s, want %s in it", r.verb, r.body, answer, r.want)
		}
	}
	report(b, r.name, took)
}

// measurePages measures the first page of a list, and the page after some others. The filter is the fields of a JSON
// object. A short list has no later page.
func measurePages(b *testing.B, nc *nats.Conn, name, verb, filter string) {
	b.Helper()
	const skipped, record = 5, `"id"`
	read{name, verb, "{" + filter + "}", record}.measure(b, nc)
	if filter != "" {
		filter += ","
	}
	var page struct {
		Next string `json:"next"`
	}
	for range skipped {
		answer, err := ask(nc, verb, fmt.Appendf(nil, `{%s"cursor":%q}`, filter, page.Next))
		if err == nil {
			err = json.Unmarshal(answer, &page)
		}
		if err != nil {
			b.Fatal(err)
		}
		if page.Next == "" {
			return
		}
	}
	read{name + "-later", verb, fmt.Sprintf(`{%s"cursor":%q}`, filter, page.Next), record}.measure(b, nc)
}
