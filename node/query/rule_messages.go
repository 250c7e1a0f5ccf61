package query

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// These bounds let the last messages of a rule fit one answer.
const (
	heardBytesMax   = 2 << 10
	heardEffectsMax = 10
)

// RuleMessages lists the last messages on which a rule has acted.
func (rd *Reader) RuleMessages(ctx context.Context, by Caller, in api.RuleMessagesInput) (any, error) {
	var rule *projection.Rule
	var seqs []uint64
	err := rd.Read(ctx, by, func(st *projection.State) { rule, seqs = st.Rule(in.ID), st.RecentMessages(in.ID) })
	if err != nil {
		return nil, err
	}
	if rule == nil {
		return nil, api.Errorf(api.NotFound, "id", "there is no rule with the id %q: see rule.list", in.ID)
	}
	var all []api.RuleMessage
	for ; len(seqs) > 0 && len(all) < projection.RecentMessagesMax; seqs = seqs[1:] {
		m, err := rd.log.Get(ctx, seqs[0])
		if err != nil {
			return nil, LogError(err)
		}
		events, err := eventlog.Decode(m.Body)
		if err != nil {
			return nil, LogError(err)
		}
		for n, e := range slices.Backward(events) {
			if one := heardBy(rule.ID, &e); len(one.Effects) > 0 {
				one.Place = eventlog.Place{Seq: m.Seq, Index: n}.String()
				all = append(all, one)
			}
		}
	}
	return api.RuleMessages{Messages: all[:min(len(all), projection.RecentMessagesMax)]}, nil
}

// heardBy returns a message with the effects of one rule. For other events it has none.
func heardBy(rule string, e *eventlog.Event) api.RuleMessage {
	sent, is := e.Data.(*eventlog.MessageSent)
	if !is {
		return api.RuleMessage{}
	}
	one := api.RuleMessage{Time: e.Time, Subject: sent.Subject}
	if len(sent.Data) <= heardBytesMax {
		one.Data = sent.Data
	}
	one.Effects = slices.DeleteFunc(sent.Effects, func(effect eventlog.Effect) bool { return effect.Rule != rule })
	one.More = max(0, len(one.Effects)-heardEffectsMax)
	one.Effects = one.Effects[one.More:] // a new item follows those that it replaces
	return one
}
