package service

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
)

// countedLog counts the commits that are read from a log.
type countedLog struct {
	eventlog.Log
	reads *atomic.Int64
}

func (l countedLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	l.reads.Add(1)
	return l.Log.Get(ctx, seq)
}

// countReads restarts the service of node a, and returns a function that fails if a line of a story reads more commits.
func (c *testCluster) countReads(ids storyIDs) func(most int64, line string) {
	log := countedLog{c.log, new(atomic.Int64)}
	c.readFrom("a", log)
	return func(most int64, line string) {
		c.t.Helper()
		log.reads.Store(0)
		if c.tellLine(line, ids); log.reads.Load() > most {
			c.t.Errorf("%.100s\nhas read %d commits, want at most %d", line, log.reads.Load(), most)
		}
	}
}

func TestASignalReadsOnlyTheNewStepsOfItsRun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		reads := r.countReads(storyIDs{"$r": r.id})
		for n := range 60 {
			r.waitFor(fmt.Sprint(n), "go")
			reads(4, `run.signal {"id":"$r","name":"go"} => {"steps":[`+strings.Repeat(`{},`, n)+fmt.Sprintf(`{"name":"%d"}]}`, n))
		}
	})
}

func TestAnItemThatHasCountedMessagesIsReadWithoutThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		ids := storyIDs{}
		reads := c.countReads(ids)
		c.tellLine(`rule.create {"name":"digest","subject":"a","function":"hello","key":"k","after":"1d","again":"keep"}`, ids)
		send := func(n int) {
			for range n {
				c.tellLine(`message.send {"subject":"a"}`, ids)
			}
		}
		c.tellLine(`message.send_many {"messages":[{"subject":"a"},{"subject":"a"}]}`, ids)
		send(49)
		c.tellLine(`item.update {"key":"k","priority":3} => {"id":"$item"}`, ids)
		send(49)
		const whole = `{"status":"Canceled","count":100,"priority":3,"revision":102}`
		reads(5, `item.cancel#c {"id":"$item"} => `+whole)
		reads(6, `item.cancel#c {"id":"$item"} => `+whole)
		reads(5, `item.list {} => {"records":[`+whole+`]}`)
		c.checkStates("a", "b")
	})
}

// lookups counts how often a node asks the log for its end.
type lookups struct {
	eventlog.Log
	n *atomic.Int64
}

func (l lookups) Info(ctx context.Context) (eventlog.Info, error) {
	l.n.Add(1)
	return l.Log.Info(ctx)
}

func TestARepeatedCreateManyWaitsForTheLogOnlyAFewTimes(t *testing.T) {
	for name, of := range map[string]struct{ request, item, between string }{
		"by its request id":     {request: "#r", item: `"name":"n%d"`},
		"by ids":                {item: `"name":"n","id":"sci_%022d"`},
		"by ids of ended items": {item: `"name":"n","id":"sci_%022d"`, between: `item.cancel_many {"name":"n"}`},
		"by keys":               {item: `"name":"n","key":"k%d"`},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t)
				defer c.stop()
				log := lookups{c.log, new(atomic.Int64)}
				c.startOn("a", log)
				c.heartbeat()
				c.createFunction()
				var items []string
				for n := range 100 {
					items = append(items, "{"+fmt.Sprintf(of.item, n)+","+inAnHour+"}")
				}
				create := "item.create_many" + of.request + ` {"items":[` + strings.Join(items, ",") + `]}`
				if c.tellLine(create, nil); of.between != "" {
					c.tellLine(of.between, nil)
				}
				log.n.Store(0)
				if c.tellLine(create+" => ={}", nil); log.n.Load() > 5 {
					t.Errorf("the repetition has asked the log for its end %d times, want at most 5", log.n.Load())
				}
			})
		})
	}
}
