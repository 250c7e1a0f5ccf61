package webhook_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/webhook"
)

// vector is a delivery with a right signature.
type vector struct {
	kind         eventlog.Signature
	secret, body string
}

const (
	// From GitHub's manual, "Validating webhook deliveries".
	githubSignature = "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"
	// From the tests of the libraries of Standard Webhooks (github.com/standard-webhooks/standard-webhooks).
	standardSignature = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
	// Not a published vector: printf '1614265330.{"id":"evt_1"}' | openssl dgst -sha256 -hmac whsec_test
	stripeSignature = "v1=347e9afe3d74ec4c5cbefd270edc9246513ae3da7b375223e302560fbd4146eb"
	// isValidSlackRequest of @slack/bolt accepts the first. getHmac of @shopify/shopify-api has made the second.
	slackSignature   = "v0=1cc9c81ef4d226176d3b081e3ed8e2d9d4fb6f77654f7cc94d8b113d9326eba0"
	shopifySignature = "Y92rNNpYOOODVF6ckLQPdKTj2qvF3ZqNSaUYda1LJBg="
	signedAt         = 1614265330
)

// post makes a delivery. headers are names and values in turn.
func post(body string, headers ...string) api.HookPost {
	h := http.Header{}
	for n := 0; n < len(headers); n += 2 {
		h.Add(headers[n], headers[n+1])
	}
	return api.HookPost{Header: h, Body: []byte(body)}
}

func TestSignatures(t *testing.T) {
	github := vector{eventlog.SignatureGitHub, "It's a Secret to Everybody", "Hello, World!"}
	stripe := vector{eventlog.SignatureStripe, "whsec_test", `{"id":"evt_1"}`}
	standard := vector{eventlog.SignatureStandard, "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", `{"test": 2432232314}`}
	slack := vector{eventlog.SignatureSlack, "s3cret", `{"id":1}`}
	shopify := vector{eventlog.SignatureShopify, "s3cret", `{"id":1}`}
	ofSlack := func(at string) []string {
		return []string{"X-Slack-Signature", slackSignature, "X-Slack-Request-Timestamp", at}
	}
	ofStripe := func(value string) []string { return []string{"Stripe-Signature", value} }
	ofStandard := func(prefix, id, signature string) []string {
		return []string{prefix + "-id", "msg_" + id, prefix + "-timestamp", "1614265330", prefix + "-signature", signature}
	}
	const at, id, wrong, missing, old = "t=1614265330,", "p5jXN8AQM9LWM0D4loKWxJek", "is wrong", "has no signature", "minutes from now"
	for name, c := range map[string]struct {
		vector
		headers []string
		later   time.Duration
		refused string
	}{
		"GitHub, at any age":           {github, []string{"X-Hub-Signature-256", githubSignature}, 1000 * time.Hour, ""},
		"GitHub, cut short":            {github, []string{"X-Hub-Signature-256", githubSignature[:20]}, 0, wrong},
		"GitHub, empty":                {github, []string{"X-Hub-Signature-256", "sha256="}, 0, wrong},
		"GitHub, SHA-1 alone":          {github, []string{"X-Hub-Signature", "sha1=01dc10d0c83e72ed246219cdd91669667fe2ca59"}, 0, missing},
		"Stripe":                       {stripe, ofStripe(at + stripeSignature), api.HookTolerance, ""},
		"Stripe, with a former secret": {stripe, ofStripe(at + "v1=00ff," + stripeSignature + ",v0=00"), 0, ""},
		"Stripe, as v0":                {stripe, ofStripe(at + "v0" + stripeSignature[2:]), 0, missing},
		"Stripe, old":                  {stripe, ofStripe(at + stripeSignature), api.HookTolerance + time.Second, old},
		"Stripe, from the future":      {stripe, ofStripe(at + stripeSignature), -time.Hour, old},
		"Stripe, with a new timestamp": {stripe, ofStripe("t=1614268930," + stripeSignature), time.Hour, wrong},
		"Stripe, with two timestamps":  {stripe, ofStripe(at + "t=1614268930," + stripeSignature), time.Hour, old},
		"Slack":                        {slack, ofSlack("1614265330"), 0, ""},
		"Slack, old":                   {slack, ofSlack("1614265330"), time.Hour, old},
		"Slack, with a new timestamp":  {slack, ofSlack("1614268930"), time.Hour, wrong},
		"Shopify, at any age":          {shopify, []string{"X-Shopify-Hmac-SHA256", shopifySignature}, 1000 * time.Hour, ""},
		"Shopify, without headers":     {shopify, nil, 0, missing},
		"standard":                     {standard, ofStandard("webhook", id, standardSignature), 0, ""},
		"standard, among others":       {standard, ofStandard("webhook", id, "v1,AAAA v1a,AAAA "+standardSignature), 0, ""},
		"standard, from Svix":          {standard, ofStandard("svix", id, standardSignature), 0, ""},
		"standard, with another id":    {standard, ofStandard("webhook", "other", standardSignature), 0, wrong},
		"standard, old":                {standard, ofStandard("webhook", id, standardSignature), time.Hour, old},
		"standard, without headers":    {standard, nil, 0, missing},
	} {
		t.Run(name, func(t *testing.T) {
			key, now := webhook.Key(c.kind, c.secret), time.Unix(signedAt, 0).Add(c.later)
			err := webhook.Verify(c.kind, key, post(c.body, c.headers...), now)
			if c.refused == "" && err != nil || c.refused != "" && (!api.Is(err, api.Unauthorized) || !strings.Contains(err.Error(), c.refused)) {
				t.Errorf("got %v, want %q", err, c.refused)
			}
			if webhook.Verify(c.kind, key, post(c.body+" ", c.headers...), now) == nil || webhook.Verify(c.kind, key[1:], post(c.body, c.headers...), now) == nil {
				t.Error("it passes with another body or key")
			}
		})
	}
}
