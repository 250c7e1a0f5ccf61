package service

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
)

const diskFull = "disk full: make room"

// isFull reports whether an error says that the disk is full and nothing was stored.
func isFull(err error) bool {
	return api.Is(err, api.Unavailable) && strings.Contains(api.AsError(err).Message, diskFull)
}

// A leader with a full disk refuses changes. A standby with a full disk still forwards them.
func TestOnlyALeaderWithAFullDiskRefusesChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		c.nodes["b"].cfg.Scheduler.SetDiskFull(diskFull)
		item := c.must("b", "item.create", "", `{"name":"forwarded",`+inAnHour+`}`)
		c.nodes["a"].cfg.Scheduler.SetDiskFull(diskFull)
		for node := range c.nodes {
			if _, err := c.ask(node, "item.create", "", `{"name":"new",`+inAnHour+`}`); !isFull(err) {
				t.Errorf("a create at %s: error %v, want %q", node, err, diskFull)
			}
			if _, err := c.ask(node, "item.update", "", `{"id":"`+item+`"}`); err != nil {
				t.Errorf("an update at %s that changes nothing: %v", node, err)
			}
			if _, err := c.ask(node, "item.update", "", `{"id":"sci_0000000000000000"}`); !api.Is(err, api.NotFound) {
				t.Errorf("an update at %s of an unknown item: error %v, want %s", node, err, api.NotFound)
			}
		}
		if _, err := c.ask("b", "item.update_many", "", `{"name":"forwarded","set":{"by":"1d"}}`); !isFull(err) {
			t.Errorf("a change of many items: error %v, want %q", err, diskFull)
		}
		c.must("b", "item.cancel", "", `{"id":"`+item+`"}`)
	})
}

// The message names the data directory before the remedy.
func TestTheRemedyForAFullDiskSurvivesALongPath(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.nodes["a"].cfg.Scheduler.SetDiskFull(strings.Repeat("/directory", 25) + ": " + diskFull)

		if _, err := c.ask("a", "item.create", "", `{"name":"new",`+inAnHour+`}`); !isFull(err) {
			t.Errorf("got the error %v, want %q at its end", err, diskFull)
		}
	})
}

// The disk gets full while the log stores a commit. New requests are refused at once. The outcome of the commit is
// unknown, so its request gets the error timeout until the log can be written again.
func TestAFullDiskRefusesNewRequestsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		var log faultyLog
		c.start("a", log.faults())
		c.heartbeat()
		c.createFunction()
		log.set(func() { log.appendFault = memlog.Fault{Kind: memlog.Lost} })
		const first = `{"id":"sci_0000000000000001","name":"first",` + inAnHour + `}`
		if _, err := c.ask("a", "item.create", "r1", first); !api.Is(err, api.Timeout) {
			t.Fatalf("a create that the log does not confirm: error %v, want %s", err, api.Timeout)
		}
		c.nodes["a"].cfg.Scheduler.SetDiskFull(diskFull)
		began := time.Now()
		if _, err := c.ask("a", "item.create", "", `{"name":"new",`+inAnHour+`}`); !isFull(err) || time.Since(began) > 0 {
			t.Errorf("a new item: error %v after %v, want %q at once", err, time.Since(began), diskFull)
		}
		for _, id := range []string{"r1", "r2"} {
			if _, err := c.ask("a", "item.create", id, first); !api.Is(err, api.Timeout) {
				t.Errorf("the first item again, with the request id %s: error %v, want %s", id, err, api.Timeout)
			}
		}
		log.set(func() { log.appendFault = memlog.Fault{} })
		time.Sleep(time.Second)
		c.must("a", "item.create", "r1", first)
		c.checkLog()
	})
}
