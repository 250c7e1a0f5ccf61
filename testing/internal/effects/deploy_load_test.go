package effects_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// backlog is how many runs of a function are queued before each deploy.
const backlog = 20

// vendors deliver webhooks, and retry each until it gets 200.
type vendors struct {
	cancel  func()
	sending sync.WaitGroup
	lulls   atomic.Int32 // they send nothing while it is above 0

	mu           sync.Mutex
	acknowledged []string // the effects that they expect
}

func startVendors(n *node) *vendors {
	ctx, cancel := context.WithCancel(n.t.Context())
	v := &vendors{cancel: cancel}
	address := n.process.HTTP

	single := n.hook("single", fields{"id_from": "body.effect"})
	v.sending.Go(func() { v.send(ctx, address, single, 1) })

	batch := n.hook("batch", fields{"id_from": "body.effect"})
	n.do("hook.update", fields{"id": "batch", "each": "body"})
	v.sending.Go(func() { v.send(ctx, address, batch, 5) })
	return v
}

// send delivers events until ctx ends, size at a time. It sends every tenth delivery twice.
func (v *vendors) send(ctx context.Context, address, path string, size int) {
	for number := 0; ctx.Err() == nil; {
		time.Sleep(time.Duration(size) * 40 * time.Millisecond)
		if v.lulls.Load() > 0 {
			continue
		}

		var effects []string
		for element := range size {
			effects = append(effects, fmt.Sprintf("event %d/%d of delivery %d", element+1, size, number))
		}
		body := `{"effect":"` + strings.Join(effects, `"},{"effect":"`) + `"}`
		if size > 1 {
			body = "[" + body + "]"
		}

		if post(address, path, body) != http.StatusOK {
			continue
		}
		v.mu.Lock()
		v.acknowledged = append(v.acknowledged, effects...)
		v.mu.Unlock()

		number++
		if number%10 == 0 {
			post(address, path, body)
		}
	}
}

func (v *vendors) stop() (acknowledged []string) {
	v.cancel()
	v.sending.Wait()
	return v.acknowledged
}

// addWork fills the backlogs. At times it first cancels the work of extra functions, so that a deploy can prune them.
func (d *deployer) addWork() {
	if d.rand.IntN(3) == 0 {
		d.cancelWork("extra")
	}

	for _, function := range d.live.functions() {
		extra := strings.HasPrefix(function, "extra")

		switch dice := d.rand.IntN(4); {
		case strings.HasPrefix(function, "work"), extra && dice == 0:
			item := fields{"name": function, "function": function, "after": "0s", "data": fields{"seconds": 0.03}}
			if missing := backlog - d.countItems(function, api.Queued); missing > 0 {
				d.node.do("item.create_many", fields{"items": slices.Repeat([]fields{item}, missing)})
			}
		case extra && dice == 1:
			d.node.item(function, nil, fields{"after": "30d"})
		}
	}
}

func (d *deployer) countItems(function string, status api.Status) int {
	return ask[api.Counted](d.node, "item.count", fields{"function": function, "status": status}).Count
}

func (d *deployer) cancelWork(prefix string) {
	for _, function := range d.node.list("function") {
		if strings.HasPrefix(function.Name, prefix) {
			d.node.do("item.cancel_many", fields{"function": function.ID})
		}
	}
}

// pauseOrResume lets some pauses last through deploys that rename or replace their rule.
func (d *deployer) pauseOrResume() {
	switch dice := d.rand.IntN(8); dice {
	case 0, 1:
		d.node.do("rule.pause", fields{"id": d.live.records["rule"][dice].name, "keep_messages": true})
		d.paused = true
		d.counts["pauses"]++
	case 2, 3, 4:
		d.resumeRules()
	}
}

func (d *deployer) resumeRules() {
	for _, rule := range d.node.list("rule") {
		d.node.do("rule.resume", fields{"id": rule.ID})
	}
	d.paused = false
}

// drain lets the items of all deliveries run. With the open work gone, applies must prune all that had to stay.
func (d *deployer) drain() {
	d.cancelWork("work")
	d.cancelWork("extra")
	d.finishDeliveries()

	wait.Until(d.t, "only the records of the release are left", func() bool {
		d.deploy(d.live, 1)
		return len(d.node.definitions()) == len(d.live.definitions()) && len(d.node.list("function")) == len(d.live.code)
	})
}

// lull lets the next apply begin without open items, so that it can delete rules. Deliveries return in its middle.
func (d *deployer) lull(v *vendors) {
	v.lulls.Add(1)
	d.finishDeliveries()
	time.AfterFunc(time.Duration(d.rand.Float64()*float64(d.took)), func() { v.lulls.Add(-1) })
}

func (d *deployer) finishDeliveries() {
	d.resumeRules()

	for open := d.openDeliveries(); open > 0; open = d.openDeliveries() {
		wait.Until(d.t, "the items of deliveries run", func() bool { return d.openDeliveries() < open })
	}
}

func (d *deployer) openDeliveries() (open int) {
	for _, rule := range ask[api.Page[api.Rule]](d.node, "rule.list", fields{"limit": 1000}).Records {
		open += rule.Open
	}
	return open
}
