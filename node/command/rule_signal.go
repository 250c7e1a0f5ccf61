package command

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// checkAction is checkTarget with a third choice, the signal. In an update, a new choice replaces the old one.
func (r *ruleDraft) checkAction(was *eventlog.RuleSpec) error {
	none := eventlog.Ref{}
	hasNewTarget := r.Function != none && r.Function != was.Function || r.Automation != none && r.Automation != was.Automation

	if r.Signal == "" && was.Signal != "" && !hasNewTarget {
		return api.Errorf(api.Invalid, "signal", "without its signal the rule would do nothing: give a signal, a function or an automation")
	}
	if r.Signal == "" || hasNewTarget && r.Signal == was.Signal {
		r.Signal = ""
		return checkTarget(&r.Function, &r.Automation, was.Function, was.Automation)
	}
	if hasNewTarget {
		return api.Errorf(api.Invalid, "signal", "a rule either runs something or sends a signal: make a rule for each")
	}

	r.Function = none
	r.Automation = none
	r.Signal = strings.TrimSpace(r.Signal)

	return cmp.Or(
		checkText("signal", r.Signal, 1, api.NameLengthMax),
		must(!strings.Contains(r.Signal, "{{"), api.Invalid, "signal", "signal takes no expressions: make a rule for each signal, and choose between them with when"),
	)
}

// checkSignalRule refuses the settings that a rule with a signal would ignore.
func checkSignalRule(r *eventlog.RuleSpec) error {
	if r.Signal == "" {
		return nil
	}

	unset := func(field string, isUnset bool) error {
		return must(isUnset, api.Invalid, field, "%s is a setting of items, and a rule with a signal creates none: remove it", field)
	}
	return cmp.Or(
		must(r.Key != "", api.Invalid, "key", "a signal finds its run by the key, which is missing: give one, such as lead/{{ event.id }}"),
		unset("after", r.After == 0),
		unset("cancel_on", len(r.CancelOn) == 0),
		unset("again", r.Again == eventlog.AgainReplace),
		unset("at_most_every", r.AtMostEvery == 0),
		unset("one_at_a_time", !r.OneAtATime),
		unset("start_within", r.StartWithin == 0),
	)
}

// sendSignals acts for those of the matched rules that have a signal.
func (m *ruleMatch) sendSignals(matched []*projection.Rule) {
	receivers := map[string]*steps{} // by id; the state does not have the signals of earlier rules yet
	for _, r := range matched {
		if r.Signal == "" {
			continue
		}
		if err := m.sendSignal(r, receivers); err != nil {
			m.fail(r, err)
		}
	}
}

// sendSignal signals the run of the rule's key. If it fails, it has changed nothing.
//
// The sender is Belfry itself, which no wait can name in by. With the user of the rule or of the message, a webhook could approve.
func (m *ruleMatch) sendSignal(r *projection.Rule, receivers map[string]*steps) error {
	key, err := m.key(r.Subject, r.Key)
	if err != nil {
		return err
	}

	job := m.receiver(key)
	if job == nil { // the effect stores the message, so that its duplicate cannot reach a later run
		m.why = "no unfinished run has the key " + show(key)
		m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidFindNoRun, Key: key})
		return nil
	}
	if !r.Active { // it keeps its messages, and only a failed message can be replayed
		return errors.New("the rule is paused: resume it, then replay its messages")
	}

	data, err := m.signalData(r)
	if err != nil {
		return err
	}

	s := receivers[job.ID]
	if s == nil {
		s = m.stepsAfterEvents(job)
		receivers[job.ID] = s
	}

	signal := projection.Signal{Name: s.spelledAsAwaited(r.Signal), Data: data, User: m.by.User, Time: m.by.Now, FromRule: eventlog.Ref{ID: r.ID}}
	if s.checkSender(signal, "") != nil {
		return fmt.Errorf("%s waits for this signal from the users in by, and a rule cannot answer for them: let them answer, or use a wait without by", job.RunID())
	}

	before := len(s.events)
	if !s.receive(signal, nil) {
		return fmt.Errorf("%s has no room for more signals that it has not taken: check that it waits for this name", job.RunID())
	}

	m.events = append(m.events, s.events[before:]...)
	m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidSignal, Key: job.Key, Item: job.ID})
	return nil
}

// stepsAfterEvents is stepsOf with the events that the message has for the job already, so that revisions continue.
func (m *ruleMatch) stepsAfterEvents(job *projection.Job) *steps {
	s := m.by.stepsOf(job, 0)
	for _, e := range m.events {
		if e.Subject == job.ID {
			s.events = append(s.events, e)
		}
	}
	return s
}

// receiver returns the job of a key that gets a signal, or nil. It prefers the one that run.signal chooses.
func (m *ruleMatch) receiver(key string) *projection.Job {
	preferred := cmp.Or(m.state.QueueHead(key), m.state.SignalReceiver(key))
	if preferred == nil || m.canReceive(preferred) {
		return preferred
	}

	for _, job := range m.state.OpenFamily(key) {
		if m.canReceive(job) {
			return job
		}
	}
	return nil
}

// canReceive is false for a job that will not continue. It is also false if a resend or a replay is older than the job:
// the reply to one campaign must not end the next.
func (m *ruleMatch) canReceive(job *projection.Job) bool {
	stops := func(e eventlog.Effect) bool { return e.Item == job.ID && e.Did == eventlog.DidStop }

	switch {
	case job.Status.Final(), job.Live.Stopping != "", slices.Contains(m.canceled, job.ID), slices.ContainsFunc(m.effects, stops):
		return false
	case m.original == nil:
		return true
	case job.Live.MessagePosition != 0:
		return job.Live.MessagePosition < m.original.Position
	default:
		return job.Created <= m.original.Time
	}
}

func (m *ruleMatch) signalData(r *projection.Rule) (data jsontext.Value, err error) {
	if r.Data == nil {
		data, err = m.passedOn(r)
	} else {
		data, err = m.dataOf(r)
	}
	if err != nil {
		return nil, err
	}

	if len(data) > api.SignalBytesMax || depth(data) > api.DepthMax {
		return nil, fmt.Errorf("a signal may have %d bytes of data, nested %d deep: pick fewer fields with data", api.SignalBytesMax, api.DepthMax)
	}
	return eventlog.NormalizeJSON(data)
}
