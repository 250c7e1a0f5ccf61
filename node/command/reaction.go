package command

import (
	"maps"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// React lets the rules act on an event of Belfry. The leader decides it right after the event, into the same commit. So no
// crash can come between the two, and no rule has to remember how far it has read.
type React struct {
	Book  *Rulebook
	Event *eventlog.Event
	// LedBy are the rules that led to the event.
	LedBy []string
	// Spent is how many steps the rules have taken for earlier events of the same change.
	Spent int
	// trigger is set if Event is a RuleRead: the trigger that its rule reads.
	trigger string
	// failure is set if Event is a MessageSent: the effect of a rule that has failed on it.
	failure *eventlog.Effect
	// trace is that of the job that Event is about.
	trace *eventlog.Trace
}

// Reactions returns a command for each event that a rule may match. Call it before the events are folded, as the state
// forgets what led to a job when that ends. ledBy are the rules that led to the decision.
func Reactions(state *projection.State, book *Rulebook, events []eventlog.Event, ledBy []string) (all []React) {
	var effects []eventlog.Effect
	changesRules := slices.ContainsFunc(events, isOfRule) // the rules act as they are after all events, as in a deploy
	for n := range events {
		e := &events[n]
		switch d := e.Data.(type) {
		case *eventlog.RuleRead:
			for _, trigger := range d.Triggers {
				all = append(all, React{Book: book, Event: e, trigger: trigger})
			}
		case *eventlog.MessageSent:
			effects = d.Effects
			all = append(all, failureReactions(state, book, e, ledBy)...)
		}
		mayMatch := changesRules || len(state.RulesOfEvents()) > 0 && (awaited(state, subjectOf(e)) || awaitedAsRun(state, e))
		if !mayMatch || !seenByRules(e.Type()) || ofATry(state, e) {
			continue
		}
		r := React{Book: book, Event: e, LedBy: union(ledBy, ledByOf(state, e)...), trace: traceOf(state, e)}
		if n > 0 && events[n-1].Subject == e.Subject { // the state lacks an item that ends as it is created
			r.LedBy = union(r.LedBy, ledByOf(state, &events[n-1])...)
		}
		for _, effect := range effects {
			if effect.Item == e.Subject {
				r.LedBy = union(r.LedBy, effect.Rule)
			}
		}
		all = append(all, r)
	}
	return all
}

func isOfRule(e eventlog.Event) bool { return e.Entity == eventlog.EntityRule }

// typeRuleFailed is what rules see when another rule fails. The log has no such event, only the effect of a message.
const typeRuleFailed eventlog.Type = "belfry.rule.failed"

func failedSubject(rule string) string {
	return eventlog.FeedSubject(eventlog.EntityRule, rule, typeRuleFailed.Verb())
}

// failureReactions returns a command for each rule that has failed on a message, if another one awaits that.
func failureReactions(state *projection.State, book *Rulebook, e *eventlog.Event, ledBy []string) (all []React) {
	for _, effect := range e.Data.(*eventlog.MessageSent).Effects {
		if effect.Did == eventlog.DidFail && awaited(state, failedSubject(effect.Rule)) &&
			!slices.ContainsFunc(all, func(r React) bool { return r.failure.Rule == effect.Rule }) {
			all = append(all, React{Book: book, Event: e, LedBy: union(ledBy, effect.Rule), failure: new(effect)})
		}
	}
	return all
}

// awaited says whether a rule has the subject of an event.
func awaited(state *projection.State, subject string) bool {
	return slices.ContainsFunc(state.RulesOfEvents(), func(r *projection.Rule) bool { return r.Subscribes(subject) })
}

// ofATry says that an event is of a run with which somebody tries a function. Rules do not see it, so that a try starts no other work.
func ofATry(state *projection.State, e *eventlog.Event) bool {
	if created, ok := e.Data.(*eventlog.RunCreated); ok {
		return created.Try
	}
	job := state.Job(e.Subject)
	return e.Entity == eventlog.EntityRun && job != nil && job.Try
}

func subjectOf(e *eventlog.Event) string {
	return eventlog.FeedSubject(e.Entity, e.Subject, e.Type().Verb())
}

func ledByOf(state *projection.State, e *eventlog.Event) []string {
	switch d := e.Data.(type) {
	case *eventlog.ItemCreated:
		return d.LedBy
	case *eventlog.RunCreated:
		return d.LedBy
	}
	if e.Entity == eventlog.EntityRule { // a rule does not see its own events
		return []string{e.Subject}
	}
	if job := state.Job(e.Subject); job != nil && !job.Status.Final() && e.Entity != eventlog.EntityUser {
		return job.Live.LedBy
	}
	return nil
}

// Target implements Command.
func (c React) Target() (eventlog.Entity, string) { return eventlog.EntityMessage, "" }

// RequestID implements Command.
func (c React) RequestID() string { return "" }

func (c React) decide(state *projection.State) ([]eventlog.Event, error) {
	e, rules := c.Event, state.RulesOfEvents()
	if len(rules) == 0 {
		return nil, nil
	}

	id := derivedID(eventlog.PrefixMessage, e.Time, string(e.Entity), e.Subject, strconv.FormatUint(e.Revision, 10), c.trigger)
	if c.trigger != "" {
		created := BySystem(e.Time).event(eventlog.EntityTrigger, c.trigger, 1, new(eventlog.TriggerCreated))
		e, rules = &created, []*projection.Rule{state.Rule(e.Subject)}
	}
	m := ruleMatch{message: message{id: id, own: true, ledBy: c.LedBy}, state: state, book: c.Book, by: BySystem(e.Time)}

	m.provenance.Trace = c.trace

	var seen described
	if f := c.failure; f != nil {
		seen = describeFailure(state, e, f)
		m.id = derivedID(eventlog.PrefixMessage, e.Time, id, f.Rule)
		m.read(failedSubject(f.Rule), seen, c.Spent)
	} else {
		seen = describeEvent(state, e)
		m.read(subjectOf(e), seen, c.Spent)
	}
	if isDeferred(e, &seen) {
		return nil, nil
	}

	subject := m.subject
	m.apply(rules)
	m.applyAsRun(e, seen, rules)

	m.subject = subject
	return m.decided(m.by, &eventlog.MessageSent{Event: c.Event.ID}), nil
}

// read makes an event of Belfry the message of the decision. spent is as in React.
func (m *ruleMatch) read(subject string, seen described, spent int) {
	m.subject = subject
	m.data = m.book.encode(seen)
	m.event = &seen
	m.origin = seen.origin()
	m.title = seen.title()

	m.values = m.book.evaluator(m.subject, m.data)
	m.values.spent = spent
}

// NoRoom counts the events on which each rule could not act, as their commit was full.
type NoRoom map[string]int

// NoRoomBytesMax bounds the event of a NoRoom: one effect for each of api.RulesMax rules.
const NoRoomBytesMax = 200_000

// Add counts a decision of React that is not stored.
func (n NoRoom) Add(decided []eventlog.Event) {
	rules := map[string]bool{}
	for _, effect := range decided[0].Data.(*eventlog.MessageSent).Effects {
		rules[effect.Rule] = true
	}
	for rule := range rules {
		n[rule]++
	}
}

// Event tells of the failures. first is the first event of the command that has filled the commit.
func (n NoRoom) Event(first *eventlog.Event) eventlog.Event {
	sent := &eventlog.MessageSent{Subject: subjectOf(first), Event: first.ID}
	for _, rule := range slices.Sorted(maps.Keys(n)) {
		sent.Effects = append(sent.Effects, eventlog.Effect{
			Rule: rule, Did: eventlog.DidFail, Times: n[rule], Error: "one change led to too many or too large items: give the rule less data, or a key",
		})
	}
	return BySystem(first.Time).event(eventlog.EntityMessage, derivedID(eventlog.PrefixMessage, first.Time, first.ID), 1, sent)
}
