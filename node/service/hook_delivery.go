package service

import (
	"context"
	"crypto/subtle"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/webhook"
	"github.com/belfryhq/belfry/node/service/losses"
	"github.com/belfryhq/belfry/projection"
)

// deliver takes a POST to a hook's URL. Each node refuses a wrong URL itself. The leader does the rest, so that it knows all
// deliveries.
func (h *hooks) deliver(ctx context.Context, r *request) (any, error) {
	var post forwardedPost
	if err := json.Unmarshal(r.body.JSON, &post); err != nil {
		return nil, err
	}

	var to *projection.Hook
	if err := h.scheduler.Read(ctx, func(st *projection.State) { to = st.Hook(post.ID) }); err != nil {
		return nil, h.retryLater(err)
	}
	if to == nil || subtle.ConstantTimeCompare([]byte(to.Spec.TokenHash), []byte(post.TokenHash)) != 1 {
		return nil, api.NoSuchHook()
	}
	if err := h.scheduler.CheckLeader(); err != nil {
		return nil, err
	}

	d := api.HookDelivery{Time: eventlog.TimeOf(time.Now()), Status: http.StatusOK}
	challenge, err := h.accept(ctx, r, to, post, &d)
	if err != nil && ctx.Err() == nil { // an attempt that another one follows is not a refusal
		if api.AsError(err).Owner != "" {
			return nil, err
		}
		if api.Is(err, api.Unavailable) && h.hasChanged(to) {
			return h.deliver(ctx, r)
		}
	}

	// A full key needs the vendor's retry, although other rules have acted. A retry by route would find the message, and accept it.
	if api.Is(err, api.Unavailable) && api.AsError(err).Owner == "" {
		*r.stored = false
	}

	h.record(to, d, err)
	return webhook.Accepted{HookAnswer: d.HookAnswer, Challenge: challenge, Vendor: to.Spec.Vendor}, err
}

func (h *hooks) hasChanged(checked *projection.Hook) bool {
	now := h.look(checked.ID)
	return now == nil || now.Revision != checked.Revision
}

// record notes the outcome of a delivery. Every delivery that the leader accepts or refuses passes here.
func (h *hooks) record(to *projection.Hook, d api.HookDelivery, err error) {
	d.Names = h.messages.ruleNames([]api.Sent{{Other: d.Effects}})
	if err != nil {
		d.Error = api.AsError(err)
		d.Status = d.Error.Code.Status()
	}

	if missesElements(to, d) {
		h.messages.losses.Add(losses.Key{Record: to.ID, Reason: losses.Unsplit})
	}

	first := h.recent.add(to.ID, d)
	if first {
		_ = h.scheduler.Look(h.recent.forgetDeleted) // after a defect, the node stops
	}
}

// accept checks a delivery, and sends its messages or returns its challenge. It parses the body only after the signature.
func (h *hooks) accept(ctx context.Context, r *request, to *projection.Hook, post forwardedPost, d *api.HookDelivery) (challenge string, err error) {
	if max(len(post.Body), post.Size) > api.HookBatchBytesMax {
		return "", api.Errorf(api.TooLarge, "", "the body has more than %d bytes: let the vendor send less", api.HookBatchBytesMax)
	}

	post.Body, err = h.bodies.whole(ctx, r, post)
	if err != nil {
		return "", h.retryLater(err)
	}
	if err := h.verify(to, post.HookPost); err != nil {
		return "", err
	}

	challenge = webhook.Challenge(post.Body)
	if challenge != "" {
		d.Handshake = true
		return challenge, nil
	}
	if to.Spec.Each != "" {
		return "", h.sendBatch(ctx, r, to, post.HookPost, d)
	}

	d.Note = batchNote(to, post.HookPost)
	err = h.sendOne(ctx, r, to, post.HookPost, d)
	if d.Note != "" && (api.Is(err, api.Invalid) || api.Is(err, api.TooLarge)) {
		noted := *api.AsError(err)
		noted.Message += "; " + d.Note
		return "", &noted
	}
	return "", err
}

// verifyLog checks the signature of a delivery, if the hook asks for one.
func (h *hooks) verify(to *projection.Hook, post api.HookPost) error {
	if to.Spec.Signature == "" {
		return nil
	}

	key, err := h.key(to.Spec.HookSpec)
	if err != nil {
		h.logger.Warn("a hook refuses deliveries, as its secret is missing or invalid: store it with belfry secret set, or correct it in --secrets-file", "hook", to.Name, "secret_name", to.Spec.Secret)
		return api.Errorf(api.Unavailable, "", "%v", err)
	}
	return webhook.Verify(to.Spec.Signature, key, post, time.Now())
}

// sendOne sends a delivery as one message, and notes in d what the rules did.
func (h *hooks) sendOne(ctx context.Context, r *request, to *projection.Hook, post api.HookPost, d *api.HookDelivery) error {
	m, err := webhook.Message(to.Spec.HookSpec, post)
	d.Subject = api.Cut(m.Subject, api.SubjectLengthMax)
	if err != nil {
		return err
	}
	if d.Note != "" && len(m.Data) > api.MessageBytesMax { // after a 200, neither the vendor nor the log would have its elements
		return api.Errorf(api.TooLarge, "", "the list has more than %d bytes", api.MessageBytesMax)
	}

	message, err := encodeMessage(m)
	if err != nil {
		return err
	}

	delivery, err := webhook.Delivery(to.Spec.HookSpec, post)
	if err != nil {
		return err
	}

	own := *r
	own.delivery, err = h.messages.changer.encryptDelivery(&own, delivery, 1)
	if err != nil {
		return err
	}

	results, err := h.sendAsSender(ctx, own, to, []jsontext.Value{message})
	if err != nil {
		return err
	}

	err = noteSent(d, results[0])
	if d.Repeated && to.Spec.IDFrom == eventlog.HookBody {
		h.countIdentical(to)
	}
	return err
}

// countIdentical counts a delivery that did nothing only because an earlier one had the same body. It may have been a new event.
func (h *hooks) countIdentical(to *projection.Hook) {
	if v, _ := webhook.FindVendor(to.Spec.Vendor); !v.UniqueBodies {
		h.messages.losses.Add(losses.Key{Record: to.ID, Reason: losses.Identical})
	}
}

func encodeMessage(m api.Message) (jsontext.Value, error) {
	message, err := json.Marshal(m)
	if err != nil {
		return nil, api.Errorf(api.Invalid, "", "the body cannot be a message (%v): correct it", err)
	}
	return message, nil
}

// sendAsSender sends messages as the hook's sender.
func (h *hooks) sendAsSender(ctx context.Context, r request, to *projection.Hook, messages []jsontext.Value) ([]api.Sent, error) {
	r.user = string(to.Spec.Sender)
	r.hook = to
	h.messages.changer.encryptDelivered(&r, messages)

	results, err := h.messages.decide(ctx, &r, messages)
	return results, h.retryLater(err)
}

// noteSent adds the outcome of a message to its delivery, and returns why the message was refused.
func noteSent(d *api.HookDelivery, sent api.Sent) (refusal error) {
	switch {
	case sent.Error == nil && sent.ID == "": // no rule has acted
		return nil
	case sent.Error == nil:
	case sent.ID != "": // it is stored, and one rule needs the vendor's retry
		refusal = sent.Error
	case sent.Error.Code == api.AlreadyExists: // vendors change details, such as a count of attempts, when they repeat
		sent.Repeated = true
	case sent.Error.Code == api.Forbidden:
		return api.Errorf(api.Forbidden, "", "the webhook's sender may no longer send messages: give the role back, or use belfry hook renew")
	default:
		return sent.Error
	}

	d.Repeated = sent.Repeated && (d.Repeated || !d.Matched)
	d.Matched = true

	effects := slices.Concat(sent.Canceled, sent.Created, sent.Other)
	d.Effects = append(d.Effects, effects[:min(len(effects), api.HookEffectsMax-len(d.Effects))]...)
	return refusal
}

func (h *hooks) listDeliveries(ctx context.Context, r *request, in api.HookDeliveriesInput) (any, error) {
	if err := h.scheduler.CheckLeader(); err != nil {
		return nil, err
	}
	if _, err := h.reader.Find(ctx, r.caller(), eventlog.EntityHook, api.Get{ID: in.ID}); err != nil {
		return nil, err
	}
	var first projection.Mark
	err := h.scheduler.Look(func(st *projection.State) { first = st.History().First })
	kept := slices.DeleteFunc(h.recent.of(in.ID), func(d api.HookDelivery) bool { return first.Seq != 0 && d.Time < first.Time })
	return api.HookDeliveries{Deliveries: kept}, err
}

// deliveries remembers the last deliveries of each hook. The log has only those on which a rule has acted.
type deliveries struct {
	mu     sync.Mutex
	byHook map[string][]api.HookDelivery // the newest first, at most api.HookDeliveriesMax
}

// add reports whether it is the hook's first delivery.
func (d *deliveries) add(id string, one api.HookDelivery) (first bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byHook == nil {
		d.byHook = map[string][]api.HookDelivery{}
	}
	before := d.byHook[id]
	d.byHook[id] = slices.Insert(before[:min(len(before), api.HookDeliveriesMax-1)], 0, one)
	return before == nil
}

func (d *deliveries) of(id string) []api.HookDelivery {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.byHook[id])
}

func (d *deliveries) forgetDeleted(st *projection.State) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.byHook, func(id string, _ []api.HookDelivery) bool { return st.Hook(id) == nil })
}
