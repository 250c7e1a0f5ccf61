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
	// SetRevision is that of the last event that changed a field callers set.
	SetRevision uint64 `json:"set_revision"`
	// Unread is the place before which the rule has triggers left to read; zero if it has none.
	Unread Cursor `json:"unread"`
}

func (r *Rule) clone() Record { c := *r; return &c }

// Runner is the user that the rule's items run as.
func (r *Rule) Runner() string { return cmp.Or(string(r.RunningUser), r.CreatedBy) }

// Hears says that the rule, or its cancel_on, has a subject.
func (r *Rule) Hears(subject string) bool {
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
		if d.Has("function") || d.Has("automation") {
			r.Function, r.Automation = eventlog.Ref{}, eventlog.Ref{}
		}
		_ = d.Apply(r) // a field that cannot be read stays as it was: a fold never refuses
	case *eventlog.RulePaused:
		r.Active, r.PauseReason, r.Unread = false, d.Reason, Cursor{}
	case *eventlog.RuleResumed:
		r.Active, r.PauseReason = true, ""
	}
	r.SetRevision = e.Revision
}

// ruleIndex has what each message and each turn of the leader need of the rules. Snapshots do not hold it.
type ruleIndex struct {
	all     []*Rule                      // by creation
	own     []*Rule                      // those with a subject of Belfry's own events
	reading []*Rule                      // those with triggers left to read
	items   map[string]map[*Job]struct{} // rule → its open items
}

// listRules must follow each change of a rule, as that replaces its value.
func (s *State) listRules() {
	x := &s.rules
	x.all, x.own, x.reading = nil, nil, nil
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
	}
}

// keep notes an item after an event.
func (x *ruleIndex) keep(job *Job) {
	switch open := x.items[job.Rule]; {
	case job.Rule == "":
	case job.Status.Final():
		if delete(open, job); len(open) == 0 {
			delete(x.items, job.Rule)
		}
	case open == nil:
		x.items[job.Rule] = map[*Job]struct{}{job: {}}
	default:
		open[job] = struct{}{}
	}
}

// evolveRule follows an event of a rule, which is folded already. held is what holds said before.
func (s *State) evolveRule(e *eventlog.Event, held bool) {
	s.listRules()
	if r := s.Rule(e.Subject); r != nil && !r.holds() && held {
		for job := range s.rules.items[e.Subject] { // the leader has dropped those that became due: see Held
			s.due.keep(job, job.Status == Queued)
		}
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

// CountItemsOf counts the open items that a rule has made.
func (s *State) CountItemsOf(rule string) int { return len(s.rules.items[rule]) }

// ItemsOf lists them, by id.
func (s *State) ItemsOf(rule string) []*Job {
	return slices.SortedFunc(maps.Keys(s.rules.items[rule]), func(a, b *Job) int { return cmp.Compare(a.ID, b.ID) })
}

// Held says that an item must not start: see Rule.holds. The leader may drop it from its queues, as it becomes due
// again when the rule goes on.
func (s *State) Held(job *Job) bool {
	if job.Rule == "" || job.FirstClaimed != 0 {
		return false
	}
	return s.Rule(job.Rule).holds()
}
