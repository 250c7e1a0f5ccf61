package sim

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// limitedFunctions are the functions of the limit. Only their runs snooze. The judge bounds the lateness of all others.
func limitedFunctions() []string { return []string{"sync", "refund"} }

// limitID is the id of the world's limit.
const limitID = "lim_0000000000000001"

// drawLimit draws all fields of the limit. Some rates have periods that outlast a failover.
func (c *client) drawLimit() map[string]any {
	rng := c.random
	rate := func() string {
		return fmt.Sprintf("%d/%v", 1+rng.number(3), pick(rng, []time.Duration{1, 4, 30})*c.w.plan.scale)
	}
	in := map[string]any{
		"id": limitID, "name": "api", "functions": limitedFunctions()[:1+min(rng.number(4), 1)],
		"concurrency": pick(rng, []any{nil, 1, 2}), "rate": nil, "burst": 0, "group_by": nil, "group_concurrency": nil, "group_rate": nil,
	}
	if !rng.oneIn(3) {
		in["rate"], in["burst"] = rate(), pick(rng, []int{0, 0, 2})
	}
	if !rng.oneIn(4) {
		in["group_by"], in["group_concurrency"], in["group_rate"] = pick(rng, []string{"data.shop", "data.shop", "user.id"}), pick(rng, []any{nil, 1}), pick(rng, []any{nil, rate()})
	}
	return in
}

func (c *client) askOfLimit(verb string, in map[string]any) (ok bool) {
	body, _ := json.Marshal(in, json.Deterministic(true)) // plain values
	_, ok = c.ask(command{verb: "limit." + verb, entity: "limit", id: limitID, in: jsontext.Value(body)})
	return ok
}

// changeLimit changes or pauses the limit. Each pause ends by itself.
func (c *client) changeLimit() {
	switch rng := c.random; rng.number(4) {
	case 0:
		c.askOfLimit("pause", map[string]any{"id": limitID, "until": c.timeIn(rng.between(0, 30*c.w.plan.scale))})
	case 1:
		c.askOfLimit("resume", map[string]any{"id": limitID, "group": pick(rng, []any{nil, "a"})})
	default:
		c.askOfLimit("update", c.drawLimit())
	}
}

// createLimited creates some items of the limit's functions, which are due at one moment.
func (c *client) createLimited() {
	rng, at := c.random, c.timeIn(c.random.between(0, 10*c.w.plan.scale))
	for range 2 + rng.number(4) {
		in := api.ItemInput{
			Name: text("item"), RunDateTime: &at, Function: &api.RefInput{IDOrName: pick(rng, limitedFunctions())},
			Data: fmt.Appendf(nil, `{"shop":%q}`, pick(rng, []string{"a", "b"})), StartWithin: c.startWithin(),
		}
		if id, ok := c.ask(command{verb: "item.create", entity: "item", in: in}); ok {
			c.items = append(c.items, id)
		}
	}
}

func (c *client) startWithin() *string {
	return pick(c.random, []*string{nil, nil, nil, text(10 * c.w.plan.scale)})
}

// widenLimit lets the backlog of the limit end in time. The limit stays, so a run that its queue has lost is found.
func (w *World) widenLimit() {
	for range 50 {
		if w.clients[0].askOfLimit("update", map[string]any{"id": limitID, "rate": "100/1s", "group_rate": nil, "concurrency": 4}) {
			return
		}
	}
	w.fail("the limit cannot be changed, although all faults have ended")
}

// drawSnooze turns an outcome into a snooze.
func (w *World) drawSnooze(o *wire.Outcome, rng *random) {
	o.Kind, o.Result, o.Error = wire.Failed, nil, &wire.Error{Type: "Snooze", Message: "later"}
	o.Snooze = pick(rng, []wire.Snooze{wire.SnoozeGroup, wire.SnoozeLimit, wire.SnoozeRun})
	o.RetryAfterMS = rng.between(time.Millisecond, 10*w.plan.scale).Milliseconds()
}
