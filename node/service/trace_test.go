package service

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
)

const (
	firstParent  = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	secondParent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00"
)

func TestTheTraceOfAnItemIsNoPartOfItsContent(t *testing.T) {
	const (
		item   = `"name":"\u00e9<","function":"hello","after":"1d","data":{"trace":1.0,"a":"\u00e9"}`
		first  = `"trace":{"traceparent":"` + firstParent + `","tracestate":"a=1"}`
		second = `"trace":{"traceparent":"` + secondParent + `"}`
		id     = `"id":"sci_01JXS7E8000000000000000000"`
	)

	tell(t, map[string]story{
		"for a key": `item.create {"key":"k",` + item + `,` + first + `} => {"id":"$i","data":{"trace":1},` + first + `}
			item.create {"key":"k",` + item + `,` + second + `} => ={"id":"$i",` + first + `}
			item.create {"key":"k","again":"replace",` + item + `,"priority":1,` + second + `} => {` + second + `}`,
		"for an id": `item.create {` + id + `,` + item + `,` + first + `} => {` + first + `}
			item.create {` + id + `,` + item + `,` + second + `} => ={` + first + `}
			item.update {` + id + `,"priority":1,` + second + `} => {"priority":1,` + first + `}`,
		"for a request id": `item.create#r {` + item + `,` + first + `} => {"id":"$i"}
			item.create#r {` + item + `,` + second + `} => ={"id":"$i",` + first + `}
			item.create#r {` + item + `} => ={"id":"$i"}
			item.create#r {` + item + `,"priority":1,` + first + `} => conflict Belfry-Request-Id`,
		"in a list": `item.create_many#r {"items":[{` + item + `,` + first + `},{` + item + `}]} => {"results":[{"id":"$i",` + first + `},{"trace":null}]}
			item.create_many#r {"items":[{` + item + `},{` + item + `,` + second + `}]} => ={"results":[{"id":"$i"},{"trace":null}]}
			item.create_many#s {"items":[{"name":"\u00e9<","function":"hello","after":"1d","priority":1.0}]} => {"results":[{"id":"$j"}]}
			item.create_many#s {"items":[{"name":"\u00e9<","function":"hello","after":"1d","priority":1.0,` + first + `}]} => ={"results":[{"id":"$j"}]}`,
		"so an invalid one refuses nothing": `item.create {` + item + `,"trace":{"traceparent":"x"}} => {"trace":null}
			item.create {` + item + `,"trace":7} => {"trace":null}
			item.create {` + item + `,"trace":{"traceparent":"` + firstParent + `","baggage":"b=1"}} => {"trace":{"traceparent":"` + firstParent + `"}}`,
		"and a rule on its events passes it on": `rule.create {"name":"r","subject":"belfry.feed.item.*.canceled","function":"hello","key":"alert","after":"1d"} => {}
			item.create {` + item + `,` + first + `} => {"id":"$i"}
			item.cancel {"id":"$i"} => {}
			item.get {"key":"alert"} => {` + first + `}`,
	})
}

func TestAStandbyForwardsTheTraceOfARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		c.must("a", "trigger.create", "", `{"name":"t","cron_schedule":"0 0 1 1 *","function":"hello"}`)
		ctx := protocol.WithTrace(t.Context(), &eventlog.Trace{Parent: firstParent, State: "a=1"})

		const item = `"name":"i",` + inAnHour
		for verb, body := range map[string]string{
			"item.create":      `{` + item + `}`,
			"item.create_many": `{"items":[{` + item + `},{` + item + `,"trace":{}},{` + item + `,"trace":{"traceparent":"` + secondParent + `"}}]}`,
			"function.run":     `{"id":"hello"}`,
			"trigger.run":      `{"id":"t"}`,
		} {
			response, _, err := c.nodes["b"].Ask(ctx, verb, api.Admin, "", []byte(body))
			if err != nil || strings.Count(string(response), firstParent+`","tracestate":"a=1"`) != 1 {
				t.Errorf("%s: got %s and the error %v, want one record with the context", verb, response, err)
			}
		}
		c.checkStates("a", "b")
		c.checkLog()
	})
}
