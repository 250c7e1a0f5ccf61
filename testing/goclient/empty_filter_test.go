package goclient

import (
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

func TestAnEmptyFilterThatIsSetReachesTheNode(t *testing.T) {
	inBubble(t, func(_ int, msg *nats.Msg) *nats.Msg { return success(string(msg.Data)) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()

		empty := new(api.RefInput)
		items := api.ItemFilter{IDs: []string{}, Function: empty, RunningUser: empty, Rule: empty}
		runs := api.RunList{Rule: empty, Function: empty, RunningUser: empty, Where: new(api.Where)}

		for _, test := range []struct {
			entity, verb string
			request      any
			want         string
		}{
			{"item", "cancel_many", api.CancelMany{ItemFilter: items}, `{"ids":[],"function":"","running_user":"","rule":""}`},
			{"item", "update_many", api.UpdateMany{ItemFilter: items}, `{"ids":[],"function":"","running_user":"","rule":""}`},
			{"run", "cancel_many", api.CancelRuns{RunList: runs}, `{"rule":"","function":"","running_user":"","where":{}}`},
			{"run", "retry_many", api.RetryMany{IDs: []string{}}, `{"ids":[]}`},
			{"limit", "resume", api.LimitPause{ID: "l", Group: new("")}, `{"id":"l","group":""}`},
		} {
			sent, err := c.Ask(t.Context(), test.entity, test.verb, test.request)
			if err != nil || string(sent) != test.want {
				t.Errorf("%s.%s sends %s, %v, want %s", test.entity, test.verb, sent, err, test.want)
			}
		}
	})
}
