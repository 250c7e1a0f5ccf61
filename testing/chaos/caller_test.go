//go:build linux

package chaos

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/history"
	"github.com/belfryhq/belfry/testing/wait"
)

// caller is a client that sends one random request after the other.
type caller struct {
	name    string
	client  *client.Client
	random  *rand.Rand
	answers *answers
	journal string // the file in which functions record their runs

	asked                      int      // requests so far
	items, triggers, functions []string // ids of records that it created
}

const (
	// answerTimeout is how long a caller waits for an answer.
	answerTimeout = 4 * time.Second
	// triesMax is how often a caller sends a request until it knows the outcome.
	triesMax = 3
	// triggersMax bounds the triggers of one caller.
	triggersMax = 4
)

// connect returns a caller that is connected to a node.
func connect(t *testing.T, p *cluster.Process, a *answers, name, journal string, seed uint64) *caller {
	t.Helper()
	c, err := client.Connect(wait.Context(t), client.Config{URL: p.URL, Timeout: answerTimeout / 2})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return &caller{name: name, client: c, random: rand.New(rand.NewPCG(seed, uint64(len(name)))), answers: a, journal: journal}
}

// answer has the fields that all records have.
type answer struct {
	ID       string `json:"id"`
	Revision uint64 `json:"revision"`
	Seq      uint64 `json:"seq"`
	Status   string `json:"status"`
	Active   *bool  `json:"active"`
}

// status returns the status as eventlog/check names it.
func (a *answer) status() string {
	switch {
	case a.Active != nil && *a.Active:
		return "active"
	case a.Active != nil:
		return "paused"
	}
	return a.Status
}

// ask sends a request, and retries while the outcome is unknown. It returns the id of the record, or "" if the request
// failed. If a create names the id of the record, each retry has a new request id, so the node must recognize the retry
// by the id of the record.
func (c *caller) ask(ctx context.Context, entity, verb string, request map[string]any) string {
	c.asked++
	id := fmt.Sprintf("%s-%d", c.name, c.asked)
	namesRecord := verb == "create" && request["id"] != nil
	for try := range triesMax {
		if namesRecord {
			id = fmt.Sprintf("%s-%d-%d", c.name, c.asked, try)
		}
		o := c.once(ctx, entity, verb, id, request)
		switch o.Outcome {
		case check.Acknowledged:
			return o.ID
		case check.Refused:
			return ""
		case check.Unavailable, check.Unknown:
		}
		if ctx.Err() != nil {
			return ""
		}
	}
	return ""
}

// once sends a request without a retry, and records the answer.
func (c *caller) once(ctx context.Context, entity, verb, request string, body map[string]any) check.Op {
	o := check.Op{Client: c.name, Verb: entity + "." + verb, Entity: entity, Request: request, Invoked: time.Now()}
	o.ID, _ = body["id"].(string)
	if o.Read = verb == "get"; o.Read {
		o.Request = ""
		o.Strong, _ = body["strong"].(bool)
	}
	limited, cancel := context.WithTimeout(client.WithRequestID(ctx, request), answerTimeout)
	defer cancel()
	raw, err := c.client.Ask(limited, entity, verb, body)
	o.Returned = time.Now()
	var got answer
	if err == nil {
		err = json.Unmarshal(raw, &got)
	}
	if o.Outcome = history.OutcomeOf(err); o.Outcome == check.Acknowledged {
		o.ID, o.Revision, o.Seq, o.Status = got.ID, got.Revision, got.Seq, got.status()
		if verb == "run" {
			o.Entity = "run"
		}
	}
	c.answers.add(o, err)
	return o
}

// work sends requests until the context ends.
func (c *caller) work(ctx context.Context) {
	for ctx.Err() == nil {
		c.act(ctx)
		select {
		case <-time.After(time.Duration(c.random.IntN(150)) * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// act sends one random request.
func (c *caller) act(ctx context.Context) {
	switch dice := c.random.IntN(100); {
	case dice < 45:
		c.createItem(ctx, c.soon())
	case dice < 49:
		c.ask(ctx, "function", "run", map[string]any{"id": c.function(), "data": c.data()})
	case dice < 53:
		c.changeFunction(ctx)
	case dice < 60:
		// The log verifier expects an event for each update, and the random time may be the one that the item has.
		name := fmt.Sprint("item ", c.asked)
		c.askAboutOne(ctx, c.items, "item", "update", map[string]any{"name": name, "run_date_time": stamp(c.soon())})
	case dice < 66:
		c.askAboutOne(ctx, c.items, "item", "cancel", nil)
	case dice < 72:
		c.createTrigger(ctx)
	case dice < 78:
		c.askAboutOne(ctx, c.triggers, "trigger", "pause", nil)
	case dice < 84:
		c.askAboutOne(ctx, c.triggers, "trigger", "resume", nil)
	case dice < 87:
		c.askAboutOne(ctx, c.triggers, "trigger", "update", map[string]any{"cron_schedule": c.schedule()})
	case dice < 89:
		c.askAboutOne(ctx, c.triggers, "trigger", "run", nil)
	case dice < 91:
		c.deleteOne(ctx, &c.triggers, "trigger")
	case dice < 94:
		c.askAboutOne(ctx, c.triggers, "trigger", "get", map[string]any{"strong": c.random.IntN(2) == 0})
	default:
		c.askAboutOne(ctx, c.items, "item", "get", map[string]any{"strong": c.random.IntN(2) == 0})
	}
}

// askAboutOne sends a request about one of the last 20 records of a list.
func (c *caller) askAboutOne(ctx context.Context, ids []string, entity, verb string, more map[string]any) {
	if len(ids) == 0 {
		return
	}
	body := map[string]any{"id": ids[len(ids)-1-c.random.IntN(min(20, len(ids)))]}
	for k, v := range more {
		body[k] = v
	}
	c.ask(ctx, entity, verb, body)
}

func (c *caller) createItem(ctx context.Context, due time.Time) string {
	body := map[string]any{
		"name": "item", "run_date_time": stamp(due), "function": c.function(), "data": c.data(),
		"retry": map[string]any{"max_attempts": 3, "backoff": "1s", "max_backoff": "2s"},
	}
	if c.random.IntN(3) == 0 {
		body["id"] = fmt.Sprintf("sci_%s%020d", c.name, c.asked)
	}
	id := c.ask(ctx, "item", "create", body)
	if id != "" {
		c.items = append(c.items, id)
	}
	return id
}

func (c *caller) createTrigger(ctx context.Context) {
	if len(c.triggers) >= triggersMax {
		return
	}
	id := c.ask(ctx, "trigger", "create", map[string]any{
		"name": "trigger", "cron_schedule": c.schedule(), "time_zone": []string{"UTC", "Europe/Berlin", "Pacific/Chatham"}[c.random.IntN(3)], "function": c.function(), "data": c.data(),
		"overlap": []string{"skip", "allow"}[c.random.IntN(2)], "catch_up": []string{"latest", "none"}[c.random.IntN(2)],
	})
	if id != "" {
		c.triggers = append(c.triggers, id)
	}
}

func (c *caller) schedule() string {
	return []string{"* * * * * *", "*/2 * * * * *", "1-59/3 * * * * *", "@every 5s", "* * * * *"}[c.random.IntN(5)]
}

// soon returns a time up to five seconds from now, or up to one second ago.
func (c *caller) soon() time.Time {
	return time.Now().Add(time.Duration(c.random.IntN(6000)-1000) * time.Millisecond)
}

// data returns the data of a run. In a few cases it makes the run long, lets it fail, or is large.
func (c *caller) data() map[string]any {
	d := map[string]any{"journal": c.journal}
	switch c.random.IntN(20) {
	case 0:
		d["seconds"] = 1 + 2*c.random.Float64()
	case 1:
		d["fail"] = 1 + c.random.IntN(3)
	case 2:
		d["note"] = strings.Repeat("x", 8000)
	}
	return d
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }
