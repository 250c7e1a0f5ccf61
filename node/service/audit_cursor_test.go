package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// distantLog counts its reads, each of which takes some time.
type distantLog struct {
	eventlog.Log
	delay time.Duration
	reads atomic.Int64
}

func (l *distantLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	l.reads.Add(1)
	select {
	case <-time.After(l.delay):
		return l.Log.Get(ctx, seq)
	case <-ctx.Done():
		return eventlog.Message{}, ctx.Err()
	}
}

// fillAuditLog stores 23 events of variables, also of deleted ones, between those of items.
func (c *testCluster) fillAuditLog() {
	c.createFunction()
	for n := range 20 {
		c.must("a", "item.create", "", `{"name":"i",`+inAnHour+`}`)
		c.tellLine(fmt.Sprintf(`variable.set {"name":"MODE","value":"%d"}`, n), nil)
		if n == 3 {
			c.tellLine(`variable.set {"name":"GONE","value":"x"}`, nil)
			c.tellLine(`variable.delete {"name":"GONE"}`, nil)
			c.tellLine(`variable.delete {"name":"MODE"}`, nil)
		}
	}
}

func TestAuditEventsOfAKindCostOnlyTheirCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.fillAuditLog()
		log := &distantLog{Log: c.nodes["a"].cfg.Log}
		c.readFrom("a", log)

		for _, order := range []string{"", `,"newest":true`} {
			log.reads.Store(0)
			if found := c.auditEvents(`,"entity":"function"` + order); len(found) != 1 || log.reads.Load() > 2 {
				t.Errorf("%d events of functions%s cost %d reads", len(found), order, log.reads.Load())
			}
			if found := c.auditEvents(`,"entity":"variable"` + order); len(found) != 23 {
				t.Errorf("got %d events of variables%s, want 23", len(found), order)
			}
		}
	})
}

// auditEventsAsClients reads large pages. Like released clients, it ends at a cursor that stays the same.
func (c *testCluster) auditEventsAsClients(filter string) (ids []string) {
	c.t.Helper()
	for after := ""; ; {
		answer, refusal := c.ask("a", "audit.events", "", fmt.Sprintf(`{"after":%q%s}`, after, filter))
		var page api.AuditPage
		if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
			c.t.Fatalf("audit.events %s: %v, %v", filter, refusal, err)
		}

		for _, event := range page.Events {
			ids = append(ids, field(c.t, event, "id"))
		}
		if page.Next == "" || page.Next == after {
			return ids
		}
		after = page.Next
	}
}

func TestASlowSearchOfTheAuditLogReturnsPartialPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.fillAuditLog()

		wanted := map[string][]string{}
		for _, filter := range []string{`,"verbs":["deleted"]`, `,"entity":"item"`, `,"entity":"variable"`, `,"id":"var_MODE"`} {
			for _, order := range []string{"", `,"newest":true`} {
				wanted[filter+order] = c.auditEventsAsClients(filter + order)
			}
		}

		c.readFrom("a", &distantLog{Log: c.nodes["a"].cfg.Log, delay: 600 * time.Millisecond})
		for filter, want := range wanted {
			if got := c.auditEventsAsClients(filter); len(got) == 0 || !slices.Equal(got, want) {
				t.Errorf("with %s, got %v, want %v", filter, got, want)
			}
		}
	})
}
