package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// hasDropped checks the reasons and counts of dropped messages that need attention, such as "failed 2".
func (c *testCluster) hasDropped(want string) {
	c.t.Helper()
	var view api.FailuresView
	if answer, err := c.ask("a", "run.failures", "", `{}`); err != nil || json.Unmarshal(answer, &view) != nil {
		c.t.Fatal(err, answer)
	}

	var got []string
	for _, a := range view.Attention {
		if a.Kind == api.AttentionDropped {
			got = append(got, fmt.Sprint(a.Reason, " ", a.Count))
		}
	}
	if strings.Join(got, ", ") != want {
		c.t.Errorf("got the dropped messages %q, want %q", got, want)
	}
}

func TestADeliveryForAFullKeyIsRefusedUntilThereIsRoom(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c, url := newBatchCluster(t)
		defer c.stop()
		c.must("a", "rule.update", "", `{"id":"all","one_at_a_time":true}`)
		c.must("a", "rule.pause", "", `{"id":"all","keep_messages":true}`)
		c.delivers(url, batchOf(api.RuleCancelsMax, `{"type":"a","id":#}`), "", `{"matched":true,"elements":500}`)
		c.must("a", "hook.update", "", `{"id":"shop","each":""}`)

		c.refuses(url, paid, "", api.Unavailable)
		c.delivers(url, `{"type":"a","id":1}`, "", `{"matched":true,"repeated":true}`)

		c.must("a", "item.cancel_many", "", `{"name":"all"}`)
		c.delivers(url, paid, "", `{"matched":true}`)
		c.hasCreatedItems(api.RuleCancelsMax + 1)
		c.hasDropped("")
	})
}

func TestNoElementOvertakesOneThatAFullKeyHasRefused(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c, url := newBatchCluster(t)
		defer c.stop()
		c.must("a", "rule.update", "", `{"id":"all","key":"k/{{ event.k }}","again":"add","one_at_a_time":true,"cancel_on":[{"subject":"shop.room"}]}`)
		c.delivers(url, batchOf(api.RuleCancelsMax, `{"type":"a","k":1}`), "", `{"matched":true,"elements":500}`)

		const batch = `[{"type":"charge","k":1},{"type":"room","k":1},{"type":"refund","k":1},{"type":"a","k":2}]`
		if _, err := c.deliver(url, batch, ""); !api.Is(err, api.Unavailable) || !strings.Contains(err.Error(), "accepted 2 of 4") {
			t.Errorf("got %v", err)
		}

		c.delivers(url, batch, "", `{"matched":true,"elements":4}`)
		if log := c.wholeLog(); strings.Index(log, "shop.refund") < strings.Index(log, "shop.charge") {
			t.Error("the refund is queued before its charge")
		}
		c.hasCreatedItems(api.RuleCancelsMax + 3)
	})
}

func TestADeliveryOnWhichARuleFailedNeedsAttentionAfterTheFix(t *testing.T) {
	for _, broken := range []string{
		`"data":{"to":"{{ event.email }}"}`, `"key":"{{ event.email }}"`, `"when":"event.type > 1"`,
		`"key":"{{ event.email }}","when":"false","cancel_on":[{"subject":"shop.>"},{"subject":"shop.order.*"}]`,
	} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newHookCluster(t)
			defer c.stop()
			c.must("a", "rule.update", "", `{"id":"all",`+broken+`}`)

			c.delivers(url, paid, "", `{"matched":true}`)
			c.delivers(url, paid, "", `{"matched":true,"repeated":true}`)
			c.must("a", "rule.update", "", `{"id":"all","data":{},"key":"k","when":""}`)
			c.hasDropped("failed 1")
		})
	}
}

func TestADeliveryThatOnlyItsBodyMarksAsARetryNeedsAttention(t *testing.T) {
	for _, given := range []struct{ options, body, want string }{
		{`"each":"body"`, `[{"type":"a"}]`, "identical 1"},
		{`"each":"body","id_from":"body"`, `[{"type":"a"}]`, "identical 1"},
		{`"id_from":"body"`, `{"type":"a"}`, "identical 1"},
		{`"each":"body"`, `[{"type":"a"},{"type":"a","id":1}]`, ""},
		{`"each":"body.events"`, `{"id":1,"events":[{"type":"a"}]}`, ""},
		{`"each":"body","id_from":""`, `[{"type":"a"}]`, ""},
		{`"vendor":"meta","signature":""`, `{"object":"page","entry":[{"time":1}]}`, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newHookCluster(t)
			defer c.stop()
			c.must("a", "hook.update", "", `{"id":"shop",`+given.options+`}`)

			for range 2 {
				if _, err := c.deliver(url, given.body, ""); err != nil {
					t.Errorf("%s: %v", given.options, err)
				}
			}
			c.hasDropped(given.want)
		})
	}
}

func TestTheRetryOfARefusedBatchWithoutIDsContinuesIt(t *testing.T) {
	for _, options := range []string{`"vendor":"msgraph"`, `"each":"body.value","subject_from":"body.changeType","id_from":""`} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newHookCluster(t)
			defer c.stop()
			c.must("a", "hook.update", "", `{"id":"shop",`+options+`}`)
			deliver := func(wantError bool, wantItems int) {
				t.Helper()
				if _, err := c.deliver(url, `{"value":[{"changeType":"updated"},{}]}`, ""); (err != nil) != wantError {
					t.Errorf("%s: got %v", options, err)
				}
				c.hasCreatedItems(wantItems)
			}

			for range 3 {
				deliver(true, 1)
			}

			c.must("a", "hook.update", "", `{"id":"shop","subject":"shop.updated","subject_from":""}`)
			deliver(false, 2)
			deliver(false, 4) // after a 200, an identical batch is new
		})
	}
}

func TestARetriedBatchWithoutIDsRunsOnceIfItIsForwardedTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newBatchCluster(t)
		defer c.stop()
		const batch = `[{"type":"a"},{}]`
		c.must("a", "hook.update", "", `{"id":"shop","id_from":""}`)

		forwarded := map[string]int{}
		c.onForward = func(m *nats.Msg, _ int) (arrives, replyArrives bool) {
			id := m.Header.Get(api.HeaderRequestID)
			forwarded[id]++
			return true, forwarded[id] > 1
		}

		if _, err := c.deliver(url, batch, ""); err == nil {
			t.Error("an element without a subject was accepted")
		}
		c.must("a", "hook.update", "", `{"id":"shop","subject":"shop.a","subject_from":""}`)

		for _, items := range []int{2, 4} { // the retry, and a new batch
			if _, err := c.deliver(url, batch, ""); err != nil {
				t.Error(err)
			}
			c.hasCreatedItems(items)
		}
		c.hasDropped("")
	})
}

func TestALargeEventIsAcceptedIfItsRulesPickFields(t *testing.T) {
	setting.Long(t)
	for _, size := range []int{api.MessageBytesMax + 1, bodyPartBytes, api.HookBatchBytesMax} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newHookCluster(t)
			defer c.stop()
			const frame = `{"type":"push","id":1,"commits":"#","ref":"main"}`
			push := strings.Replace(frame, "#", strings.Repeat("x", size-len(frame)+1), 1)

			c.refuses(url, push, "", api.TooLarge)
			c.must("a", "rule.update", "", `{"id":"all","data":{"branch":"{{ event.missing }}"}}`)
			c.refuses(url, push, "", api.TooLarge)

			c.must("a", "rule.update", "", `{"id":"all","data":{"branch":"{{ event.ref }}"}}`)
			c.delivers(url, push, "", `{"matched":true}`)
			c.delivers(url, push, "", `{"matched":true,"repeated":true}`)

			if log := c.wholeLog(); !strings.Contains(log, `{"branch":"main"}`) || !strings.Contains(log, fmt.Sprintf(`{"omitted_bytes":%d}`, size)) {
				t.Errorf("%d bytes: the item or the message is missing", size)
			}
			c.checkLog()
		})
	}
}
