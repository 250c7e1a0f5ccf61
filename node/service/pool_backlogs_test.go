package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// wantBacklogs compares the pools of each node, as "ID due/blocked age".
func (c *testCluster) wantBacklogs(want ...string) {
	c.t.Helper()
	shortPause()

	for node, s := range c.nodes {
		queues, err := s.PoolBacklogs()

		var got []string
		for _, q := range queues {
			var age time.Duration
			if q.OldestDue != 0 {
				age = time.Since(q.OldestDue.Std())
			}
			got = append(got, fmt.Sprintf("%s %d/%d %dm", q.ID, q.Due, q.Blocked, age/time.Minute))
		}

		slices.Sort(got)
		if !slices.Equal(got, want) {
			c.t.Errorf("at %s: got %s, %v; want %s", node, strings.Join(got, ", "), err, strings.Join(want, ", "))
		}
	}
}

func TestTheBacklogOfAPoolHasTheRunsThatAnotherExecutorWouldStart(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", taskAdd)
		c.must("a", "function.create", "", `{"name":"paused","task":{"name":"shop.paused","app":"shop.celery"}}`)
		c.must("a", "function.pause", "", `{"id":"paused"}`)
		time.Sleep(time.Minute)
		c.wantBacklogs("app:default 0/0 0m", "code:default 0/0 0m")

		c.must("a", "item.create", "", `{"name":"old","function":"paused","after":"0s"}`)
		time.Sleep(10 * time.Minute)
		c.must("a", "item.create", "", `{"name":"due","function":"add","after":"0s"}`)
		c.must("a", "item.create", "", `{"name":"typo","function":"add","after":"0s","pool":"mial"}`)
		time.Sleep(2 * time.Minute)
		c.wantBacklogs("app:default 1/1 2m", "app:mial 1/0 2m", "code:default 0/0 0m")

		c.must("a", "item.cancel", "", `{"id":"typo"}`)
		time.Sleep(20 * time.Minute)
		c.announceApp("s1", "shop.celery", "default", "shop.other")
		c.wantBacklogs("app:default 0/2 0m", "code:default 0/0 0m")

		c.announceApp("s1", "shop.celery", "default", "shop.add")
		c.wantBacklogs("app:default 1/1 22m", "code:default 0/0 0m")
	})
}

func TestEachApplicationOfAPoolNeedsItsOwnExecutor(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", taskAdd)
		c.must("a", "item.create", "", `{"name":"due","function":"add","after":"0s"}`)
		time.Sleep(2 * time.Minute)

		c.announceApp("c1", "crm", "default", "crm.call")
		c.wantBacklogs("app:default 1/0 2m", "code:default 0/0 0m")
	})
}

func TestTheBacklogOfAPoolEndsAtTheConcurrencyOfItsLimit(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", taskAdd)
		c.must("a", "function.create", "", `{"name":"sub","task":{"name":"shop.sub","app":"shop.celery"}}`)
		c.must("a", "limit.create", "", `{"name":"sums","functions":["add","sub"],"concurrency":3}`)
		for range 5 {
			c.must("a", "item.create", "", `{"name":"due","function":"add","after":"0s"}`)
			c.must("a", "item.create", "", `{"name":"due","function":"sub","after":"0s"}`)
		}
		c.wantBacklogs("app:default 3/7 0m", "code:default 0/0 0m")

		running := &byHand{testCluster: c, id: c.must("a", "item.create", "", `{"name":"running","function":"add","after":"0s"}`)}
		running.claim()
		c.wantBacklogs("app:default 2/8 0m", "code:default 0/0 0m")
	})
}

func TestTheBacklogOfAPoolEndsAtTheConcurrencyOfEachGroup(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"group_by":"data.shop","group_concurrency":2}`)
		create := func(shop string) string {
			return c.must("a", "item.create", "", `{"name":"due","function":"hello","after":"0s","data":{"shop":"`+shop+`"}}`)
		}

		running := &byHand{testCluster: c, id: create("large")}
		running.claim()
		for range 5 {
			create("large")
		}
		create("small")

		c.wantBacklogs("code:default 2/4 0m")
	})
}

func TestAPausedLimitNeedsNoExecutor(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", taskAdd)
		c.must("a", "limit.create", "", `{"name":"sums","functions":["add"],"concurrency":1}`)
		c.must("a", "limit.pause", "", `{"id":"sums"}`)
		c.must("a", "item.create", "", `{"name":"due","function":"add","after":"0s"}`)
		c.wantBacklogs("app:default 0/1 0m", "code:default 0/0 0m")

		c.must("a", "limit.resume", "", `{"id":"sums"}`)
		c.wantBacklogs("app:default 1/0 0m", "code:default 0/0 0m")
	})
}
