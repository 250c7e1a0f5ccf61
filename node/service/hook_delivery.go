package service

import (
	"context"
	"crypto/subtle"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/hook"
	"github.com/belfryhq/belfry/projection"
)

// deliver takes a POST to a hook's URL. Each node refuses a wrong URL itself. The leader does the rest, so that it knows all
// deliveries.
func (h *hooks) deliver(ctx context.Context, r *request) (any, error) {
	var post api.HookPost
	if err := json.Unmarshal(r.body.JSON, &post); err != nil {
		return nil, err
	}
	var to *projection.Hook
	if err := h.scheduler.Read(ctx, func(st *projection.State) { to = st.Hook(post.ID) }); err != nil {
		return nil, err
	}
	if to == nil || subtle.ConstantTimeCompare([]byte(to.Spec.TokenHash), []byte(post.TokenHash)) != 1 {
		return nil, api.NoSuchHook()
	}
	if err := h.scheduler.CheckLeader(); err != nil {
		return nil, err
	}
	d := api.HookDelivery{Time: eventlog.TimeOf(time.Now()), Status: http.StatusOK}
	m, err := h.accept(to, post)
	if d.Subject = api.Cut(m.Subject, api.SubjectLengthMax); err == nil {
		err = h.send(ctx, r, to, m, &d)
	}
	if err != nil {
		d.Error = api.AsError(err)
		d.Status = d.Error.Code.Status()
	}
	if first := h.recent.add(to.ID, d); first {
		_ = h.scheduler.Look(h.recent.forgetDeleted) // after a defect, the node stops
	}
	return d.HookAnswer, err
}

// accept checks a delivery, and returns its message. It reads the body only after the signature.
func (h *hooks) accept(to *projection.Hook, post api.HookPost) (api.Message, error) {
	if len(post.Body) > api.HookBodyBytesMax {
		return api.Message{}, api.Errorf(api.TooLarge, "", "the body has more than %d bytes: let the vendor send less", api.HookBodyBytesMax)
	}
	key, err := h.key(to.Spec.HookSpec)
	if err != nil {
		h.logger.Warn("a hook refuses deliveries, as its secret is missing or invalid: add it to --secrets-file, and run belfry cluster reload", "hook", to.Name, "secret_name", to.Spec.Secret)
		return api.Message{}, api.Errorf(api.Unavailable, "", "%v", err)
	}
	if to.Spec.Signature != "" {
		if err := hook.Verify(to.Spec.Signature, key, post, time.Now()); err != nil {
			return api.Message{}, err
		}
	}
	return hook.Message(to.Spec.HookSpec, post)
}

// send sends a message as the hook's sender, and notes in d what the rules did.
func (h *hooks) send(ctx context.Context, r *request, to *projection.Hook, m api.Message, d *api.HookDelivery) error {
	body, err := json.Marshal(m)
	if err != nil {
		return api.Errorf(api.Invalid, "", "the body cannot be a message (%v): correct it", err)
	}
	asSender := *r
	asSender.user, asSender.hook = string(to.Spec.Sender), to
	results, err := h.messages.decide(ctx, &asSender, []jsontext.Value{body})
	if err != nil {
		return err
	}
	switch sent := results[0]; {
	case sent.Error == nil:
		effects := slices.Concat(sent.Canceled, sent.Created, sent.Other)
		d.Matched, d.Repeated, d.Effects = sent.ID != "", sent.Repeated, slices.Clone(effects[:min(len(effects), api.HookEffectsMax)])
		d.Names = h.messages.ruleNames([]api.Sent{{Other: d.Effects}})
	case sent.Error.Code == api.AlreadyExists: // vendors change details, such as a count of attempts, when they repeat
		d.Matched, d.Repeated = true, true
	case sent.Error.Code == api.TooLarge:
		return api.Errorf(api.TooLarge, "", "the body is too large for a message, which has at most %d bytes: fetch this event from the vendor", api.MessageBytesMax)
	case sent.Error.Code == api.Forbidden:
		return api.Errorf(api.Forbidden, "", "the hook's sender may no longer send messages: give the role back, or use belfry hook renew")
	default:
		return sent.Error
	}
	return nil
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
