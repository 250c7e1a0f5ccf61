package projection

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Rule turns messages into items.
type Rule struct {
	eventlog.Meta
	eventlog.RuleSpec
	PauseReason string `json:"pause_reason"`
	// KeepMessages says that the rule is paused, and still makes items.
	KeepMessages bool `json:"keep_messages" cbor:"keep_messages,omitempty"`
	// FormerKeys are the earlier keys that had open items when the key last changed, the oldest first.
	FormerKeys []eventlog.FormerKey `json:"former_keys,omitzero" cbor:"former_keys,omitempty"`
	// SetRevision is that of the last event that changed a field callers set.
	SetRevision uint64 `json:"set_revision"`
	// Unread is the place before which the rule has triggers left to read; zero if it has none.
	Unread Cursor `json:"unread"`
}

func (r *Rule) clone() Record { c := *r; return &c }

// Runner is the user that the rule's items run as.
func (r *Rule) Runner() string { return cmp.Or(string(r.RunningUser), r.CreatedBy) }

// MakesItems says that the rule is active, or keeps its messages during a pause.
func (r *Rule) MakesItems() bool { return bool(r.Active) || r.KeepMessages }

// Subscribes says that the rule, or its cancel_on, has a subject.
func (r *Rule) Subscribes(subject string) bool {
	return r.Subject.Match(subject) || slices.ContainsFunc(r.CancelOn, func(c eventlog.CancelOn) bool { return c.Subject.Match(subject) })
}

// holds says that the rule's items do not start: it is paused, or may yet replace them as it reads the triggers.
func (r *Rule) holds() bool { return r != nil && (!bool(r.Active) || r.Unread != Cursor{}) }

func (r *Rule) refersTo(id string) string {
	if r.Target() == id {
		return "the rule"
	}
	return ""
}

func (r *Rule) apply(e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.RuleRead:
		if r.Unread = (Cursor{}); d.Before != 0 && len(d.Triggers) > 0 {
			r.Unread = Cursor{Time: d.Before, ID: d.Triggers[len(d.Triggers)-1]}
		}
		return
	case *eventlog.RuleCreated:
		r.Name, r.RuleSpec = d.Name, d.Spec
	case *eventlog.Updated:
		if d.Has("function") || d.Has("automation") || d.Has("signal") {
			r.Function, r.Automation = eventlog.Ref{}, eventlog.Ref{}
		}
		_ = d.Apply(r) // a field that cannot be read stays as it was: a fold never refuses
	case *eventlog.RulePaused:
		r.Active = false
		r.PauseReason = d.Reason
		r.KeepMessages = d.KeepMessages
		if !d.KeepMessages {
			r.Unread = Cursor{}
		}
	case *eventlog.RuleResumed:
		r.Active, r.PauseReason = true, ""
		r.KeepMessages = false
	}
	r.SetRevision = e.Revision
}

// ruleIndex has what each message and each turn of the leader need of the rules.
type ruleIndex struct {
	all        []*Rule         // by creation
	own        []*Rule         // those with a subject of Belfry's own events
	reading    []*Rule         // those with triggers left to read
	oneAtATime map[string]bool // the ids of those with one_at_a_time, also of deleted ones
}

// noteDeleted takes the key of a Deletion with OneAtATime.
func (x *ruleIndex) noteDeleted(key string) {
	x.oneAtATime[strings.TrimPrefix(key, entityKey(eventlog.EntityRule, ""))] = true
}

// listRules must follow each change of a rule, as that replaces its value.
func (s *State) listRules() {
	x := &s.rules
	x.all, x.own, x.reading = nil, nil, nil
	oneAtATime := maps.Clone(x.oneAtATime)
	own := func(patterns eventlog.Subjects) bool {
		return slices.ContainsFunc(patterns, func(p string) bool { return strings.HasPrefix(p, eventlog.OwnPrefix) })
	}
	for _, record := range slices.Backward(s.Records(eventlog.EntityRule)) {
		r := record.(*Rule)
		x.all = append(x.all, r)
		if own(r.Subject) || slices.ContainsFunc(r.CancelOn, func(c eventlog.CancelOn) bool { return own(c.Subject) }) {
			x.own = append(x.own, r)
		}
		if r.Unread != (Cursor{}) {
			x.reading = append(x.reading, r)
		}
		if r.OneAtATime {
			oneAtATime[r.ID] = true
		} else {
			delete(oneAtATime, r.ID)
		}
	}

	if !maps.Equal(oneAtATime, x.oneAtATime) {
		x.oneAtATime = oneAtATime
		for name := range s.queues.blocked {
			s.advanceQueue(name)
		}
	}
}

// evolveRule follows an event of a rule, which is folded already. held is what holds said before.
func (s *State) evolveRule(e *eventlog.Event, held bool) {
	s.listRules()
	if r := s.Rule(e.Subject); !r.holds() && held {
		s.releaseHeld(e.Subject)
	}
}

// Rule finds a rule by its id; nil if there is none.
func (s *State) Rule(id string) *Rule {
	r, _ := s.Record(eventlog.EntityRule, id, true).(*Rule)
	return r
}

// Rules lists all rules, the oldest first. Like the next two lists, it is read-only.
func (s *State) Rules() []*Rule { return s.rules.all }

// RulesOfEvents lists the rules with a subject of Belfry's own events.
func (s *State) RulesOfEvents() []*Rule { return s.rules.own }

// RulesReading lists the rules that have triggers left to read.
func (s *State) RulesReading() []*Rule { return s.rules.reading }

// ItemsOf lists the open items that a rule has made, by id.
func (s *State) ItemsOf(rule string) []*Job { return s.itemsOf(rule, Queued, Processing) }

// ClaimedItemsOf lists the items of a rule that have an open attempt, by id.
func (s *State) ClaimedItemsOf(rule string) []*Job { return s.itemsOf(rule, Processing) }

func (s *State) itemsOf(rule string, statuses ...Status) []*Job {
	var stored []string
	for _, status := range statuses {
		prefix := listPrefix(ItemsByCreation, OfRule(rule), status)
		for key := range scan(s.backing.rows, prefix, after(prefix)) {
			stored = append(stored, parseTimeKey(key[len(prefix):]).ID)
		}
	}
	return s.jobsAmong(stored, func(job *Job) bool { return job.Rule == rule && slices.Contains(statuses, job.Status) })
}

// UnbegunItemsOf lists the queued items of a rule that have not begun, by id. If there are more than atLeast, it may omit some.
func (s *State) UnbegunItemsOf(rule string, atLeast int) []*Job {
	isUnbegun := func(job *Job) bool {
		return job != nil && job.Rule == rule && job.Status == Queued && job.FirstClaimed == 0
	}

	var stored []string
	var entry Entry
	prefix := listPrefix(ItemsByCreation, OfRule(rule), Queued)
	for _, value := range scan(s.backing.rows, prefix, after(prefix)) {
		entry.decode(value)
		if entry.FirstClaimed == 0 && isUnbegun(s.Job(entry.ID)) {
			stored = append(stored, entry.ID)
		}
		if len(stored) == atLeast {
			break
		}
	}
	return s.jobsAmong(stored, isUnbegun)
}

// holdingRule is the rule that can keep a job from starting; "" once the job has begun.
func (job *Job) holdingRule() string {
	if job.FirstClaimed != 0 {
		return ""
	}
	return job.Rule
}

// Hold takes back a job of TakeDue if its function, its rule or its key keeps it from starting.
// It becomes due again when that cause has gone.
//
// It only peeks at rows. Each turn asks about the run that waits for a slot, and a loaded row would ask for another checkpoint.
func (s *State) Hold(d *Due) (held bool) {
	switch {
	case s.isPaused(d.Target) && !d.StartsCalls:
		s.held[d.Target] = append(s.held[d.Target], d)
	case s.Rule(d.rule()).holds():
		s.held[d.rule()] = append(s.held[d.rule()], d)
	default:
		return s.holdBehindKey(d)
	}
	return true
}

// releaseHeld makes the jobs due again that Hold has taken for a function or a rule.
func (s *State) releaseHeld(id string) {
	for _, d := range s.held[id] {
		s.PutBack(d)
	}
	delete(s.held, id)
}

// WaitsForRule says that an item does not begin, as its rule is paused or reads the triggers.
func (s *State) WaitsForRule(job *Job) bool { return s.Rule(job.holdingRule()).holds() }
