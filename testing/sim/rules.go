package sim

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// drawKey returns one of few keys, so that callers, rules and functions often use the same one.
func drawKey(rng *random) string { return fmt.Sprint("lead/", rng.number(4)) }

// key returns a key and a value of again for one create in three; else "".
func (c *client) key() (key, again string) {
	if !c.random.oneIn(3) {
		return "", ""
	}
	return drawKey(c.random), pick(c.random, []string{"refuse", "keep", "replace", "replace"})
}

// rule draws a rule: on messages, or else on events of Belfry. Those on events match few of them or have a limit, since
// each item needs a slot within lateMax.
func (c *client) rule(onMessages bool) api.RuleInput {
	rng, scale := c.random, c.w.plan.scale
	in := pick(rng, []api.RuleInput{
		{Subject: eventlog.Subjects{"belfry.feed.*.*.failed"}, Key: text("failures"), Again: text("keep"), AtMostEvery: text(20 * scale)},
		{Subject: eventlog.Subjects{"belfry.feed.*.*.failed", "belfry.feed.*.*.interrupted"}, AtMostEvery: text(15 * scale)},
		{Subject: eventlog.Subjects{"belfry.feed.item.*.canceled"}, Again: text("add")},
		{Subject: eventlog.Subjects{"belfry.feed.item.*.completed"}, When: text("event.key != ''"), Data: jsontext.Value(`{"of":"{{ event.key }}"}`)},
		{
			Subject: eventlog.Subjects{"belfry.feed.trigger.*.created", "belfry.feed.trigger.*.resumed"}, Key: text("late/{{ event.trigger.id }}"),
			After: text(40 * scale), CancelOn: []eventlog.CancelOn{{Subject: eventlog.Subjects{"belfry.feed.trigger.*.paused"}}},
		},
	})
	if onMessages {
		in = api.RuleInput{
			Subject: eventlog.Subjects{pick(rng, []string{"lead.created", "lead.*"})}, Key: text("lead/{{ event.id }}"), After: text(rng.between(0, 40*scale)),
			Again: text(pick(rng, []string{"replace", "keep", "add"})), AtMostEvery: text(pick(rng, []time.Duration{0, 10 * scale})),
			OneAtATime: new(rng.oneIn(2)), StartWithin: c.startWithin(),
			CancelOn: []eventlog.CancelOn{{Subject: eventlog.Subjects{"lead.closed"}, Holds: pick(rng, []*eventlog.Duration{nil, new(eventlog.Duration), new(eventlog.Duration(5 * scale))})}},
		}
	}
	in.Name, in.Function = text(c.w.nextName("rule")), c.function()
	if onMessages && len(c.rules) > 0 && rng.oneIn(3) {
		return api.RuleInput{Name: in.Name, Subject: in.Subject, Key: in.Key, Signal: text(drawSignal(rng))}
	}
	return in
}

func (c *client) createRule(onMessages bool) {
	if id, ok := c.ask(command{verb: "rule.create", entity: "rule", in: c.rule(onMessages)}); ok {
		c.rules = append(c.rules, id)
	}
}

func (c *client) changeRule() {
	rng := c.random
	if len(c.rules) == 0 {
		c.createRule(rng.oneIn(2))
		return
	}
	id := pick(rng, c.rules)
	x := command{entity: "rule", id: id}
	switch dice := rng.number(12); {
	case dice < 2:
		x.verb = "rule.pause"
		x.in = api.Pause{ID: id, KeepMessages: new(dice == 0)}
	case dice < 3:
		x.verb, x.in = "rule.pause", api.Pause{ID: id}
	case dice < 8:
		x.verb, x.in = "rule.resume", api.Pause{ID: id}
	case dice < 11:
		in := api.RuleInput{ID: id, Name: text(c.w.nextName("rule")), Function: c.function()}
		in.After = text(max(time.Millisecond, rng.between(0, 20*c.w.plan.scale))) // without a delay, it would have to name again
		x.verb = "rule.update"
		x.in = in
	default:
		x.verb, x.in = "rule.delete", api.RuleDelete{Delete: api.Delete{ID: id}, CancelItems: true}
	}
	if _, ok := c.ask(x); ok && x.verb == "rule.delete" {
		c.rules = slices.DeleteFunc(c.rules, func(r string) bool { return r == id })
	}
}

// sendMessage tells of a lead. One message in three has an id, which an earlier one may have had.
func (c *client) sendMessage() {
	rng := c.random
	lead := rng.number(4)
	in := api.Message{Subject: pick(rng, []string{"lead.created", "lead.created", "lead.created", "lead.closed"}), Data: fmt.Appendf(nil, `{"id":%d}`, lead)}
	if rng.oneIn(3) {
		in.ID = fmt.Sprint("delivery-", lead)
	}
	c.ask(command{verb: "message.send", entity: "message", in: in})
}

// resumeRules resumes all paused rules, so that their items can end.
func (w *World) resumeRules() {
	for range 50 {
		var ids []string
		refused := w.read(func(s *projection.State) {
			ids = ids[:0]
			for _, r := range s.Rules() {
				if !r.Active {
					ids = append(ids, r.ID)
				}
			}
		})
		if refused == nil && len(ids) == 0 {
			return
		}
		for _, id := range ids {
			w.clients[0].ask(command{verb: "rule.resume", entity: "rule", id: id, in: api.Pause{ID: id}})
		}
	}
	w.fail("rules cannot be resumed, although all faults have ended")
}
