package goclient

import (
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func TestAFieldThatOnlyTheNodeDoesNotKnowNeedsAnUpgrade(t *testing.T) {
	const body = `{"changes":[{"kind":"trigger","create":{"overlap":"skip","overlop":"skip"}}]}`

	for _, c := range []struct {
		entity, verb, field string
		inResult            bool
		want                api.Code
	}{
		{"user", "token_create", "only", false, api.UpgradePending},
		{"user", "token_create", "onyl", false, api.Invalid},
		{"function", "update", "applied", false, api.UpgradePending},
		{"automation", "create", "steps.3.timeout", false, api.UpgradePending},
		{"item", "cancel_many", "project", false, api.UpgradePending},
		{"item", "update", "wait", false, api.Invalid},
		{"project", "deploy", "changes.0.overlap", false, api.UpgradePending},
		{"project", "deploy", "changes.0.overlop", false, api.Invalid},
		{"project", "deploy", "overlap", true, api.UpgradePending},
		{"project", "deploy", "overlop", true, ""},
	} {
		old := func(int, *nats.Msg) *nats.Msg {
			refusal := api.Errorf(api.Invalid, c.field, "there is no field %q here: take it out", c.field)
			if c.inResult {
				return &nats.Msg{Data: api.JSON(api.Deployed{Results: []api.DeployResult{{Error: refusal}}})}
			}
			return &nats.Msg{Header: nats.Header{api.HeaderErrorCode: {"400"}}, Data: api.JSON(api.ErrorBody{Error: refusal})}
		}

		inBubble(t, old, func(t *testing.T, b *belfry) {
			nc := b.connect()
			defer nc.Close()

			_, err := client.New(nc, api.Admin).Forward(t.Context(), "", c.entity, c.verb, []byte(body))
			if (err != nil || c.want != "") && !api.Is(err, c.want) {
				t.Errorf("%+v: got %v", c, err)
			}
		})
	}
}
