package service

import (
	"encoding/json/jsontext"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// reads has the fields of a request for each read that can be strong. Without an entry, a read gets no fields.
func reads() map[string]string {
	fields := map[string]string{
		"function.get": `"name":"hello"`, "function.list": ``, "function.count": ``, "function.versions": `"name":"hello"`, "function.templates": ``, "function.parameters": ``, "function.lock": `"code":"x"`,
		"function.callers": ``,
		"user.get":         `"id":"admin"`, "user.list": ``, "user.count": ``, "user.token_list": ``, "user.roles": ``,
		"automation.get": `"name":"welcome"`, "automation.list": ``, "automation.count": ``,
		"rule.get": `"name":"follow up"`, "rule.list": ``, "rule.count": ``, "rule.messages": `"id":"rul_1234567890123456"`, "message.unmatched": ``,
		"hook.get": `"name":"shop"`, "hook.list": ``, "hook.count": ``, "hook.deliveries": `"id":"hok_1234567890123456"`,
		"limit.get": `"name":"shops"`, "limit.list": ``, "limit.count": ``, "calendar.get": `"name":"bank"`, "calendar.list": ``, "calendar.count": ``,
		"trigger.ledger": `"id":"daily"`,
		"trigger.get":    `"name":"daily"`, "trigger.list": `"function":"hello"`, "trigger.count": `"function":"hello"`, "trigger.preview": `"id":"sts_1234567890123456"`,
		"item.search": `"text":"one"`, "run.search": `"text":"hello"`,
		"item.get": `"name":"one"`, "item.list": `"function":"hello"`, "item.count": `"function":"hello"`,
		"run.get": `"name":"hello"`, "run.list": `"function":"hello"`, "run.count": `"function":"hello"`, "run.timeline": ``, "run.queues": ``, "run.recent": `"triggers":["sts_1234567890123456"]`, "run.stats": ``, "run.queue_history": ``, "run.failures": ``, "run.logs": `"name":"hello"`,
		"cluster.status":    ``,
		"cluster.executors": ``,
		"cluster.settings":  ``,
		"run.family":        `"id":"sci_1234567890123456"`,
		"run.files":         `"name":"hello"`,
		"audit.events":      `"entity":"function"`, "audit.at": `"id":"sts_1234567890123456","seq":99`, "audit.records": ``, "audit.verify": ``, "audit.seal": ``,
	}
	for _, operation := range api.Operations() {
		if _, listed := fields[operation.Name]; !listed && operation.Has(api.TraitRead) {
			fields[operation.Name] = ``
		}
	}

	delete(fields, "cluster.backup") // it reads the stream, and no state
	delete(fields, "rule.test")      // it stands for a change, and takes the fields of one
	delete(fields, "run.read_file")  // it needs the stream of files
	return fields
}

// newReadCluster starts the nodes a and b, and creates at a what reads returns.
func newReadCluster(t *testing.T, ofB memlog.Faults) *testCluster {
	c := newTestCluster(t, "a")
	c.start("b", ofB)
	c.heartbeat()
	c.createFunction()
	c.must("a", "automation.create", "", `{"name":"welcome","steps":[{"name":"first","function":"hello"}]}`)
	c.must("a", "trigger.create", "", `{"id":"sts_1234567890123456","name":"daily","cron_schedule":"@daily","function":"hello"}`)
	c.must("a", "rule.create", "", `{"id":"rul_1234567890123456","name":"follow up","subject":"lead.created","function":"hello"}`)
	c.must("a", "hook.create", "", `{"id":"hok_1234567890123456","name":"shop","subject":"shop"}`)
	c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"concurrency":5}`)
	c.must("a", "calendar.create", "", `{"name":"bank","closed":["sun"]}`)
	c.must("a", "item.create", "", `{"id":"sci_1234567890123456","name":"one",`+inAnHour+`}`)
	c.must("a", "function.run", "", `{"id":"hello"}`)
	return c
}

// withoutTimes removes the times and the ids of verifications from an answer, so that it can be compared with one of
// another moment.
func withoutTimes(answer jsontext.Value) string {
	return regexp.MustCompile(`"(1999|2000)-[^"]+"|"ver_[^"]+"|"(took|delay)_ms":[0-9]+`).ReplaceAllString(string(answer), "")
}

// A standby lags behind the log. All the same, each verb that reads answers there as at the leader, with everything that
// was acknowledged before.
func TestAStandbyReadsWhatWasAcknowledged(t *testing.T) {
	for verb, fields := range reads() {
		if verb == "audit.verify" || verb == "cluster.status" || verb == "cluster.settings" { // they answer what the node itself does
			continue
		}
		t.Run(verb, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newReadCluster(t, memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 100 * time.Millisecond }})
				defer c.stop()
				standby, failed := c.ask("b", verb, "", `{`+fields+`}`)
				leader, refused := c.ask("a", verb, "", `{`+fields+`}`)
				if withoutTimes(standby) != withoutTimes(leader) || fmt.Sprint(failed) != fmt.Sprint(refused) {
					t.Errorf("the standby answers\n  %s, %v\nthe leader answers\n  %s, %v", standby, failed, leader, refused)
				}
			})
		})
	}
}

// Each verb that reads takes the field strong. A standby is cut off from the log and does not know it. It forwards a strong
// read to the leader, which appends one marker to the log, so that the answer is current (property P3 in
// testing/README.md). A normal read appends nothing.
func TestEveryReadCanBeStrong(t *testing.T) {
	setting.Long(t)
	for verb, fields := range reads() {
		t.Run(verb, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newReadCluster(t, memlog.Faults{
					Past: func() uint64 { return 1 }, BeforeDeliver: func(uint64) time.Duration { return time.Hour },
				})
				defer c.stop()
				before := countMarkers(c)
				_, _ = c.ask("b", verb, "", `{`+fields+`}`)
				if n := countMarkers(c) - before; n != 0 {
					t.Errorf("a normal read appended %d markers, want none", n)
				}
				strong, err := c.ask("b", verb, "", strings.Replace(`{"strong":true,`+fields+`}`, ",}", "}", 1))
				if n := countMarkers(c) - before; n != 1 {
					t.Errorf("a strong read appended %d markers, want 1", n)
				}
				if want, _ := c.ask("a", verb, "", `{`+fields+`}`); err != nil || withoutTimes(strong) != withoutTimes(want) {
					t.Errorf("the strong read answers\n  %s, %v, want\n  %s", strong, err, want)
				}
				c.checkLog()
			})
		})
	}
}

// countMarkers returns the number of markers in the log.
func countMarkers(c *testCluster) (n int) {
	c.t.Helper()
	c.eachCommit(func(m eventlog.Message) { n += strings.Count(string(m.Body), "belfry.node.marked") })
	return n
}

// A leader of the log that was cut off lacks the newest events. A node that reads from it refuses audit.events
// instead of leaving those events out.
func TestAuditEventsAreRefusedWhileTheLogIsOutdated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		var past atomic.Uint64
		c.start("a", memlog.Faults{Past: past.Load})
		c.start("b", memlog.Faults{Past: past.Load})
		c.heartbeat()
		c.createFunction()
		shortPause()
		for _, body := range []string{`{}`, `{"strong":true}`, `{"since":"2000-01-01T00:00:00Z"}`, `{"after":"1"}`} {
			past.Store(1)
			if answer, err := c.ask("b", "audit.events", "", body); !api.Is(err, api.Unavailable) {
				t.Errorf("audit.events %s from an outdated log answers %s, %v, want %s", body, answer, err, api.Unavailable)
			}
			past.Store(0)
			if answer, err := c.ask("b", "audit.events", "", body); err != nil || !strings.Contains(string(answer), "function.created") {
				t.Errorf("audit.events %s answers %s, %v, want the event function.created", body, answer, err)
			}
		}
	})
}
