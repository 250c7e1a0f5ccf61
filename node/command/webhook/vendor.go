package webhook

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// This file knows the vendors of webhooks: the options of their hooks, their handshakes, and the responses that they expect.

// Vendor has the options of a hook for one vendor.
type Vendor struct {
	Name                      string
	Each, SubjectFrom, IDFrom string
	Signature                 eventlog.Signature
	Headers, BodyFields       string
	// Advice says how to check the sender of a vendor without a Signature, besides keeping the URL secret.
	Advice string
	// OptionalID says that some events have no id, and that two such events can be equal. Each counts as a new message.
	OptionalID bool
	// UniqueBodies says that events have their time in the body, so an identical body is a retry.
	UniqueBodies bool
}

// The vendors that expect a response of their own.
const (
	slack  = "slack"
	twilio = "twilio"
)

func vendors() []Vendor {
	return []Vendor{
		{
			Name: "github", SubjectFrom: "header.X-GitHub-Event", IDFrom: "header.X-GitHub-Delivery", Signature: eventlog.SignatureGitHub,
			Headers: "X-GitHub-Delivery, X-GitHub-Hook-ID, X-GitHub-Hook-Installation-Target-ID, X-GitHub-Hook-Installation-Target-Type",
		},
		// The id of an entry is that of a page or an account. Meta signs as GitHub does.
		{Name: "meta", Each: "body.entry", SubjectFrom: "body.object", IDFrom: eventlog.HookBody, Signature: eventlog.SignatureGitHub, UniqueBodies: true},
		{
			Name: "msgraph", Each: "body.value", SubjectFrom: "body.lifecycleEvent or body.changeType", IDFrom: "body.id", OptionalID: true,
			BodyFields: "validationTokens", Advice: "compare event.clientState in each rule",
		},
		{Name: "sendgrid", Each: eventlog.HookBody, SubjectFrom: "body.event", IDFrom: "body.sg_event_id"},
		{
			Name: "shopify", SubjectFrom: "header.X-Shopify-Topic", IDFrom: "header.X-Shopify-Webhook-Id", Signature: eventlog.SignatureShopify,
			Headers: "X-Shopify-Shop-Domain, X-Shopify-API-Version, X-Shopify-Event-Id, X-Shopify-Triggered-At",
		},
		{
			Name: slack, SubjectFrom: "body.event.type or body.type or body.command", IDFrom: "body.event_id or body.trigger_id",
			Signature: eventlog.SignatureSlack, OptionalID: true, Headers: "X-Slack-Retry-Num, X-Slack-Retry-Reason",
		},
		{Name: "stripe", SubjectFrom: "body.type", IDFrom: "body.id", Signature: eventlog.SignatureStripe},
		{
			Name: "svix", SubjectFrom: "body.type or body.event_type or body.eventType", IDFrom: "header.webhook-id", Signature: eventlog.SignatureStandard,
			Headers: "webhook-id, webhook-timestamp",
		},
		// All callbacks about a message have its MessageSid, so that is no id of an event.
		{Name: twilio, IDFrom: "header.I-Twilio-Idempotency-Token", OptionalID: true},
	}
}

// FindVendor returns the vendor with a name.
func FindVendor(name string) (v Vendor, found bool) {
	for _, v := range vendors() {
		if v.Name == name {
			return v, true
		}
	}
	return Vendor{}, false
}

// VendorNames lists the names of all vendors.
func VendorNames() (names []string) {
	for _, v := range vendors() {
		names = append(names, v.Name)
	}
	return names
}

// OptionalID says whether a hook takes an event without an id as a new message.
func OptionalID(spec eventlog.HookSpec) bool {
	v, _ := FindVendor(spec.Vendor)
	return spec.IDFrom == "" || v.OptionalID && spec.IDFrom == v.IDFrom
}

// InElement rewrites places in the first element of the list at each, such as body.events.0.type, for any element: body.type.
func InElement(each, places string) string {
	switch each {
	case "":
		return places
	case eventlog.HookBody:
		places = strings.ReplaceAll(places, "body.items.0.", "body.")
	}
	return strings.ReplaceAll(places, each+".0.", "body.")
}
