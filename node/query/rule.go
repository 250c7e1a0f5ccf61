package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// TestRule says what a rule would do. It stores nothing.
func (rd *Reader) TestRule(ctx context.Context, by Caller, author command.By, in api.RuleTest, mayCreate bool) (any, error) {
	trial, err := command.NewTrial(author, in)
	trial.MayCreate = mayCreate

	if err == nil && in.Place != "" {
		trial.Past, err = rd.eventAt(ctx, by, in.Place)
	}
	if trial.Past != nil && (trial.Past.Entity == eventlog.EntityItem || trial.Past.Entity == eventlog.EntityRun) {
		in.Run = trial.Past.Subject
	}
	if err == nil && in.Run != "" {
		var life []eventlog.Event
		if life, err = rd.lifeOf(ctx, by, in.Run); err == nil {
			trial.Past = cmp.Or(trial.Past, &life[len(life)-1])
			if _, onlyBase := trial.Past.Data.(*eventlog.HistoryRestated); onlyBase {
				return nil, rd.beginning().gone("run", "the events of "+in.Run+" are")
			}
			trial.LedBy = projection.JobFromLog(life, make([]uint64, len(life))).Live.LedBy
		}
	}
	if err != nil {
		return nil, err
	}
	var answer api.RuleTested
	var refusal error
	err = rd.Read(ctx, by, func(st *projection.State) { answer, refusal = trial.Answer(st, rd.scheduler.Rulebook()) })
	return answer, cmp.Or(err, refusal)
}

// eventAt reads the event at a place.
func (rd *Reader) eventAt(ctx context.Context, by Caller, text string) (*eventlog.Event, error) {
	place, err := eventlog.ParsePlace(text)
	if err != nil || place.Index == eventlog.WholeCommit {
		return nil, api.Errorf(api.Invalid, "place", "%q is not the place of an event: take one from audit.events, such as 4711.00002", text)
	}
	var last uint64
	if err := rd.Read(ctx, by, func(st *projection.State) { last = st.Seq() }); err != nil {
		return nil, err
	}
	var events []eventlog.Event
	if place.Seq > 0 && place.Seq <= last {
		m, kept, err := rd.Commit(ctx, place.Seq)
		if err != nil {
			return nil, err
		}
		if !kept {
			return nil, rd.beginning().gone("place", "the event at "+text+" is")
		}
		if events, err = eventlog.Decode(m.Body); err != nil {
			return nil, LogError(err)
		}
	}
	if place.Index >= len(events) {
		return nil, api.Errorf(api.NotFound, "place", "there is no event at %s: see audit.events", text)
	}
	return &events[place.Index], nil
}

// lifeOf reads the events of an item or a run.
func (rd *Reader) lifeOf(ctx context.Context, by Caller, id string) ([]eventlog.Event, error) {
	var job projection.Job
	err := rd.Read(ctx, by, func(st *projection.State) { job = *cmp.Or(st.Run(id), st.Job(id), new(projection.Job)) })
	if err != nil {
		return nil, err
	}
	if job.ID == "" {
		return nil, api.Errorf(api.NotFound, "run", "there is no run or item with the id %q%s: see run.list", id, rd.beginning().orEnded(eventlog.EntityRun))
	}
	life, _, err := rd.HistoryOfJob(ctx, &job)
	return life, err
}

// These bounds let the last messages of a rule fit one answer.
const (
	messageBytesMax   = 2 << 10
	messageEffectsMax = 10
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
	var since eventlog.Time
	for ; len(seqs) > 0 && len(all) < projection.RecentMessagesMax; seqs = seqs[1:] {
		m, kept, err := rd.Commit(ctx, seqs[0])
		if err != nil {
			return nil, err
		}
		if !kept {
			since = rd.beginning().Time
			break
		}
		events, err := eventlog.Decode(m.Body)
		if err != nil {
			return nil, LogError(err)
		}
		for n, e := range slices.Backward(events) {
			if one := ruleMessageOf(rule.ID, &e); len(one.Effects) > 0 {
				one.Place = eventlog.Place{Seq: m.Seq, Index: n}.String()
				all = append(all, one)
			}
		}
	}
	return api.RuleMessages{Messages: all[:min(len(all), projection.RecentMessagesMax)], HistorySince: since}, nil
}

// ruleMessageOf returns a message with the effects of one rule. For other events it has none.
func ruleMessageOf(rule string, e *eventlog.Event) api.RuleMessage {
	sent, is := e.Data.(*eventlog.MessageSent)
	if !is {
		return api.RuleMessage{}
	}
	one := api.RuleMessage{Time: e.Time, Subject: sent.Subject}
	if len(sent.Data) <= messageBytesMax {
		one.Data = sent.Data
	}
	one.Effects = slices.DeleteFunc(sent.Effects, func(effect eventlog.Effect) bool { return effect.Rule != rule })
	one.More = max(0, len(one.Effects)-messageEffectsMax)
	one.Effects = one.Effects[one.More:] // a new item follows those that it replaces
	return one
}
