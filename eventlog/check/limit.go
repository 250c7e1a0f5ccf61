package check

import (
	"bytes"
	"encoding/json"
	"maps"
	"regexp"
	"strings"
	"time"
)

// clockJump is how far a clock must go back for the times of rates and snoozes to be void.
const clockJump = time.Minute

// LimitFacts has the fields of events that concern limits. A raw field is nil if an update leaves it alone.
type LimitFacts struct {
	Functions        []Reference     `json:"functions"`
	Concurrency      json.RawMessage `json:"concurrency"`
	Rate             *string         `json:"rate"`
	Burst            *int            `json:"burst"`
	GroupBy          *string         `json:"group_by"`
	GroupConcurrency json.RawMessage `json:"group_concurrency"`
	GroupRate        *string         `json:"group_rate"`
	GroupBurst       *int            `json:"group_burst"`

	Limit string  `json:"limit"` // of a claim
	Group *string `json:"group"` // of a claim, a pause or a snooze
	Holds string  `json:"holds"` // of a snooze

	HoldsRevision uint64          `json:"holds_revision"` // likewise; earlier releases leave it out
	Resumed       json.RawMessage `json:"resumed"`        // of the update that resumes a function

	StartWithin *string `json:"start_within"`
	OneAtATime  *bool   `json:"one_at_a_time"`
}

// limit is the current revision of a limit.
type limit struct {
	id, groupBy string
	functions   []Reference
	all, each   allowance
	open        int            // attempts of its functions
	openIn      map[string]int // those of them whose group is known
}

// holdKey names a limit, a function without one, or a group.
type holdKey struct {
	owner, group string
	ofGroup      bool
}

func holdKeyOf(owner string, group *string) holdKey {
	if group == nil {
		return holdKey{owner: owner}
	}
	return holdKey{owner, *group, true}
}

type snooze struct {
	since, until    time.Time
	outlastsUpdates bool // of its function
}

// grouped is the group of a job by one path.
type grouped struct{ by, group string }

// limits judges claims by the limits, pauses and snoozes before them.
type limits struct {
	findings *Findings
	byID     map[string]*limit
	of       map[string]*limit // by function
	paused   map[holdKey]time.Time
	snoozed  map[holdKey]snooze
	open     map[*Job]grouped // the open attempts; by is "" if the group is unknown
	expected map[*Job]grouped // the open jobs whose data the judge has seen under a limit
	charged  map[*Job]charge  // the open attempts under a limit
	// everHeld are the functions whose runs may have been late for a limit or a snooze.
	everHeld map[string]bool
	latest   time.Time // of all events since the clock last jumped back
	shared   *sharedFunction
}

// sharedFunction is a function in two limits. That is allowed only between the events of limits in one deploy.
type sharedFunction struct {
	id    string
	at    place
	cause string
}

// judgeShared judges Q1 after the events of limits that one request has caused.
func (s *limits) judgeShared() {
	if s.shared != nil {
		s.findings.fail("Q1", s.shared.at, "function %s is in two limits after %d", s.shared.id, s.shared.at.seq)
	}
	s.shared = nil
}

func newLimits(findings *Findings) *limits {
	return &limits{
		findings: findings, byID: map[string]*limit{}, of: map[string]*limit{}, paused: map[holdKey]time.Time{}, snoozed: map[holdKey]snooze{},
		open: map[*Job]grouped{}, expected: map[*Job]grouped{}, charged: map[*Job]charge{}, everHeld: map[string]bool{},
	}
}

// event judges an event that the other parts have applied. l is its item or run, or nil.
func (s *limits) event(e *Event, l *Job) {
	if s.shared != nil && (e.Entity != "limit" || e.Cause != s.shared.cause) {
		s.judgeShared()
	}

	if s.latest.Sub(e.Time) > clockJump {
		clear(s.snoozed)
		for _, lim := range s.byID {
			lim.all.claims, lim.each.claims = nil, nil
		}
		s.latest = e.Time
	}
	switch s.latest = later(s.latest, e.Time); {
	case e.Entity == "limit":
		s.change(e)
	case e.Entity == "function":
		s.changeFunction(e)
	case e.Type == "belfry.user.updated": // it may move the user's open attempts to other groups
		for l, g := range s.open {
			if strings.HasPrefix(g.by, "user.") {
				s.open[l] = grouped{}
			}
		}
		s.recount()
	case e.verb == "handed_over" && strings.HasPrefix(s.open[l].by, "user."): // the next leader counts it in the successor's group
		s.open[l] = grouped{}
		s.recount()
	case l != nil && (e.Entity == "item" || e.Entity == "run"):
		s.job(e, l)
	}
}

func (s *limits) changeFunction(e *Event) {
	key := holdKey{owner: e.Subject}

	switch {
	case e.verb == "paused":
		s.pauseFunction(e.Subject)
	case e.verb == "resumed", e.verb == "deleted":
		delete(s.paused, key)
		delete(s.snoozed, key)
	case e.Data.Resumed != nil, !s.snoozed[key].outlastsUpdates:
		delete(s.snoozed, key)
	}
}

func (s *limits) pauseFunction(id string) {
	s.paused[holdKey{owner: id}] = timeMax()
	s.everHeld[id] = true
}

func (s *limits) change(e *Event) {
	d, lim := &e.Data, s.byID[e.Subject]
	if lim == nil {
		lim = &limit{id: e.Subject}
		s.byID[lim.id] = lim
	}
	switch key := holdKeyOf(lim.id, d.Group); e.verb {
	case "paused":
		if s.paused[key] = d.Until; d.Until.IsZero() {
			s.paused[key] = e.Time.AddDate(10_000, 0, 0)
		}
	case "resumed":
		delete(s.paused, key)
		delete(s.snoozed, key)
	case "deleted":
		delete(s.byID, lim.id)
		maps.DeleteFunc(s.snoozed, func(key holdKey, _ snooze) bool { return key.owner == lim.id })
		for key := range s.paused {
			if key.owner == lim.id {
				delete(s.paused, key)
			}
		}
	default:
		lim.all.change(d.Concurrency, d.Rate, d.Burst)
		lim.each.change(d.GroupConcurrency, d.GroupRate, d.GroupBurst)
		if d.GroupBy != nil {
			lim.groupBy, lim.each.claims = *d.GroupBy, nil
			maps.DeleteFunc(s.snoozed, func(key holdKey, _ snooze) bool { return key.owner == lim.id && key.ofGroup })
		}
		if d.Functions != nil {
			lim.functions = d.Functions
		}
	}
	clear(s.of)
	s.shared = nil
	for _, lim := range s.byID {
		for _, f := range lim.functions {
			if s.of[f.ID] != nil {
				s.shared = &sharedFunction{f.ID, e.place(), e.Cause}
			}
			s.of[f.ID], s.everHeld[f.ID] = lim, true
			own, all := holdKey{owner: f.ID}, holdKey{owner: lim.id}
			if held := s.snoozed[own]; held.until.After(later(e.Time, s.snoozed[all].until)) {
				s.snoozed[all] = held
			}
			delete(s.snoozed, own)
		}
	}
	s.recount()
}

func (s *limits) recount() {
	for _, lim := range s.byID {
		lim.open, lim.openIn = 0, map[string]int{}
	}
	for l, g := range s.open {
		s.count(l, g, 1)
	}
}

func (s *limits) count(l *Job, g grouped, by int) {
	if lim := s.of[l.target]; lim != nil {
		if lim.open += by; g.by == lim.groupBy {
			if lim.openIn[g.group] += by; lim.openIn[g.group] == 0 {
				delete(lim.openIn, g.group)
			}
		}
	}
}

func (s *limits) job(e *Event, l *Job) {
	d, lim := &e.Data, s.of[l.target]
	if g, was := s.open[l]; was && !l.open {
		s.count(l, g, -1)
		delete(s.open, l)
		if undoesClaim(e) {
			s.refund(l)
		}
		delete(s.charged, l)
	}
	switch {
	case l.ended():
		delete(s.expected, l)
	case e.verb == "claimed":
		s.judgeClaim(e, l, lim)
	case e.verb == "snoozed" && d.Holds != "":
		key := holdKeyOf(d.Holds, d.Group)
		if s.everHeld[l.target] = true; d.Until.After(s.snoozed[key].until) {
			s.snoozed[key] = snooze{e.Time, d.Until, d.HoldsRevision != 0}
		}
	case d.Data != nil && (e.verb == "created" || e.verb == "updated"):
		if delete(s.expected, l); lim != nil {
			if group, known := groupIn(d.Data, lim.groupBy); known {
				s.expected[l] = grouped{lim.groupBy, group}
			}
		}
	}
}

// judgeClaim judges that a claim names its limit and its group (Q1), and is within their bounds.
func (s *limits) judgeClaim(e *Event, l *Job, lim *limit) {
	var g grouped
	if e.Data.Group != nil {
		g.group = *e.Data.Group
	}

	if lim == nil {
		s.open[l] = grouped{}
		s.judgeHolds(e, holdKey{owner: l.target})
		return
	}

	s.judgePause(e, holdKey{owner: l.target})
	g.by = lim.groupBy
	if want := s.expected[l]; e.Data.Limit != lim.id || want.by == g.by && want.group != g.group {
		s.findings.fail("Q1", e.place(), "the claim of %s at %d names the limit %q and the group %q, and its function and data say %q and %q", l.ID, e.Seq, e.Data.Limit, g.group, lim.id, want.group)
	}
	s.open[l] = g
	s.charged[l] = charge{lim, g.group}
	s.count(l, g, 1)
	lim.all.judge(s.findings, e, "limit "+lim.id, "", lim.open)
	if s.judgeHolds(e, holdKey{owner: lim.id}); lim.groupBy != "" {
		lim.each.judge(s.findings, e, "a group of limit "+lim.id, g.group, lim.openIn[g.group])
		s.judgeHolds(e, holdKeyOf(lim.id, &g.group))
	}
}

// judgeHolds judges Q4: nothing is claimed during a pause or a snooze.
func (s *limits) judgeHolds(e *Event, key holdKey) {
	s.judgePause(e, key)
	if held := s.snoozed[key]; e.Time.Before(held.until) {
		s.findings.fail("Q4", e.place(), "%s is claimed at %s, and a snooze of %s holds it from %s to %s", e.Subject, timeText(e.Time), key.owner, timeText(held.since), timeText(held.until))
	}
}

func (s *limits) judgePause(e *Event, key holdKey) {
	if e.Time.Before(s.paused[key]) {
		s.findings.fail("Q4", e.place(), "%s is claimed at %d during a pause of %s", e.Subject, e.Seq, key.owner)
	}
}

// wholeReference matches a value that is all encrypted, so that its members are unknown.
var wholeReference = regexp.MustCompile(`^"\*\*\*\[belfry:[^\]]*\]"$`)

// groupIn returns the group that data has by a path. It knows only short texts, and values that are missing or encrypted.
func groupIn(data json.RawMessage, groupBy string) (group string, known bool) {
	const plainMax = 200
	path, ofData := strings.CutPrefix(groupBy, "data.")
	if !ofData {
		return "", false
	}
	for name := range strings.SplitSeq(path, ".") {
		var object map[string]json.RawMessage
		_ = json.Unmarshal(data, &object) // another value has no members
		if data = object[name]; data == nil {
			return "", true
		}
		if wholeReference.Match(data) {
			return "***", true
		}
	}
	if bytes.Contains(data, []byte("***[belfry:")) {
		return "***", true
	}

	known = json.Unmarshal(data, &group) == nil
	return group, known && len(group) <= plainMax
}
