package command

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command/webhook"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/projection"
)

var (
	deliveryPart = regexp.MustCompile(`^(body(\.[^.\s\[]+)+|header\.[A-Za-z0-9_-]+)$`)
	listPlace    = regexp.MustCompile(`^(body(\.[^.\s\[*]+)*)?$`)
	headerName   = regexp.MustCompile(`^[A-Za-z0-9_-]+$`)
	secretName   = regexp.MustCompile(`^([A-Z_][A-Z0-9_]*)?$`) // capitals, so that a secret given in place of its name is refused
)

// hookDraft is a hook that is about to be stored.
type hookDraft struct {
	header
	eventlog.HookSpec
	url eventlog.HookURL // of a new hook; requests cannot set it
}

// NewCreateHook is NewCreate for a hook, whose token has this hash.
func NewCreateHook(by By, request Body, id, tokenHash string) (Create, error) {
	c, err := NewCreateOf(by, eventlog.EntityHook, request, id)
	c.record.(*hookDraft).url = eventlog.HookURL{TokenHash: tokenHash, Sender: eventlog.UserID(by.User)}
	return c, err
}

func (h *hookDraft) copy() draft { c := *h; return &c }

func (h *hookDraft) load(r projection.Record) { h.HookSpec = r.(*projection.Hook).Spec.HookSpec }

func (h *hookDraft) normalize(string) {}

func (h *hookDraft) created() eventlog.Payload {
	return &eventlog.HookCreated{Name: h.Name, Spec: eventlog.Hook{HookSpec: h.HookSpec, HookURL: h.url}}
}

func (h *hookDraft) check(_ By, old draft) []error {
	isPasted := h.Secret != before[hookDraft](old).Secret && keyshape.IsValue(h.Secret)
	signatures := []eventlog.Signature{"", eventlog.SignatureGitHub, eventlog.SignatureStripe, eventlog.SignatureStandard, eventlog.SignatureSlack, eventlog.SignatureShopify}
	return []error{
		must(h.Vendor == "" || slices.Contains(webhook.VendorNames(), h.Vendor), api.Invalid, "vendor",
			"%s is not a known vendor: use one of %s, or leave vendor out and set the other options", show(h.Vendor), strings.Join(webhook.VendorNames(), ", ")),
		checkText("each", h.Each, 0, api.NameLengthMax),
		must(listPlace.MatchString(h.Each), api.Invalid, "each", "%s is not the path of a list: write body if the body is the list, or a path such as body.events", show(h.Each)),
		checkSubject(h.Subject),
		must(h.Subject+"." != eventlog.OwnPrefix, api.Invalid, "subject", "subjects that begin with %s are Belfry's own: choose another first word", eventlog.OwnPrefix),
		checkDeliveryParts("subject_from", h.SubjectFrom), checkDeliveryParts("id_from", h.IDFrom),
		checkHeaders(h.Headers), checkBodyFields(h.BodyFields),
		must(slices.Contains(signatures, h.Signature), api.Invalid, "signature", "%s is not a known signature: use github, stripe, slack, shopify or standard", show(string(h.Signature))),
		must(secretName.MatchString(h.Secret) && len(h.Secret) <= api.EnvNameMax && !isPasted, api.Invalid, "secret",
			"secret is not a name in capitals, such as STRIPE_SIGNING_SECRET: store the value as a secret, and give its name"),
	}
}

func checkDeliveryParts(field, parts string) error {
	if parts == "" || field == "id_from" && parts == eventlog.HookBody {
		return nil
	}

	errs := []error{checkText(field, parts, 0, api.NameLengthMax)}
	for part := range strings.SplitSeq(parts, eventlog.HookOr) {
		errs = append(errs, checkDeliveryPart(field, part))
	}
	return cmp.Or(errs...)
}

func checkDeliveryPart(field, part string) error {
	return cmp.Or(
		must(deliveryPart.MatchString(part), api.Invalid, field, "%s is no part of a delivery: write it like body.data.type, body.items.0.id or header.X-GitHub-Event", show(part)),
		must(!slices.ContainsFunc(api.HookBlindHeaders(), func(name string) bool { return strings.EqualFold("header."+name, part) }),
			api.Invalid, field, "a webhook cannot read %s, which contains credentials: choose another part", show(part)),
	)
}

// checkHeaders quotes only valid names: a user may have pasted a header with its value.
func checkHeaders(list string) error {
	errs := []error{checkNameList("headers", list)}
	for _, name := range webhook.SplitNames(list) {
		errs = append(errs,
			must(headerName.MatchString(name), api.Invalid, "headers", "headers is not a list of names: write it like X-Shop-Domain, X-Api-Version"),
			must(!webhook.IsCredential(name), api.Invalid, "headers", "%s contains a credential or a signature, which the audit log would keep: leave it out", show(name)),
			must(!strings.EqualFold(name, "Host"), api.Invalid, "headers", "a webhook cannot read Host: leave it out, or name the X-Forwarded-Host of your proxy"),
		)
	}
	return cmp.Or(errs...)
}

func checkBodyFields(list string) error {
	isPath := func(name string) bool { return strings.HasPrefix(name, eventlog.HookBody+".") }
	return cmp.Or(
		checkNameList("body_fields", list),
		must(!slices.ContainsFunc(webhook.SplitNames(list), isPath), api.Invalid, "body_fields", "body_fields takes no paths: name fields at the top of the body, such as validationTokens"),
	)
}

func checkNameList(field, list string) error {
	names := webhook.SplitNames(list)
	return cmp.Or(
		must(len(names) <= api.HookNamesMax, api.Invalid, field, "%s has %d names: give at most %d", field, len(names), api.HookNamesMax),
		must(!slices.Contains(names, ""), api.Invalid, field, "%s has an empty name: put one comma between two names", field),
		checkText(field, list, 0, api.HookNamesMax*api.NameLengthMax),
	)
}

// resolve checks pairs of fields. check cannot: an update ignores errors about the field that it leaves alone.
func (h *hookDraft) resolve(runner, *projection.State, draft) error {
	return cmp.Or(
		must(h.Signature == "" || h.Secret != "", api.Invalid, "secret", "secret is missing: give the name of the signing secret, such as STRIPE_SIGNING_SECRET"),
		must(h.Signature != "" || h.Secret == "", api.Invalid, "signature", "signature is missing: give github, stripe, slack, shopify or standard, or leave secret empty"),
		h.checkInElement("subject_from", h.SubjectFrom), h.checkInElement("id_from", h.IDFrom),
	)
}

// checkInElement refuses a place that would give all elements of a batch the value of the first one.
func (h *hookDraft) checkInElement(field, places string) error {
	right := webhook.InElement(h.Each, places)
	return must(places == right, api.Invalid, field, "%s reads only the first element: with each, write %s", show(places), right)
}

// RenewHook gives a hook a new URL, which ends the old one. The caller becomes its sender.
type RenewHook struct {
	By
	ID, TokenHash string
}

// Target implements Command.
func (c RenewHook) Target() (eventlog.Entity, string) { return eventlog.EntityHook, c.ID }

func (c RenewHook) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityHook, "renew")
}

func (c RenewHook) decide(state *projection.State) ([]eventlog.Event, error) {
	h := state.Hook(c.ID)
	if h == nil {
		return nil, notFound(eventlog.EntityHook, c.ID)
	}
	changed, err := eventlog.Changes(&h.Spec.HookURL, &eventlog.HookURL{TokenHash: c.TokenHash, Sender: eventlog.UserID(c.User)})
	if changed == nil {
		return nil, err
	}
	return []eventlog.Event{c.event(eventlog.EntityHook, h.ID, h.Revision+1, changed)}, nil
}

// checkHookUnchanged refuses a delivery that was checked against an earlier revision of its hook. Otherwise a message could
// be stored after the deletion of the hook, or after the end of its URL.
func checkHookUnchanged(state *projection.State, checked *projection.Hook) error {
	now := state.Hook(checked.ID)
	return must(now != nil && now.Revision == checked.Revision, api.Unavailable, "", "the webhook has just changed: send the delivery again; nothing was stored")
}

// hookOfSender prevents the deletion of a user as whom a hook sends.
func hookOfSender(state *projection.State, user string) error {
	if h := state.HookOf(user); h != nil {
		return api.Errorf(api.InUse, "", "the webhook %s sends as %s: hand the user's work over to a successor, or renew or delete it first", show(h.Name), user)
	}
	return nil
}
