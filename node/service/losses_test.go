package service

import (
	"encoding/json/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestDroppedMessagesNeedAttention(t *testing.T) {
	setting.Long(t)
	tell(t, map[string]story{
		"they stay after the resume, until a user dismisses them": orders + `}
			rule.pause {"id":"orders","keep_messages":false}
			message.send_many {"messages":[{"subject":"order"},{"subject":"order"},{"subject":"other"}]}
			rule.resume {"id":"orders"}
			run.failures {} => {"attention":[{"id":"$lost","kind":"dropped","reason":"paused","rule":{"name":"orders"},"count":2}]}
			user.set_role {"id":"bob","role":"viewer"}
			bob:run.resolve {"id":"$lost"} => forbidden
			run.resolve {"id":"$lost"} => {"rule":{"name":"orders"},"resolved_by":"admin"}
			run.failures {} => {"attention":[]}
			rule.pause {"id":"orders","keep_messages":false}
			message.send {"subject":"order"}
			run.failures {} => {"attention":[{"count":1}]}
			run.reopen {"id":"$lost"}
			run.failures {} => {"attention":[{"count":3}]}
			rule.delete {"id":"orders"}
			run.failures {} => {"attention":[]}
			run.resolve {"id":"$lost"} => not_found id`,
		"a message counts if it matches, also when another rule acts": orders + `,"when":"event.sum > 1"}
			rule.create {"name":"all","subject":">","function":"hello","after":"1d"}
			rule.pause {"id":"orders","keep_messages":false}
			message.send {"subject":"order"}
			message.send {"subject":"order","data":{"sum":1}}
			message.send {"subject":"order","data":{"sum":2},"id":1}
			message.send {"subject":"order","data":{"sum":2},"id":1}
			run.failures {} => {"attention":[{"count":1}]}`,
		"a pause keeps no more than a key has room for": story(orders + `,"one_at_a_time":true}
			` + keepOrders + `
			` + messagesWith(`{"subject":"order","id":%d}`, api.RuleCancelsMax+2) + `
			rule.resume {"id":"orders"}
			run.failures {} => {"attention":[{"kind":"dropped","reason":"failed","count":2}]}`),
	})
}

func TestEachNodeListsTheLossesOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, _ := newHookCluster(t)
		defer c.stop()
		c.nodes["b"].cfg.MemberStatus = func() []api.NodeStatus {
			return []api.NodeStatus{{Name: "a", Alive: true}, {Name: "b", Alive: true}, {Name: "down"}}
		}
		c.readFrom("b", c.log)
		failures := func() (view api.FailuresView) {
			if answer, err := c.ask("b", "run.failures", "", `{}`); err != nil || json.Unmarshal(answer, &view) != nil {
				t.Fatal(err, answer)
			}
			return view
		}

		c.must("a", "rule.pause", "", `{"id":"all","keep_messages":false}`)
		c.must("b", "message.send", "", `{"subject":"order"}`)
		c.elect("b")
		c.must("b", "message.send", "", `{"subject":"order"}`)

		view := failures()
		if len(view.Attention) != 1 || view.Attention[0].Count != 2 || !slices.Equal(view.Unanswered, []string{"down"}) {
			t.Fatalf("got %+v", view)
		}

		c.must("b", "run.resolve", "", `{"id":"`+view.Attention[0].ID+`"}`)
		if left := failures().Attention; len(left) > 0 {
			t.Errorf("got %+v after the dismissal", left)
		}
	})
}
