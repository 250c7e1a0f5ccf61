package service

import (
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// newBatchCluster is newHookCluster for lists.
func newBatchCluster(t *testing.T) (c *testCluster, url string) {
	c, url = newHookCluster(t)
	c.must("a", "hook.update", "", `{"id":"shop","each":"body"}`)
	return c, url
}

// batchOf returns a list of elements, in each of which # is its position.
func batchOf(count int, element string) string {
	elements := make([]string, count)
	for n := range elements {
		elements[n] = strings.ReplaceAll(element, "#", strconv.Itoa(n))
	}
	return "[" + strings.Join(elements, ",") + "]"
}

func (c *testCluster) hasCreatedItems(want int) {
	c.t.Helper()
	if got := strings.Count(c.wholeLog(), `"belfry.item.created"`); got != want {
		c.t.Errorf("got %d items, want %d", got, want)
	}
}

func TestEachElementBecomesAMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newHookCluster(t)
		defer c.stop()
		const batch = `[{"event":"delivered"},{"event":"bounce"}]`
		c.must("a", "rule.update", "", `{"id":"all","subject":"shop.bounce"}`)
		c.must("a", "hook.update", "", `{"id":"shop","subject_from":"body.items.0.event","id_from":""}`)

		answer, _ := c.deliver(url, batch, "")
		if !strings.Contains(answer, "--each body") || !strings.Contains(c.deliveries()[0].Note, "--each body") {
			t.Errorf("without each: got %s and %+v, want a note", answer, c.deliveries())
		}
		if _, err := c.deliver(url, batchOf(40_000, `{"event":"bounce"}`), ""); !api.Is(err, api.TooLarge) || !strings.Contains(err.Error(), "--each body") {
			t.Errorf("a large list without each: got %v", err)
		}

		c.must("a", "hook.update", "", `{"id":"shop","each":"body"}`)
		c.delivers(url, batch, "", `{"matched":true,"elements":2}`)
		c.delivers(url, batch, "", `{"matched":true,"repeated":true,"elements":2}`)
		c.delivers(url, `[]`, "", `{"matched":false}`)
		c.hasCreatedItems(1)

		c.must("a", "hook.update", "", `{"id":"shop","id_from":""}`)
		c.delivers(url, batch, "", `{"matched":true,"elements":2}`)
		c.delivers(url, batch, "", `{"matched":true,"elements":2}`)
		c.hasCreatedItems(3)
		c.checkLog()
	})
}

func TestAnUnsplitBatchNeedsAttentionUnlessARuleTakesItWhole(t *testing.T) {
	for options, want := range map[string]bool{
		`"subject_from":""`: false, `"subject_from":"","subject":"other"`: true, `"subject_from":"body.items.0.event"`: true,
	} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newHookCluster(t)
			defer c.stop()
			c.must("a", "rule.update", "", `{"id":"all","subject":["shop","shop.>"]}`)
			c.must("a", "hook.update", "", `{"id":"shop","id_from":"",`+options+`}`)

			_, err := c.deliver(url, `[{"event":"delivered"},{"event":"bounce"}]`, "")
			failures, _ := c.ask("a", "run.failures", "", `{}`)
			if err != nil || strings.Contains(string(failures), "set --each") != want {
				t.Errorf("%s: got %v and %s", options, err, failures)
			}
		})
	}
}

func TestAStandbyForwardsBatchesOfTheVendorsSizes(t *testing.T) {
	setting.Long(t)
	for _, size := range []int{159_000, 768 << 10, 3 << 20} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newBatchCluster(t)
			defer c.stop()

			c.delivers(url, batchOf(400, `{"type":"a","id":#,"text":"`+strings.Repeat("x", size/400)+`"}`), "", `{"matched":true,"elements":400}`)
			c.hasCreatedItems(400)

			for id := range c.nodes["b"].bodies.held.Range {
				t.Errorf("the standby still holds the body of %s", id)
			}
		})
	}
}

func TestBatchesBeyondTheLimitsAreRefusedAndListed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newBatchCluster(t)
		defer c.stop()

		c.refuses(url, "[]"+strings.Repeat(" ", api.HookBatchBytesMax), "", api.TooLarge)
		c.refuses(url, batchOf(api.HookElementsMax+1, "1"), "", api.TooLarge)
		if last := c.deliveries(); len(last) != 2 {
			t.Errorf("got the deliveries %+v", last)
		}
	})
}

func TestABadElementStopsNoOtherAndIsNotAcknowledged(t *testing.T) {
	for bad, code := range map[string]api.Code{
		`{"id":2}`: api.Invalid, `{"type":"a..b"}`: api.Invalid, `null`: api.Invalid, `{"type":"a","x":1,"x":2}`: api.Invalid,
		`{"type":"a","text":"` + strings.Repeat("x", api.MessageBytesMax) + `"}`: api.TooLarge,
	} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newBatchCluster(t)
			defer c.stop()

			for range 2 {
				_, err := c.deliver(url, `[{"type":"a","id":1},`+bad+`,{"type":"a"}]`, "")
				if !api.Is(err, code) || !strings.Contains(err.Error(), "accepted 2 of 3 elements, and refused element 2") {
					t.Errorf("%.40s: got %v", bad, err)
				}
				c.hasCreatedItems(2)
			}
		})
	}
}

func TestABatchContinuesAfterItsLeaderHasDied(t *testing.T) {
	for name, given := range map[string]struct {
		element, idFrom string
		outage          time.Duration
	}{
		"the vendor retries elements with ids":    {`{"type":"a","id":#}`, "body.id", 2 * api.HookWait},
		"the vendor retries elements without ids": {`{"type":"a"}`, "body.id", 2 * api.HookWait},
		"the standby retries without id_from":     {`{"type":"a"}`, "", 2 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, url := newBatchCluster(t)
				defer c.stop()
				c.must("a", "hook.update", "", `{"id":"shop","id_from":"`+given.idFrom+`"}`)

				var armed atomic.Bool
				var appends atomic.Int32
				c.start("c", memlog.Faults{BeforeAppend: func(string, string) (f memlog.Fault) {
					if armed.Load() && appends.Add(1) > 1 {
						f.Kind = memlog.Lost
					}
					return f
				}})
				c.elect("c")
				time.Sleep(time.Second)
				armed.Store(true)

				const count = api.ManyMax + 100
				done := make(chan error, 1)
				deliver := func() {
					_, err := c.deliver(url, batchOf(count, given.element), "")
					done <- err
				}
				go deliver()
				time.Sleep(500 * time.Millisecond)
				c.kill("c")
				if n := strings.Count(c.wholeLog(), `"belfry.item.created"`); n == 0 || n == count {
					t.Errorf("the leader died after %d items, not in the middle", n)
				}

				time.Sleep(given.outage)
				c.elect("a")
				if given.outage > api.HookWait {
					if err := <-done; !api.Is(err, api.Timeout) {
						t.Errorf("half a batch got %v", err)
					}
					deliver()
				}

				if err := <-done; err != nil {
					t.Error(err)
				}
				c.hasCreatedItems(count)
				c.checkLog()
			})
		})
	}
}

func TestElementsBeyondAFullKeyAreLeftToTheVendorsRetry(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c, url := newBatchCluster(t)
		defer c.stop()
		c.must("a", "rule.update", "", `{"id":"all","one_at_a_time":true}`)
		batch := batchOf(api.RuleCancelsMax+10, `{"type":"a","id":#}`)

		if _, err := c.deliver(url, batch, ""); !api.Is(err, api.Unavailable) {
			t.Errorf("got %v", err)
		}
		c.hasCreatedItems(api.RuleCancelsMax)

		c.must("a", "item.cancel_many", "", `{"name":"all"}`)
		c.delivers(url, batch, "", fmt.Sprintf(`{"matched":true,"elements":%d}`, api.RuleCancelsMax+10))
		c.hasCreatedItems(api.RuleCancelsMax + 10)
	})
}
