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
		"a deleted rule":        {`rule.delete {"id":"all"}`, "unmatched 1"},
		"a false condition":     {`rule.update {"id":"all","when":"event.id == 1"}`, ""},
		"a pause":               {`rule.pause {"id":"all"}`, "paused 1"},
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
