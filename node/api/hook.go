package api

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Hook is a URL at which a vendor's requests become messages.
type Hook struct {
	Meta
	eventlog.HookSpec
	Sender eventlog.Ref `json:"sender"`
	// URL is set only in the first response to a create or a renew, because Belfry keeps only its hash.
	URL string `json:"url,omitzero"`
	// Note has warnings, one to a line. Only the response to a change has it.
	Note string `json:"note,omitzero"`
	// SecretNote repeats the lines of Note whose problems secret.check reports too.
	SecretNote string `json:"secret_note,omitzero"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// HookInput creates or updates a webhook.
type HookInput struct {
	ID          string  `json:"id,omitzero"`
	IfRevision  *uint64 `json:"if_revision,omitzero"`
	Name        *string `json:"name,omitzero"`
	Description *string `json:"description,omitzero"`
	Subject     *string `json:"subject,omitzero"`
	SubjectFrom *string `json:"subject_from,omitzero"`
	IDFrom      *string `json:"id_from,omitzero"`
	Signature   *string `json:"signature,omitzero"`
	Secret      *string `json:"secret,omitzero"`
	Each        *string `json:"each,omitzero"`
	Vendor      *string `json:"vendor,omitzero"`
	Headers     *string `json:"headers,omitzero"`
	BodyFields  *string `json:"body_fields,omitzero"`
}

// HookRenew is the request of hook.renew.
type HookRenew struct {
	ID string `json:"id"` // the id or the name of the webhook
}

// HookDeliveriesInput is the request of hook.deliveries.
type HookDeliveriesInput struct {
	ID     string `json:"id"` // the id or the name of the webhook
	Strong bool   `json:"strong,omitzero"`
}

// HookDeliveries lists the last deliveries, the newest first. Only the leader's memory has them.
type HookDeliveries struct {
	Deliveries []HookDelivery `json:"deliveries"` // the last HookDeliveriesMax deliveries
}

// HookDelivery is one POST to a webhook, with its outcome.
type HookDelivery struct {
	Time    eventlog.Time `json:"time"`             // when it arrived
	Status  int           `json:"status"`           // the HTTP status of the response
	Subject string        `json:"subject,omitzero"` // the subject of its message
	HookAnswer
	Error *Error `json:"error,omitzero"` // why it was refused
	// Effects are the first HookEffectsMax things that rules did, and Names the names of these rules, by id.
	Effects []eventlog.Effect `json:"effects,omitzero"`
	Names   map[string]string `json:"names,omitzero"`
	// Handshake says that the vendor has only tested the URL.
	Handshake bool `json:"handshake,omitzero"`
}

// HookAnswer is all that a vendor learns of a delivery that was taken.
type HookAnswer struct {
	// Matched says that a rule has acted, so that the message is stored.
	Matched  bool `json:"matched"`
	Repeated bool `json:"repeated,omitzero"` // true for a duplicate
	// Elements counts the elements of a batch. Matched is then true if any has matched, and Repeated if all of those are duplicates.
	Elements int `json:"elements,omitzero"`
	// Note warns that a webhook without each has received a list.
	Note string `json:"note,omitzero"`
}

// HookPost is a delivery on its way from a node's HTTP port to the leader. It has the hash in place of the token.
type HookPost struct {
	ID        string              `json:"id"`
	TokenHash string              `json:"token_hash"`
	Header    map[string][]string `json:"header"`
	Body      []byte              `json:"body"`
}

// HookBlindHeaders are the headers that a webhook must not copy into its messages.
func HookBlindHeaders() []string { return []string{"Authorization", "Proxy-Authorization", "Cookie"} }

// HookPath begins the path of a webhook's URL. The token follows: the webhook's id, an underscore and a random text.
const HookPath = "/hooks/"

// SplitHookToken returns the two parts of a webhook's token. ok is false for a text of another form.
func SplitHookToken(token string) (id, random string, ok bool) {
	rest, isHook := strings.CutPrefix(token, eventlog.PrefixHook)
	suffix, random, found := strings.Cut(rest, "_")
	return eventlog.PrefixHook + suffix, random, isHook && found
}

// NoSuchHook is the error for a wrong URL. It does not repeat the URL, which may be nearly right.
func NoSuchHook() *Error {
	return Errorf(NotFound, "", "no webhook has this URL: check it, or get a new one with belfry hook renew")
}

func hookKind() Kind {
	const vendors = "github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio"
	return Kind{
		Entity: eventlog.EntityHook, About: "webhooks: URLs at which the requests of vendors become messages",
		Record: Hook{}, Input: HookInput{},
		Create: `{"name":"x","subject":"x"}`, CreateHelp: "create a webhook, and print its URL once",
		Columns: []Column{
			{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"SUBJECT", []string{"subject"}}, {"FROM", []string{"subject_from"}},
			{"SIGNATURE", []string{"signature"}}, {"SENDER", []string{"sender"}},
		},
		Fields: []Field{
			{Name: "name", Means: "a name that no other webhook has", Help: "its `NAME`, which no other webhook has"},
			descriptionField(),
			{
				Name: "vendor", Means: "sets the options that the request leaves out, and the response to deliveries: " + vendors,
				Help: "set the other options for the vendor with this `NAME`: " + vendors,
			},
			{Name: "subject", Means: "the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default", Help: "the `SUBJECT` of its messages, or its beginning"},
			{
				Name: "each", Means: "the path of a list whose elements each become a message: `body` or `body.a.b`",
				Help: "make a message of each element of the list at this `PATH`: body or body.a.b. In the next two flags, body is then the element",
			},
			{Name: "subject_from", Means: "the path of the rest of the subject: `body.a.b` or `header.NAME`", Help: "the `PATH` of the rest of the subject: body.a.b or header.NAME"},
			{Name: "id_from", Means: "the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body", Help: "the `PATH` of the vendor's id, so that a duplicate does nothing"},
			{
				Name: "headers", Means: "the headers that rules read in `delivery.headers`, with commas between their names; never credentials",
				Help: "let rules read the headers with these `NAMES`, separated by commas, in delivery.headers",
			},
			{
				Name: "body_fields", Means: "the fields around a batch that rules read in `delivery.body`, with commas between their names",
				Help: "let rules read the fields around a batch with these `NAMES`, separated by commas, in delivery.body",
			},
			{Name: "signature", Means: "the kind of signature to check; default: no check", Help: "check the signature of this `KIND`: github, stripe, slack, shopify or standard"},
			{Name: "secret", Means: "the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes", Help: "the `NAME` of the signing secret; belfry secret set stores its value"},
			{Name: "sender", Means: "the user who got the URL, and as whom its messages are sent"},
			{Name: "url", Means: "the URL for the vendor; only in the first response to `hook.create` or `hook.renew`"},
			{Name: "note", Means: "warnings, one to a line; only in the response to a change"},
			{Name: "secret_note", Means: "the lines of `note` whose problems `secret.check` reports too"},
		},
		Examples: []string{
			"belfry hook create --name stripe --vendor stripe",
			"belfry hook create --name shop --subject shop --each body.events --subject-from body.type --id-from body.id",
			"belfry hook get stripe",
			"belfry hook list",
			"belfry hook count --name str",
			"belfry hook update stripe --signature stripe --secret STRIPE_SIGNING_SECRET",
			"belfry hook delete stripe",
			"belfry hook renew stripe",
			"belfry hook deliveries stripe",
		},
	}
}
