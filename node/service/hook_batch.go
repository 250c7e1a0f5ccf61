package service

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/webhook"
	"github.com/belfryhq/belfry/projection"
)

// sendBatch sends a message for each element of a delivery, and notes in d what the rules did.
//
// A refused element does not stop the others, but the delivery gets its error: after a 200, the vendor would forget the element.
func (h *hooks) sendBatch(ctx context.Context, r *request, to *projection.Hook, post api.HookPost, d *api.HookDelivery) error {
	if !webhook.OptionalID(to.Spec.HookSpec) {
		return h.sendElements(ctx, r, to, post, r.cause, d)
	}

	key := batchKeyOf(post)
	earlier := h.unfinished.take(key, r.cause)
	first := cmp.Or(earlier, r.cause)

	err := h.sendElements(ctx, r, to, post, first, d)
	if err == nil {
		return nil
	}

	vendorRetries := api.AsError(err).Owner == "" || ctx.Err() != nil // otherwise this request continues, perhaps at another leader
	if earlier != "" || d.Matched && vendorRetries {
		h.unfinished.put(key, first)
	}
	return err
}

// sendElements carries out sendBatch. first is the request that began the batch.
func (h *hooks) sendElements(ctx context.Context, r *request, to *projection.Hook, post api.HookPost, first string, d *api.HookDelivery) error {
	elements, err := webhook.ReadBatch(to.Spec.HookSpec, post, first)
	if err != nil {
		return err
	}
	d.Elements = len(elements)
	d.Subject = sharedSubject(to, elements)

	delivery, err := webhook.Delivery(to.Spec.HookSpec, post)
	if err != nil {
		return err
	}

	shared := request{verb: r.verb, election: r.election, trace: r.trace, fullKeys: command.FullKeys{}}
	shared.delivery, err = h.messages.changer.encryptDelivery(&shared, delivery, len(elements))
	if err != nil {
		return err
	}

	for part := range slices.Chunk(elements, api.ManyMax) {
		err := h.sendPart(ctx, shared, to, part, d)
		if api.Is(err, api.Timeout) || err != nil && d.Matched {
			return h.retryLater(api.Errorf(api.Timeout, "", "only a part of the batch may be stored: send it again, and it continues"))
		}
		if err != nil {
			return err
		}
	}

	err = batchError(elements)
	comparesBodies := !webhook.OptionalID(to.Spec.HookSpec) && !slices.ContainsFunc(elements, func(e webhook.Element) bool { return e.HasID })
	if err == nil && d.Repeated && comparesBodies {
		h.countIdentical(to)
	}
	return err
}

// sendPart sends the messages of some elements, and sets Err of those that are refused.
func (h *hooks) sendPart(ctx context.Context, r request, to *projection.Hook, part []webhook.Element, d *api.HookDelivery) error {
	var valid []*webhook.Element
	var messages []jsontext.Value
	for n := range part {
		e := &part[n]
		var message jsontext.Value
		if e.Err == nil {
			message, e.Err = encodeMessage(e.Message)
		}
		if e.Err == nil {
			valid = append(valid, e)
			messages = append(messages, message)
		}
	}

	// Each part is a request without an id. The ids of its messages prevent duplicates.
	r.cause = h.scheduler.NewCause()
	r.stored = new(bool)

	results, err := h.sendAsSender(ctx, r, to, messages)
	if err != nil {
		return err
	}

	for n, sent := range results {
		valid[n].Err = noteSent(d, sent)
	}
	return nil
}

// sharedSubject returns the subject that all elements have, or else a pattern for them.
func sharedSubject(to *projection.Hook, elements []webhook.Element) string {
	if len(elements) == 0 {
		return ""
	}

	first := elements[0].Message.Subject
	if slices.ContainsFunc(elements, func(e webhook.Element) bool { return e.Message.Subject != first }) {
		return to.Spec.Subject + ".>"
	}
	return api.Cut(first, api.SubjectLengthMax)
}

// batchError returns the error of a refused element, or nil. It prefers a temporary one, as some vendors retry only after a 5xx.
func batchError(elements []webhook.Element) error {
	var refused, shown int
	for n, e := range elements {
		if e.Err == nil {
			continue
		}

		refused++
		if refused == 1 || api.Is(e.Err, api.Unavailable) && !api.Is(elements[shown].Err, api.Unavailable) {
			shown = n
		}
	}
	if refused == 0 {
		return nil
	}

	err := *api.AsError(elements[shown].Err)
	reason := strings.TrimSuffix(err.Message, "; nothing was stored")
	err.Message = fmt.Sprintf("accepted %d of %d elements, and refused element %d: %s", len(elements)-refused, len(elements), shown+1, reason)
	return &err
}

// batchNote returns the warning for a hook without each that receives a batch, or "".
func batchNote(to *projection.Hook, post api.HookPost) string {
	place := webhook.BatchPlace(to.Spec.HookSpec, post)
	if place == "" {
		return ""
	}
	return fmt.Sprintf("the webhook takes this list as one message: for one message per element, run belfry hook update %s --each %s", to.ID, place)
}

// missesElements says whether a batch that was accepted as one message needs attention. It does not if a rule takes whole lists.
func missesElements(to *projection.Hook, d api.HookDelivery) bool {
	readsFirst := strings.Contains(to.Spec.SubjectFrom, ".0.") || strings.Contains(to.Spec.IDFrom, ".0.")
	return d.Note != "" && d.Error == nil && (!d.Matched || readsFirst)
}
