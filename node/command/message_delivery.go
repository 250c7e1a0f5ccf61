package command

import (
	"fmt"
	"slices"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// FullKeys has the keys that had no room for an element of one batch. They count as full for its later elements, which would
// otherwise overtake that element when an item ends. Only decisions read and write it.
type FullKeys map[string]bool

// NewDeliveredMessage is NewSendMessage for a message that has arrived at a hook. A vendor cannot be asked to send less, so
// the data may exceed what the log stores. full is nil outside a batch.
func NewDeliveredMessage(by By, book *Rulebook, request jsontext.Value, id string, at *projection.Hook, full FullKeys) (SendMessage, error) {
	c, err := newSendMessage(by, book, request, id, api.HookBatchBytesMax)
	c.Hook = at
	c.full = full
	return c, err
}

// isLarge says that rules can read the message, but the log cannot store it.
func (m message) isLarge() bool { return !m.own && len(m.data) > api.MessageBytesMax }

// storedData returns what the log keeps of the message's data.
func (c SendMessage) storedData() jsontext.Value {
	if len(c.Message.Data) > api.MessageBytesMax {
		return fmt.Appendf(nil, `{"omitted_bytes":%d}`, len(c.Message.Data))
	}
	return c.Message.Data
}

// checkDelivery refuses a hook's message if the vendor must keep it: a retry can succeed, or the log would have no data for a replay.
func (c SendMessage) checkDelivery(m *ruleMatch) error {
	if c.Hook == nil {
		return nil
	}
	if m.fullRule != nil {
		return errFullKey(m.fullRule)
	}

	failure, failed := m.firstFailure()
	if failed && m.isLarge() {
		return api.Errorf(api.TooLarge, "rule", "the event has more than %d bytes, and the rule %s cannot take it: let the rule's data pick fields that the event has, then send it again",
			api.MessageBytesMax, failure.Rule)
	}
	return nil
}

func errFullKey(r *projection.Rule) error {
	return api.Errorf(api.Unavailable, "", "the rule %s has %d unfinished items with one key: send this again when some have ended", r.ID, api.RuleCancelsMax)
}

func (m *ruleMatch) firstFailure() (failure eventlog.Effect, failed bool) {
	n := slices.IndexFunc(m.effects, func(e eventlog.Effect) bool { return e.Did == eventlog.DidFail })
	if n < 0 {
		return failure, false
	}
	return m.effects[n], true
}

// FailedRules lists the rules that have failed on a decided message.
func (c SendMessage) FailedRules() []*projection.Rule { return c.values.failed }
