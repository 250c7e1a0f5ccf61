package command

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// Rulebook is what decisions about messages need besides the state. It is safe for concurrent use.
type Rulebook struct {
	// Site is the address of the web page without a slash at its end, for the links in events.
	Site string
	// EventLevel is that of the scheduler. If it is nil, all members run this release.
	EventLevel func() (level int, old []string)
	// NewCipher may be nil.
	NewCipher func() Cipher

	compiled expression.Cache
	steps    atomic.Int64
}

// Steps counts the work of all decisions with this rulebook, in steps of expressions. No outcome depends on it.
func (b *Rulebook) Steps() int { return int(b.steps.Load()) }

// Cipher lets expressions read encrypted values.
type Cipher = expression.Cipher

// Cipher returns one for a single message or attempt, or nil.
func (b *Rulebook) Cipher() Cipher {
	if b.NewCipher == nil {
		return nil
	}
	return b.NewCipher()
}

func (b *Rulebook) evaluator(subject string, data jsontext.Value) *evaluator {
	return &evaluator{book: b, subject: subject, data: data}
}

// message is what rules see: a message of a caller, or an event of Belfry.
type message struct {
	id, subject string
	data        jsontext.Value
	own         bool            // an event of Belfry
	ledBy       []string        // the rules that led to it
	event       *described      // of an event of Belfry
	origin      eventlog.Merged // likewise
	title       string          // likewise

	original   *projection.MissedMessage // of a resend or a replay
	provenance eventlog.Provenance       // of its items
}

// ruleMatch is the decision about one message: what all rules do with it.
type ruleMatch struct {
	message
	state *projection.State
	book  *Rulebook
	by    By // Belfry itself

	values *evaluator // of the message

	effects  []eventlog.Effect
	events   []eventlog.Event // of items; the state does not have them yet
	canceled []string         // ids of jobs
	// why says why the last rule made no item, if it had no effect. Only rule.test shows it.
	why string
	// fullRule is a rule that has failed because its key has too many open items.
	fullRule *projection.Rule
	full     FullKeys // may be nil
	// taken has the keys that other rules have used for the original of a resend. Their items must not be replaced.
	taken []string
}

// apply decides what rules do with a message. All cancels come first, so that one rule can free a key for another.
// Signals come last, so that none goes to a run that the same message ends.
func (m *ruleMatch) apply(rules []*projection.Rule) {
	before := m.values.spent
	defer func() { m.book.steps.Add(int64(len(rules) + m.values.spent - before)) }()
	m.values.paused = nil
	m.values.failed = nil
	if m.event != nil {
		m.values.result = &expression.Result{Value: *cmp.Or(m.event.Result, new(jsontext.Value)), Masks: m.event.masks, StaysMasked: m.book.KeepsMasks()}
	}

	var matched []*projection.Rule
	for _, r := range rules {
		switch {
		case slices.Contains(m.ledBy, r.ID):
			m.why = "the rule has led to this event itself"
		case m.cancels(r):
			m.why = "it matches cancel_on"
		case !r.Subject.Match(m.subject):
			m.why = "the subject does not match"
		case !r.MakesItems():
			m.values.paused = append(m.values.paused, r)
		case m.holds(r, r.Subject, "when", r.When):
			matched = append(matched, r)
		}
	}
	for _, r := range matched {
		if r.Signal != "" {
			continue
		}
		if err := m.makeItem(r); err != nil {
			m.fail(r, err)
		}
	}

	m.sendSignals(matched)
}

// valuesFor returns the evaluator for the expressions of a rule or a cancel_on with these subjects. If they include other
// messages, event.title is a field of those, and stays nil for an event of Belfry.
func (m *ruleMatch) valuesFor(subjects eventlog.Subjects) *evaluator {
	m.values.title = ""
	if areOwn(subjects) {
		m.values.title = m.title
	}
	return m.values
}

// decided returns the event of the message and those of its items; none if no rule has acted.
func (m *ruleMatch) decided(by By, sent *eventlog.MessageSent) []eventlog.Event {
	if len(m.effects) == 0 {
		return nil
	}
	sent.Subject, sent.Effects = m.subject, m.effects
	return append([]eventlog.Event{by.event(eventlog.EntityMessage, m.id, 1, sent)}, m.events...)
}

// ruleErrorMax bounds the error of a rule, in bytes.
const ruleErrorMax = 300

func (m *ruleMatch) fail(r *projection.Rule, err error) {
	if !slices.Contains(m.values.failed, r) {
		m.values.failed = append(m.values.failed, r)
	}
	m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidFail, Error: cut(messageOf(err), ruleErrorMax)})
}

// holds evaluates a condition. One that lacks a field is false. With another error it is false, too, and the rule fails.
func (m *ruleMatch) holds(r *projection.Rule, subjects eventlog.Subjects, field, text string) bool {
	holds, err := m.valuesFor(subjects).condition(text)
	if missing, ok := errors.AsType[*expression.MissingError](err); ok {
		m.why = field + " is false: " + missing.Error()
	} else if err != nil {
		m.fail(r, fmt.Errorf("%s: %w", field, err))
	} else {
		m.why = field + " is false"
	}
	return holds
}

func (m *ruleMatch) key(subjects eventlog.Subjects, text string) (string, error) {
	key, err := m.valuesFor(subjects).key(text)
	if err != nil {
		return "", fmt.Errorf("key: %w", err)
	}
	return key, checkKey(key)
}

func (m *ruleMatch) keyToCancel(r *projection.Rule, c eventlog.CancelOn) (string, error) {
	if c.Key == "" {
		return m.key(r.Subject, r.Key)
	}
	return m.key(c.Subject, c.Key)
}

// cancels carries out the rule's cancel_on, and says whether the message matches it.
func (m *ruleMatch) cancels(r *projection.Rule) (matches bool) {
	for _, c := range r.CancelOn {
		if !c.Subject.Match(m.subject) || !m.holds(r, c.Subject, "when of cancel_on", c.When) {
			continue
		}
		matches = true

		reason := "rule " + show(r.Name) + ": " + m.subject
		foundFormer := m.cancelFormer(r, c, reason)

		key, err := m.keyToCancel(r, c)
		switch {
		case err != nil:
			m.fail(r, err)
		case slices.ContainsFunc(m.state.KeyedJobs(key), func(job projection.KeyedJob) bool { return !m.isNewer(job) }):
			m.cancel(r, key, eventlog.DidCancel, reason)
		case foundFormer: // the cancel has overtaken nothing
		case len(m.state.KeyedJobs(key)) > 0:
			m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidNothing, Key: key})
		case !m.own: // events of Belfry are never out of order
			m.effects = append(m.effects, m.miss(r, c, key))
		}
	}
	return matches
}

// miss is the effect of a cancel that finds no open job. If the key's last job has run, the cancel answers that one. It has
// overtaken nothing then, and holding it would withhold the next alarm.
func (m *ruleMatch) miss(r *projection.Rule, c eventlog.CancelOn, key string) eventlog.Effect {
	effect := eventlog.Effect{Rule: r.ID, Did: eventlog.DidNothing, Key: key}
	if last := m.state.ByKey(key, projection.Queued); last != nil && last.FirstClaimed != 0 {
		effect.Item = last.ID
	} else if holds := *cmp.Or(c.Holds, new(eventlog.DefaultHolds)); holds > 0 {
		effect.Did, effect.Until = eventlog.DidRemember, later(m.arrived(), holds)
	}
	return effect
}

// open lists the open jobs of a key, without those that this message has canceled. The list is read-only.
func (m *ruleMatch) open(key string) []projection.KeyedJob {
	open := m.state.KeyedJobs(key)
	if len(m.canceled) == 0 {
		return open
	}
	return slices.DeleteFunc(slices.Clone(open), func(job projection.KeyedJob) bool { return slices.Contains(m.canceled, job.ID) })
}

// cancel cancels the queued jobs of a key. Those that are Processing get no further attempt.
func (m *ruleMatch) cancel(r *projection.Rule, key string, did eventlog.Did, reason string) {
	for _, open := range m.open(key) {
		job := m.state.Job(open.ID)
		effect := eventlog.Effect{Rule: r.ID, Did: did, Key: job.Key, Item: job.ID, Due: job.RunDateTime}
		switch {
		case m.isNewer(open):
			continue
		case job.Status == projection.Queued:
			m.canceled, m.events = append(m.canceled, job.ID), append(m.events, m.by.cancelEvent(job, reason))
		case job.Live.Stopping != "" || slices.ContainsFunc(m.effects, func(e eventlog.Effect) bool { return e.Item == job.ID }):
			continue
		default:
			effect.Did, m.events = eventlog.DidStop, append(m.events, m.by.jobEvent(job, &eventlog.CancelRequested{Reason: reason}))
		}
		m.effects = append(m.effects, effect)
	}
}

// replacesItems says that a new item cancels the others of its key. The key that one_at_a_time adds replaces nothing.
func replacesItems(r *projection.Rule) bool {
	return r.Again == eventlog.AgainReplace && (r.Key != "" || r.AtMostEvery > 0)
}

// makeItem acts on a message that matches a rule. If it fails, it has changed nothing.
func (m *ruleMatch) makeItem(r *projection.Rule) error {
	key, err := m.keyOf(r)
	if err != nil {
		return err
	}
	if m.isCanceled(r, key) || m.isSuperseded(r, key) {
		m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidWithhold, Key: key})
		return nil
	}
	open := m.open(key)
	waits := func(job projection.KeyedJob) bool { return job.Item && !job.Begun }
	if n := slices.IndexFunc(open, waits); n >= 0 && r.Again == eventlog.AgainKeep {
		return m.countIn(r, m.state.Job(open[n].ID))
	}

	var clash *collision
	if replacesItems(r) {
		clash = m.collisionAmong(r, open)
	}
	if clash.crossesProjects() {
		return clash.refusal(key)
	}

	item, id := &eventlog.ItemCreated{Name: r.Name}, derivedID(eventlog.PrefixItem, m.by.Now, m.id, r.ID)
	if item.Data, err = m.dataOf(r); err != nil {
		return err
	}
	if len(open) >= api.RuleCancelsMax || m.full[key] {
		m.fullRule = r
		if m.full != nil {
			m.full[key] = true
		}
		return fmt.Errorf(`%d items with the key %s are unfinished: let them end, or set again to "keep"`, len(open), show(key))
	}
	item.Function, item.Automation = record.Target(m.state, r.Target())
	item.RunningUser, item.Rule, item.Count, item.LedBy = eventlog.UserID(r.Runner()), eventlog.RuleID(r.ID), 1, union(m.ledBy, r.ID)
	item.StartWithin = r.StartWithin
	item.Merged = m.origin
	item.Provenance = m.provenance
	item.DataFrom = dataFrom(r)
	if replacesItems(r) {
		for _, job := range open {
			if r.AtMostEvery > 0 && (waits(job) || m.state.Job(job.ID).WaitsForRetry()) { // a limit drops nothing
				replaced := m.state.Job(job.ID).Live
				item.Count += max(replaced.Count, 1)
				item.LedBy = union(item.LedBy, replaced.LedBy...)
				item.Merged = mergeOrigins(replaced.Merged, item.Merged)
			}
		}
		m.cancel(r, key, eventlog.DidReplace, clash.cancelReason(id))
		open = m.open(key)
	}
	item.Key, item.RunDateTime = numbered(key, open), m.due(r, key, open)
	m.events = append(m.events, m.by.event(eventlog.EntityItem, id, 1, item))
	m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidCreate, Key: item.Key, Item: id, Due: item.RunDateTime, Warning: clash.replacedWarning()})
	return nil
}

// collisionWith returns nil for the rule's own jobs, which may be from before a change of its function.
func (m *ruleMatch) collisionWith(r *projection.Rule, rule, job string) *collision {
	if rule == r.ID {
		return nil
	}
	return collisionOf(m.state, m.state.Job(job), r.Target())
}

// collisionAmong returns the gravest collision with the jobs that a rule would replace, or nil.
func (m *ruleMatch) collisionAmong(r *projection.Rule, open []projection.KeyedJob) (gravest *collision) {
	for _, job := range open {
		if m.isNewer(job) {
			continue
		}

		if clash := m.collisionWith(r, job.Rule, job.ID); gravest == nil || clash.crossesProjects() {
			gravest = clash
		}
	}
	return gravest
}

// keyOf returns the key for the message. A rule that needs one and has none uses its id.
func (m *ruleMatch) keyOf(r *projection.Rule) (key string, err error) {
	switch {
	case r.Key != "":
		key, err = m.key(r.Subject, r.Key)
	case r.AtMostEvery > 0 || r.OneAtATime || r.Again == eventlog.AgainKeep:
		key = r.ID
	}
	if slices.Contains(m.taken, key) {
		return "", fmt.Errorf("another rule has the key %s for this message, too: give each rule keys of its own", show(key))
	}
	for _, earlier := range m.effects {
		if key != "" && projection.FamilyOf(earlier.Key) == key && (earlier.Did == eventlog.DidCreate || earlier.Did == eventlog.DidKeep) {
			return "", fmt.Errorf("the rule %s has the key %s for this message, too: give each rule keys of its own", show(m.state.Rule(earlier.Rule).Name), show(key))
		}
	}
	return key, err
}

// countIn counts the message in an item that waits.
func (m *ruleMatch) countIn(r *projection.Rule, job *projection.Job) error {
	clash := m.collisionWith(r, job.Rule, job.ID)
	if clash.crossesProjects() {
		return clash.refusal(job.Key)
	}

	item := waitingItemOf(job)
	item.Count = max(item.Count, 1) + 1
	item.LedBy = union(item.LedBy, union(m.ledBy, r.ID)...)
	item.Merged = mergeOrigins(item.Merged, m.origin)

	changed, _ := eventlog.Changes(new(waitingItemOf(job)), &item) // numbers, ids and stored names can be written
	m.events = append(m.events, m.by.jobEvent(job, changed))
	m.effects = append(m.effects, eventlog.Effect{Rule: r.ID, Did: eventlog.DidKeep, Key: job.Key, Item: job.ID, Due: job.RunDateTime, Warning: clash.keptWarning()})
	return nil
}

// due is when a new item is due. open are the other jobs of its key.
func (m *ruleMatch) due(r *projection.Rule, key string, open []projection.KeyedJob) eventlog.Time {
	due := later(m.by.Now, r.After)
	if r.AtMostEvery == 0 {
		if r.OneAtATime {
			return freeMillisecond(due, open)
		}
		return due
	}
	last := m.state.FamilyBegan(key)
	for _, job := range open {
		last = max(last, job.RunDateTime)
	}
	if last == 0 {
		return due
	}
	return max(due, later(last, r.AtMostEvery))
}

// freeMillisecond returns the first time from due on that no open job of a key has. A queue with a job that an earlier release
// has restated is ordered by these times alone.
func freeMillisecond(due eventlog.Time, open []projection.KeyedJob) eventlog.Time {
	taken := make([]bool, len(open)+1)
	for _, job := range open {
		if offset := job.RunDateTime - due; offset >= 0 && offset < eventlog.Time(len(taken)) {
			taken[offset] = true
		}
	}
	return due + eventlog.Time(slices.Index(taken, false))
}

func later(at eventlog.Time, by eventlog.Duration) eventlog.Time {
	return eventlog.TimeOf(at.Std().Add(time.Duration(by) + time.Millisecond - 1))
}

// union adds rules to a list, which stays as it is.
func union(list []string, rules ...string) []string {
	for _, rule := range rules {
		if !slices.Contains(list, rule) {
			list = append(slices.Clip(list), rule)
		}
	}
	return list
}
