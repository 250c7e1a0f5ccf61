package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// deliverySamples are about a hook that names headers and body fields.
func deliverySamples() []payloadOf {
	return []payloadOf{
		{eventlog.EntityHook, &eventlog.HookCreated{Name: "shop", Spec: eventlog.Hook{
			HookSpec: eventlog.HookSpec{Subject: "shop", Headers: "X-Shop", BodyFields: "account"},
		}}},
		{eventlog.EntityMessage, &eventlog.MessageSent{
			Subject: "shop.paid", Hook: "hok_01jxs7e8000000000000000015", HookSubject: "shop",
			Delivery: jsontext.Value(`{"body":{"account":7},"headers":{"x-shop":"a"}}`), Effects: []eventlog.Effect{{Rule: "rul_01", Did: eventlog.DidCreate}},
		}},
	}
}
