package compare

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// fields are those of a request.
type fields map[string]any

// with returns a copy with another field.
func (f fields) with(name string, value any) fields {
	return merged(f, fields{name: value})
}

// page is what the comparison reads of the answer of a list.
type page struct {
	Records []record `json:"records"`
	Next    string   `json:"next"`
}

func decode[T any](t *testing.T, answer []byte) (v T) {
	t.Helper()
	if err := json.Unmarshal(answer, &v); err != nil {
		t.Fatalf("the answer %.300s cannot be read: %v", answer, err)
	}
	return v
}

// pair sends requests to two programs, and keeps the differences of their answers.
type pair struct {
	t             *testing.T
	before, after *nats.Conn
	user          string
	// answered and refused count the requests by verb.
	answered, refused map[string]int
	differences       map[string][]string // by verb
}

func newPair(t *testing.T, before, after *nats.Conn) *pair {
	return &pair{
		t: t, before: before, after: after, user: api.Admin,
		answered: map[string]int{}, refused: map[string]int{}, differences: map[string][]string{},
	}
}

// reply is the answer of one program.
type reply struct {
	code string // of the error; "" after a success
	body []byte
}

func (p *pair) send(nc *nats.Conn, verb string, in fields) reply {
	body, err := json.Marshal(in, json.Deterministic(true))
	if err != nil {
		return reply{code: err.Error()}
	}
	m, err := nc.Request("belfry.api."+p.user+"."+verb, body, wait.Timeout)
	if err != nil {
		p.t.Errorf("%s %s has no answer: %v", verb, body, err)
		return reply{code: err.Error()}
	}
	return reply{m.Header.Get(api.HeaderError), m.Data}
}

// tries is how often a request is sent before its answers count as different. The programs read their clocks at
// different moments, and a step of a timeline may end between them.
const tries = 3

// compare sends each program its request, and returns the replies.
func (p *pair) compare(verb string, toBefore, toAfter fields) (before, after reply) {
	var want, got []byte
	for range tries {
		began := time.Now()
		var sending sync.WaitGroup
		sending.Go(func() { before = p.send(p.before, verb, toBefore) })
		after = p.send(p.after, verb, toAfter)
		sending.Wait()
		if before.code == after.code && bytes.Equal(before.body, after.body) {
			want, got = nil, nil
			break
		}
		if want, got = masked(verb, before, began), masked(verb, after, began); bytes.Equal(want, got) {
			break
		}
	}
	if before.code == "" {
		p.answered[verb]++
	} else {
		p.refused[verb]++
	}
	if !bytes.Equal(want, got) {
		request, _ := json.Marshal(toAfter, json.Deterministic(true)) // send has reported an error
		p.differences[verb] = append(p.differences[verb], fmt.Sprintf("%s as %s: %s\n%s", verb, p.user, request, describe(want, got)))
	}
	return before, after
}

// ask compares the answers to one request.
func (p *pair) ask(verb string, in fields) { p.compare(verb, in, in) }

// pages compares all pages of a list, and returns the records of the earlier program. Each program gets its own cursor in
// the named field. If the cursors differ, this program also gets that of the earlier one, as after an upgrade.
func (p *pair) pages(verb, cursor string, in fields) (all []record) {
	for toBefore, toAfter := in, in; ; {
		known := len(p.differences[verb])
		before, after := p.compare(verb, toBefore, toAfter)
		if before.code != "" {
			return all
		}
		want := decode[page](p.t, before.body)
		if all = append(all, want.Records...); want.Next == "" {
			return all
		}
		toBefore = in.with(cursor, want.Next)
		toAfter = toBefore
		if len(p.differences[verb]) > known {
			continue
		}
		if own := decode[page](p.t, after.body).Next; own != want.Next {
			p.ask(verb, toBefore)
			toAfter = in.with(cursor, own)
		}
	}
}

var (
	date = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z`)
	// A cursor of a list is opaque, and may name the end of the log.
	listCursor = regexp.MustCompile(`\],"next":"[^"]+"`)
	// The end of the log depends on the events of the start.
	endOfLog = regexp.MustCompile(`"seq":\d+`)
)

// masked returns a reply without what depends on the process, or on the time since the request began.
func masked(verb string, r reply, began time.Time) []byte {
	body, ended := jsontext.Value(bytes.Clone(r.body)), time.Now()
	switch verb {
	case "item.list", "run.list":
		body = listCursor.ReplaceAll(body, []byte(`],"next":"more"`))
	case "run.retry_many":
		body = endOfLog.ReplaceAll(body, []byte(`"seq":"last"`))
	case "run.recent", "audit.events": // they have maps, whose order is random
		_ = body.Canonicalize() // an invalid answer stays as it is
	}
	body = date.ReplaceAllFunc(body, func(text []byte) []byte {
		at, err := time.Parse(time.RFC3339, string(text))
		for _, offset := range []time.Duration{0, -api.TimelineDefault, api.TimelineDefault, -api.FailuresDefault} {
			if now := at.Add(-offset); err == nil && !now.Before(began.Truncate(time.Millisecond)) && !now.After(ended) {
				return fmt.Append(nil, "now+", offset)
			}
		}
		return text
	})
	return append([]byte(r.code+" "), body...)
}

// describe shows two answers around their first difference.
func describe(want, got []byte) string {
	const around = 200 // bytes
	at := 0
	for at < min(len(want), len(got)) && want[at] == got[at] {
		at++
	}
	from := max(0, at-around)
	return fmt.Sprintf("  from byte %d on\n  before: %s\n  now:    %s", from, want[from:min(len(want), at+around)], got[from:min(len(got), at+around)])
}
