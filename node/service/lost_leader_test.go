package service

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// forwardedChanges has requests that change something, and a part of their answers. They concern the items and runs of
// newBusyCluster.
var forwardedChanges = []struct{ verb, body, answer string }{
	{"item.create", `{"name":"new",` + inAnHour + `}`, `"name":"new"`},
	{"item.create_many", `{"items":[{"name":"new",` + inAnHour + `},{"name":"other",` + inAnHour + `}]}`, `"name":"other"`},
	{"item.cancel_many", `{"name":"old"}`, `{"matched":3,"canceled":3}`},
	{"run.cancel_many", `{"name":"old"}`, `{"matched":3,"canceled":3}`},
	{"item.update_many", `{"name":"old","set":{"by":"1d"}}`, `{"matched":3,"updated":3}`},
	{"function.run", `{"id":"hello"}`, `"status":"Queued"`},
	{"run.retry_many", `{"status":"Failed"}`, `"matched":2,"retried":2,`},
}

// newBusyCluster starts the nodes a, b and c, with three items and two failed runs. log makes the log of a fail.
func newBusyCluster(t *testing.T) (c *testCluster, log *faultyLog) {
	c, log = newTestCluster(t), new(faultyLog)
	c.start("a", log.faults())
	c.start("b", memlog.Faults{})
	c.start("c", memlog.Faults{})
	c.heartbeat()
	c.createFunction()
	time.Sleep(time.Minute) // the executor is lost, so that only the test ends runs
	c.createItems("old", 3)
	c.calledRuns(api.Admin, 2, command.EndedFailed)
	return c, log
}

// contents counts the items and runs by name, status and due time.
func (c *testCluster) contents() string {
	c.t.Helper()
	found := map[string]int{}
	for _, i := range c.listItems("b") {
		found[fmt.Sprint(i.Name, i.Status, i.RunDateTime)]++
	}
	for _, run := range c.listRuns("b", `"name":""`) {
		found[fmt.Sprint(run.Name, run.Status)]++
	}
	return fmt.Sprint(found)
}

// A standby forwards a change, and the leader dies. The standby answers as soon as another node leads, and the change is
// carried out once, with and without a request id.
func TestAChangeSurvivesTheDeathOfTheLeader(t *testing.T) {
	setting.Long(t)
	for _, change := range forwardedChanges {
		want := "" // what the cluster has after the change
		for _, death := range []struct {
			when    string
			arrives bool          // whether the request reaches the leader
			after   time.Duration // from the request to the death; 0 if the leader lives
			fault   memlog.Fault  // of the change
		}{
			{when: "never", arrives: true},
			{when: "before the request arrives", after: 1},
			{when: "before it stores the change", arrives: true, after: 100 * time.Millisecond, fault: memlog.Fault{Kind: memlog.Lost}},
			{when: "while it stores the change", arrives: true, after: 100 * time.Millisecond, fault: memlog.Fault{Kind: memlog.Delayed, Delay: 200 * time.Millisecond}},
			{when: "while it tries to store the change too late", arrives: true, after: 100 * time.Millisecond, fault: memlog.Fault{Kind: memlog.Delayed, Delay: 600 * time.Millisecond}},
			{when: "after it has stored the change", arrives: true, after: 100 * time.Millisecond},
		} {
			for _, id := range []string{"", "once"} {
				t.Run(change.verb+id+" and the leader dies "+death.when, func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						c, log := newBusyCluster(t)
						defer c.stop()
						c.onForward = func(_ *nats.Msg, before int) (bool, bool) {
							if before > 0 || death.after == 0 {
								return true, true
							}
							log.set(func() { log.appendFault = death.fault })
							go func() {
								time.Sleep(death.after)
								c.kill("a")
								time.Sleep(500*time.Millisecond - death.after)
								c.elect("c")
							}()
							return death.arrives, false
						}
						c.forwards = 0
						began := time.Now()
						answer, err := c.ask("b", change.verb, id, change.body)
						if took := time.Since(began); err != nil || !strings.Contains(string(answer), change.answer) || took > 550*time.Millisecond {
							t.Errorf("the answer is %s, %v after %v, want one with %s right after the election at 500 ms", answer, err, took, change.answer)
						}
						has := c.contents()
						if want = cmp.Or(want, has); has != want {
							t.Errorf("the cluster has %s, want %s", has, want)
						}
						c.checkLog()
					})
				})
			}
		}
	}
}

// faultyLog makes the log of a node fail, as long as its fields say.
type faultyLog struct {
	mu          sync.Mutex
	appendFault memlog.Fault
	readErr     error
	// readErrAfterAppend, if set, becomes readErr at the next append.
	readErrAfterAppend error
}

// set changes fields.
func (l *faultyLog) set(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}

func (l *faultyLog) faults() memlog.Faults {
	return memlog.Faults{
		BeforeRead: func() (err error) {
			l.set(func() { err = l.readErr })
			return err
		},
		BeforeAppend: func(string, string) (f memlog.Fault) {
			l.set(func() {
				f = l.appendFault
				if l.readErrAfterAppend != nil {
					l.readErr = l.readErrAfterAppend
				}
			})
			return f
		},
	}
}

// Another node is elected while the leader, which lives on, stores a change. The change moves on to the new leader and is
// carried out once, also if the former leader got it from the caller.
func TestAChangeMovesOnToTheNextLeader(t *testing.T) {
	for _, node := range []string{"a", "b"} {
		synctest.Test(t, func(t *testing.T) {
			c, log := newBusyCluster(t)
			defer c.stop()
			log.set(func() { log.appendFault = memlog.Fault{Kind: memlog.Delayed, Delay: 600 * time.Millisecond} })
			go func() {
				time.Sleep(200 * time.Millisecond)
				c.elect("c")
			}()
			c.must(node, "item.create", "", `{"name":"one",`+inAnHour+`}`)
			if n := c.countByName("b", "item")["one"]; n != 1 {
				t.Errorf("asked at %s, there are %d items, want 1", node, n)
			}
			c.checkLog()
		})
	}
}

// The leader has died or hands over, and a change waits for the next one. It is carried out if a node is elected in time.
// Else the answer is unavailable, and nothing is stored later.
func TestAChangeWaitsForALeader(t *testing.T) {
	for n, change := range forwardedChanges {
		for _, elected := range []time.Duration{2 * time.Second, 2 * deadline} {
			t.Run(fmt.Sprint(change.verb, " and a node is elected after ", elected), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c, _ := newBusyCluster(t)
					defer c.stop()
					before := c.contents()
					if n%2 == 0 {
						c.kill("a")
					} else if _, err := c.leader.cfg.Scheduler.HandOver(t.Context()); err != nil {
						t.Fatal(err)
					}
					go func() {
						time.Sleep(elected)
						c.elect("c")
					}()
					began := time.Now()
					answer, err := c.ask("b", change.verb, "", change.body)
					took := time.Since(began)
					if elected < deadline {
						if err != nil || !strings.Contains(string(answer), change.answer) || took > elected+300*time.Millisecond {
							t.Errorf("the answer is %s, %v after %v, want one with %s soon after the election", answer, err, took, change.answer)
						}
						return
					}
					if !api.Is(err, api.Unavailable) || took != deadline {
						t.Errorf("the answer is %s, %v after %v, want %s after %v", answer, err, took, api.Unavailable, deadline)
					}
					time.Sleep(elected)
					if after := c.contents(); after != before {
						t.Errorf("the cluster has %s, want what it had before: %s", after, before)
					}
				})
			})
		}
	}
}

// A former leader lags behind the log, and does not know yet that another node leads. It does not reject a change by its old
// state, but forwards it.
func TestAFormerLeaderDoesNotReject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		c.start("a", memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 300 * time.Millisecond }})
		c.start("b", memlog.Faults{})
		c.heartbeat()
		c.createFunction()
		c.elect("b")
		c.must("b", "function.create", "", `{"name":"later","code":"pass"}`)
		c.must("a", "item.create", "", `{"name":"one","function":"later","run_date_time":"2000-01-01T01:00:00Z"}`)
	})
}

// A change is stored, and then its record cannot be read. The answer is timeout, because unavailable would mean
// that nothing was stored.
func TestAStoredChangeThatCannotBeReadIsATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		var log faultyLog
		c.start("a", log.faults())
		c.heartbeat()
		c.createFunction()
		log.set(func() { log.readErrAfterAppend = errors.New("no leader") })
		if _, err := c.ask("a", "function.run", "", `{"id":"hello"}`); !api.Is(err, api.Timeout) {
			t.Errorf("error %v, want %s", err, api.Timeout)
		}
		log.set(func() { log.readErrAfterAppend, log.readErr = nil, nil })
		c.must("a", "run.get", "", `{"name":"hello"}`)
	})
}

// A request with an id is stored, and its record cannot be read for two seconds. The node waits and answers with
// the record. If the record never becomes readable, the error says that the request was carried out.
func TestARequestWithAnIDWaitsUntilItsRecordCanBeRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t)
		defer c.stop()
		var log faultyLog
		c.start("a", log.faults())
		c.heartbeat()
		c.createFunction()
		log.set(func() { log.readErrAfterAppend = errors.New("no leader") })
		go func() {
			time.Sleep(2 * time.Second)
			log.set(func() { log.readErrAfterAppend, log.readErr = nil, nil })
		}()
		begun := time.Now()
		c.must("a", "function.run", "request-1", `{"id":"hello"}`)
		if took := time.Since(begun); took < 2*time.Second {
			t.Errorf("the answer came after %v, want 2s or more", took)
		}
		log.set(func() { log.readErrAfterAppend = errors.New("no leader") })
		if _, err := c.ask("a", "function.run", "request-2", `{"id":"hello"}`); !api.Is(err, api.Timeout) || !strings.Contains(api.AsError(err).Message, "carried out") {
			t.Errorf("for a record that stays unreadable: error %v, want %s and \"carried out\"", err, api.Timeout)
		}
	})
}

// A leader does not answer, and the next one rejects the request. That is the answer at once. The request arrives late at the
// first leader, which was elected again and could carry it out by now: it does not.
func TestTheRejectionOfTheNextLeaderIsFinal(t *testing.T) {
	for _, request := range []struct{ verb, body, rejection string }{
		{"function.delete", `{"id":"hello"}`, "in_use"},
		{"item.create_many", `{"items":[{"name":"two","function":"later","run_date_time":"2000-01-01T01:00:00Z"}]}`, "not_found"},
		{"item.cancel_many", `{"function":"later"}`, "not_found"},
	} {
		t.Run(request.verb, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b", "c")
				defer c.stop()
				c.createFunction()
				item := c.must("a", "item.create", "", `{"id":"sci_0000000000000001","name":"one",`+inAnHour+`}`)
				shortPause()
				var late *nats.Msg
				c.onForward = func(m *nats.Msg, _ int) (bool, bool) {
					late = &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data}
					c.onForward = nil
					c.elect("c")
					return false, false
				}
				began := time.Now()
				answer, err := c.ask("b", request.verb, "", request.body)
				if got := fmt.Sprint(string(answer), err); !strings.Contains(got, request.rejection) || time.Since(began) > 50*time.Millisecond {
					t.Fatalf("the answer is %s after %v, want %s at once", got, time.Since(began), request.rejection)
				}
				c.heartbeat()
				c.must("c", "item.cancel", "", `{"id":"`+item+`"}`)
				c.must("c", "function.create", "", `{"name":"later","code":"pass"}`)
				c.must("c", "item.create", "", `{"name":"three","function":"later","run_date_time":"2000-01-01T01:00:00Z"}`)
				c.elect("a")
				before := c.lastSeq()
				c.handlers["belfry.node.a."](late)
				if after := c.lastSeq(); after != before {
					t.Error("the rejected request was carried out")
				}
			})
		})
	}
}

// A leader is still checking code when another node is elected, which rejects the function. Then the first one is elected
// again, and does not store the function.
func TestASlowCheckDoesNotOutliveAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		c.onCheck = func() {
			c.onCheck = nil
			go c.elect("c")
			time.Sleep(time.Second)
		}
		if _, err := c.ask("b", "function.create", "", `{"name":"hello","code":"pass # 2"}`); !api.Is(err, api.AlreadyExists) {
			t.Fatalf("a second function with the same name: error %v, want %s", err, api.AlreadyExists)
		}
		c.must("c", "function.delete", "", `{"id":"hello"}`)
		c.elect("a")
		time.Sleep(time.Second)
		if all := c.countByName("a", "function"); len(all) != 0 {
			t.Errorf("the functions are %v, want none", all)
		}
	})
}
