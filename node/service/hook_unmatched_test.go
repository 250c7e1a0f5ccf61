package service

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

func TestASubjectThatHasLostItsRuleNeedsAttention(t *testing.T) {
	for name, given := range map[string]struct{ change, want string }{
		"a typo in the rule":    {`rule.update {"id":"all","subject":"shop.order.payd"}`, "unmatched 1"},
		"a typo in the webhook": {`hook.update {"id":"shop","subject":"shpo"}`, "unmatched 1"},
		"a deleted rule":        {`rule.delete {"id":"all","cancel_items":true}`, "unmatched 1"},
		"a false condition":     {`rule.update {"id":"all","when":"event.id == 1"}`, ""},
		"a pause":               {`rule.pause {"id":"all","keep_messages":false}`, "paused 1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, url := newHookCluster(t)
				defer c.stop()
				c.lines(`rule.update {"id":"all","subject":"shop.order.paid"}`)
				c.delivers(url, paid, "", `{"matched":true}`)

				c.lines(given.change)
				c.delivers(url, `{"type":"order.paid","id":2}`, "", `{"matched":false}`)
				c.delivers(url, `{"type":"never.had.a.rule","id":3}`, "", `{"matched":false}`)
				c.hasDropped(given.want)
			})
		})
	}
}

func TestAResolvedSubjectStaysQuietUntilItMatchesAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newHookCluster(t)
		defer c.stop()
		c.nodes["a"].cfg.MemberStatus = func() []api.NodeStatus { return []api.NodeStatus{{Name: "a", Alive: true}, {Name: "b", Alive: true}} }
		c.readFrom("a", c.log)

		id := 0
		deliver := func(kind string, matches bool, dropped string) {
			t.Helper()
			id++
			c.delivers(url, fmt.Sprintf(`{"type":%q,"id":%d}`, kind, id), "", fmt.Sprintf(`{"matched":%v}`, matches))
			c.hasDropped(dropped)
		}
		const unsubscribe = `rule.update {"id":"all","subject":"other"}`

		deliver("paid", true, "")
		deliver("rare", true, "")
		c.lines(unsubscribe)
		deliver("paid", false, "unmatched 1")

		c.lines(`run.failures {} => {"attention":[{"id":"$lost","hook":{"name":"shop"}}]}
			run.resolve {"id":"$lost"}
			run.reopen {"id":"$lost"}
			run.failures {} => {"attention":[{"count":1}]}
			run.resolve {"id":"$lost"}`)
		deliver("paid", false, "")

		c.elect("b")
		deliver("paid", false, "")
		deliver("rare", false, "unmatched 1")

		c.lines(`rule.update {"id":"all","subject":">"}`)
		deliver("paid", true, "unmatched 1")
		c.lines(unsubscribe)
		deliver("paid", false, "unmatched 2")
	})
}

func TestAnotherRuleWithAFalseConditionHidesNoLostSubject(t *testing.T) {
	for name, given := range map[string]struct{ change, want string }{
		"a typo":            {`rule.update {"id":"all","subject":"shop.order.payd"}`, "unmatched 1"},
		"a false condition": {`rule.update {"id":"all","when":"event.id == 1"}`, ""},
		"a replaced rule":   {`rule.delete {"id":"all","cancel_items":true}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, url := newHookCluster(t)
				defer c.stop()
				c.lines(`rule.update {"id":"all","when":"event.id < 100"}
					rule.create {"name":"large","subject":"shop.>","function":"hello","after":"1d","when":"event.id >= 100"}`)
				c.delivers(url, `{"type":"order.paid","id":1}`, "", `{"matched":true}`)
				c.delivers(url, `{"type":"order.paid","id":100}`, "", `{"matched":true}`)

				c.lines(given.change)
				c.delivers(url, `{"type":"order.paid","id":2}`, "", `{"matched":false}`)
				c.delivers(url, `{"type":"never.matched","id":3}`, "", `{"matched":false}`)
				c.hasDropped(given.want)
			})
		})
	}
}

func TestAResendTakesBackTheLossOfAnUnmatchedMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newHookCluster(t)
		defer c.stop()
		const second, third = `{"type":"order.paid","id":2}`, `{"type":"order.paid","id":3}`
		c.delivers(url, paid, "", `{"matched":true}`)

		c.lines(`rule.update {"id":"all","subject":"shpo.>"}`)
		for _, body := range []string{second, second, third} {
			c.delivers(url, body, "", `{"matched":false}`)
		}

		c.lines(`rule.update {"id":"all","subject":"shop.>"}`)
		c.delivers(url, second, "", `{"matched":true}`)
		c.hasDropped("unmatched 1")
		c.delivers(url, third, "", `{"matched":true}`)
		c.hasDropped("")
	})
}
