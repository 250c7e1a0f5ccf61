package service

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

// A panic during a request is answered with the error internal, also if another node has forwarded the request. If the
// change was stored already, the error is timeout.
func TestAPanicIsAnsweredWithAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		s := c.nodes["a"]
		s.peers.verbs["item.create"] = func(context.Context, *request) (any, error) { panic("defect") }
		if _, err := c.ask("a", "item.create", "", ""); !api.Is(err, api.Internal) {
			t.Errorf("the caller gets the error %v, want %s", err, api.Internal)
		}
		replies := make(chan *nats.Msg, 1)
		c.replies["reply"] = replies
		forwarded := nats.NewMsg("belfry.node.a.item.create")
		forwarded.Reply = "reply"
		forwarded.Header.Set(headerWithin, "1000")
		s.peers.receive(forwarded)
		if answer := <-replies; answer.Header.Get(api.HeaderErrorCode) != "500" || !strings.Contains(string(answer.Data), `"internal"`) {
			t.Errorf("the forwarding node gets %v, %s, want the error %s", answer.Header, answer.Data, api.Internal)
		}
		s.peers.verbs["item.create"] = func(_ context.Context, r *request) (any, error) {
			*r.stored = true
			panic("defect")
		}
		if _, err := c.ask("a", "item.create", "", ""); !api.Is(err, api.Timeout) {
			t.Errorf("after a change was stored, the caller gets the error %v, want %s", err, api.Timeout)
		}
	})
}

// A request with the id of an earlier request of another verb is a conflict, and the node goes on.
func TestARequestIDOfAnotherVerbCausesNoPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		trigger := c.must("a", "trigger.create", "", `{"name":"t","cron_schedule":"0 0 1 1 *","function":"hello"}`)
		run := c.must("a", "trigger.run", "", `{"id":"`+trigger+`"}`)
		c.must("a", "run.cancel", "m1", `{"id":"`+run+`"}`)
		if _, err := c.ask("a", "trigger.run", "m1", `{"id":"`+trigger+`"}`); !api.Is(err, api.Conflict) {
			t.Errorf("trigger.run with the id of run.cancel: error %v, want %s", err, api.Conflict)
		}
		c.must("a", "trigger.get", "", `{"id":"`+trigger+`"}`)
	})
}
