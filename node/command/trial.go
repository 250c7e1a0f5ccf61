package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"reflect"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/projection"
)

// Trial says what a rule would do with a message or a past event, in the present state.
type Trial struct {
	by    By
	in    api.RuleTest
	draft *ruleDraft // nil for a stored rule
	// Past is the event that the request names, and LedBy are the rules that led to it. The caller reads them from the log.
	Past  *eventlog.Event
	LedBy []string
	// MayCreate says that the caller may create rules.
	MayCreate bool
}

// NewTrial reads a request of rule.test.
func NewTrial(by By, in api.RuleTest) (t Trial, err error) {
	t = Trial{by: by, in: in}
	if in.Place != "" && in.Run != "" || in.Place+in.Run != "" && (in.Event != nil || in.Delivery != nil || in.EventSubject != "") {
		return t, api.Errorf(api.Invalid, "event", "give one of event, place and run")
	}
	if t.in.Event, err = parseMessage("event", in.Event); err != nil {
		return t, err
	}
	t.in.Delivery, err = parseTestDelivery(in.Delivery)
	if err != nil {
		return t, err
	}

	fields := in.RuleInput
	if in.ID != "" {
		fields.ID, fields.Subject = "", nil
		return t, must(reflect.ValueOf(fields).IsZero() && len(in.Subject) <= 1, api.Invalid, "id", "id names a stored rule: leave its other fields out, or give all of them without id")
	}
	fields.Name = cmp.Or(fields.Name, new("test"))
	request, _ := json.Marshal(fields) // it was read from JSON
	c, err := NewCreate(by, eventlog.EntityRule, request, "")
	t.draft = c.record.(*ruleDraft)
	return t, err
}

// Answer changes nothing. Its rulebook is its own, so that trials do not fill that of the leader.
func (t Trial) Answer(state *projection.State, leaders *Rulebook) (api.RuleTested, error) {
	rule, err := t.rule(state)
	if err != nil {
		return api.RuleTested{}, err
	}

	// With expressions of their own, read-only callers could spell a secret out.
	book := &Rulebook{Site: leaders.Site, EventLevel: leaders.EventLevel}
	if t.draft == nil || t.MayCreate {
		book.NewCipher = leaders.NewCipher
	}

	m := ruleMatch{state: state, book: book, by: BySystem(t.by.Now)}
	if m.message, err = t.message(state, m.book, rule); err != nil {
		return api.RuleTested{}, err
	}
	m.values = m.book.evaluator(m.subject, m.data)
	m.values.delivery = NewDelivery(t.delivery(), 1)
	if t.Past != nil && m.values.delivery.omitted && expression.ReadsDelivery(&rule.RuleSpec) {
		return api.RuleTested{}, api.Errorf(api.Invalid, "place", "the headers and body fields of this message were too large for the log: give event and delivery instead")
	}

	m.apply([]*projection.Rule{rule})
	answer := api.RuleTested{Why: m.why, Subject: m.subject, Event: m.data, Delivery: t.delivery(), Effects: m.effects}
	answer.Paused = t.draft == nil && !state.Rule(rule.ID).MakesItems()
	if t.draft == nil && rule.Signal != "" {
		answer.Paused = !bool(state.Rule(rule.ID).Active)
	}

	for n := range m.effects {
		switch effect := &m.effects[n]; effect.Did {
		case eventlog.DidCreate:
			created := m.events[len(m.events)-1].Data.(*eventlog.ItemCreated)
			answer.Item, answer.Why, effect.Item = &api.TestedItem{Name: created.Name, ItemSpec: created.ItemSpec}, "", ""
		case eventlog.DidSignal:
			signaled := m.events[0].Data.(*eventlog.Signaled)
			answer.Signal = &api.TestedSignal{Name: signaled.Name, Run: state.Job(effect.Item).RunID(), Key: effect.Key, Data: signaled.Data}
			answer.Why = "it would send a signal"
		case eventlog.DidKeep:
			answer.Why = "it would count in " + effect.Item + ", which waits"
		case eventlog.DidWithhold:
			answer.Why = "a cancel for the key " + show(effect.Key) + " came first, and its suppression window has not ended"
		case eventlog.DidFail:
			answer.Why, answer.Failed = effect.Error, true
		case eventlog.DidReplace, eventlog.DidCancel, eventlog.DidStop, eventlog.DidRemember, eventlog.DidNothing, eventlog.DidFindNoRun:
		}
	}
	return answer, nil
}

// delivery returns that of the past message, or else that of the request.
func (t Trial) delivery() jsontext.Value {
	if t.Past == nil {
		return t.in.Delivery
	}
	if sent, ok := t.Past.Data.(*eventlog.MessageSent); ok {
		return sent.Delivery
	}
	return nil
}

// rule returns the rule as if it were active.
func (t Trial) rule(state *projection.State) (*projection.Rule, error) {
	var r projection.Rule
	if t.draft == nil {
		stored := state.Rule(t.in.ID)
		if stored == nil {
			return nil, notFound(eventlog.EntityRule, t.in.ID)
		}
		r = *stored
	} else {
		d := t.draft.copy().(*ruleDraft)
		if err := d.resolve(runner{caller: t.by.caller(state)}, state, nil); err != nil {
			return nil, err
		}
		r.ID, r.Name, r.CreatedBy, r.RuleSpec = eventlog.PrefixRule+"test", d.Name, t.by.User, d.RuleSpec
	}
	r.Active = true
	return &r, nil
}

func (t Trial) message(state *projection.State, book *Rulebook, rule *projection.Rule) (message, error) {
	if t.Past == nil {
		subject := cmp.Or(t.in.EventSubject, append(t.in.Subject, rule.Subject...)[0])
		return message{subject: subject, data: t.in.Event, own: strings.HasPrefix(subject, eventlog.OwnPrefix)}, checkWords("subject", subject)
	}
	if sent, ok := t.Past.Data.(*eventlog.MessageSent); ok && sent.Event == "" {
		return message{subject: sent.Subject, data: sent.Data}, nil
	}
	if !seenByRules(t.Past.Type()) {
		return message{}, api.Errorf(api.Invalid, "place", "rules do not see %s: name a caller's message, or an event of an item, a run or a schedule", t.Past.Type())
	}
	if ofATry(state, t.Past) {
		return message{}, api.Errorf(api.Invalid, "run", "rules do not see test runs: name another run")
	}

	seen := describeEvent(state, t.Past)
	return message{subject: subjectOf(t.Past), data: book.encode(seen), title: seen.title(), own: true, ledBy: t.LedBy, event: &seen}, nil
}
