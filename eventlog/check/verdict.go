package check

import (
	"encoding/json"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog/check/crontab"
)

// Verdict judges a log and has the result. Call Commit for each message, in order, then
// Finish. Then add what else is known.
//
// Settings and Findings are embedded because their exported fields and methods belong to the
// verdict's interface. Each other part judges one thing, and alone changes its data.
type Verdict struct {
	*Settings
	*Findings

	Commits, Events int
	Items           map[string]*Item
	Triggers        map[string]*Trigger
	Runs            map[string]*Run // of triggers and calls
	Openings        int
	Markers         int
	// Last is the time of the last event.
	Last time.Time

	stream     *stream
	writers    *writers
	requests   *requests
	chains     *chains
	functions  *functions
	jobs       *jobs
	schedules  *schedules
	keys       *keys
	rules      *rules
	messages   *messages
	hooks      hooks
	identities *identities
	tokens     *tokens
	effects    *effects
	faults     *faults
	hold       *hold
	drains     *drains
	expiries   *expiries
	aborts     *aborts
	seal       *seal
	statements *statements
	past       *past

	decided [partitions]time.Time // the last event of each partition
	events  []Event               // of the current commit; reused
	backup  *restored             // nil without a restore
	ops     int
	missing []string // what Enough has found too little of
}

// New returns a verdict without a log.
func New() *Verdict {
	settings := &Settings{LoadZone: time.LoadLocation, evaluate: crontab.Occurrences}
	findings := &Findings{}
	stream := &stream{findings: findings, seed: maphash.MakeSeed()}
	functions := &functions{findings: findings, byID: map[string]*function{}}
	hold := &hold{findings: findings}
	drains := &drains{findings: findings, since: map[string]uint64{}}
	jobs := &jobs{
		findings: findings, functions: functions, steps: &steps{findings: findings, hold: hold}, limits: newLimits(findings),
		items: map[string]*Item{}, runs: map[string]*Run{}, successors: map[string]string{},
	}
	schedules := &schedules{findings: findings, calendar: newCalendar(findings, settings, stream), jobs: jobs, triggers: map[string]*Trigger{}, closed: map[string]*closedDays{}}
	keys := &keys{findings: findings, open: map[string][]*Job{}, ran: map[string]bool{}, ended: map[string]uint64{}}
	rules := &rules{findings: findings, triggers: schedules.triggers, byID: map[string]*rule{}}
	effects := &effects{findings: findings, jobs: jobs, keys: keys, rules: rules}
	chains, writers := newChains(findings), newWriters(findings)
	past := &past{
		stream: stream, chains: chains, writers: writers, hold: hold, drains: drains, functions: functions, jobs: jobs, keys: keys, schedules: schedules,
		judged: map[string][]string{},
	}
	tokens := &tokens{findings: findings, narrowed: map[userToken][]string{}, scoped: map[userToken]tokenScope{}}
	identities := &identities{findings: findings, chains: chains, users: map[string]string{}}
	findings.excuses = past.excuses
	messages := &messages{
		findings: findings, rules: rules, effects: effects, past: past, seed: maphash.MakeSeed(),
		named: map[uint64]uint64{}, feed: map[feedKey]*heard{}, noRoom: map[*rule]int{},
		resends: &resends{findings: findings, missed: map[string]*missedMessage{}, canceled: map[string]int{}},
	}
	return &Verdict{
		Settings: settings, Findings: findings, Items: jobs.items, Triggers: schedules.triggers, Runs: jobs.runs,
		stream: stream, writers: writers, requests: newRequests(findings), chains: chains,
		functions: functions, jobs: jobs, schedules: schedules, faults: &faults{settings: settings},
		keys: keys, rules: rules, messages: messages, hooks: hooks{}, identities: identities, tokens: tokens, effects: effects, hold: hold, drains: drains,
		expiries: &expiries{findings: findings, within: map[*Job]time.Duration{}},
		aborts:   newAborts(findings, past),
		seal:     &seal{findings: findings}, past: past,
		statements: &statements{
			findings: findings, chains: chains, jobs: jobs, functions: functions, triggers: schedules.triggers, past: past, others: map[key]uint64{},
			reused: map[string]bool{}, identities: identities, tokens: tokens,
		},
	}
}

// Log judges a whole stream: New, Commit for each message, Finish.
func Log(commits []Commit) *Verdict {
	v := New()
	for n := range commits {
		v.Commit(commits[n])
	}
	v.Finish()
	return v
}

// Finish judges the occurrences up to the last one with an outcome (C2, C4, C8), and where the log begins (L3). AllDecided,
// AllEnded and Owned judge more, for a log that no longer grows.
func (v *Verdict) Finish() {
	v.past.judgeBeginning(v.Findings)
	for _, id := range slices.Sorted(maps.Keys(v.Triggers)) {
		t := v.Triggers[id]
		v.schedules.judgeOccurrences(t, t.decided, v.stream.end()) // later ones may be decided in a commit to come
	}
}

// Commit judges the next message of the stream. It keeps nothing of c.
func (v *Verdict) Commit(c Commit) {
	if !v.stream.add(c) {
		return
	}
	v.Commits++
	defer v.seal.add(c)
	clear(v.events)
	v.events = v.events[:0]
	if err := json.Unmarshal(c.Body, &v.events); err != nil {
		v.fail("L3", place{seq: c.Seq, partition: -1}, "commit %d is not a JSON array of events: %v", c.Seq, err)
		return
	}
	if len(v.events) == 0 {
		v.fail("L3", place{seq: c.Seq, partition: -1}, "commit %d is empty", c.Seq)
	}
	node := c.node()
	for n := range v.events {
		e := &v.events[n]
		e.Seq, e.node = c.Seq, node
		_, e.verb, _ = strings.Cut(strings.TrimPrefix(e.Type, "belfry."), ".")
		if v.past.awaitsMark() {
			if e.Type != "belfry.history.begun" {
				return
			}
			v.past.begin(e)
			v.seal.adopt(e)
		}
		v.event(e)
	}
	v.schedules.judgeCommit(c.Seq)
	v.jobs.steps.judgeCommit(c.Seq)
	v.jobs.limits.judgeShared()
	v.effects.judgeMessage()
	v.messages.judgeCommit(c.Seq)
	v.rules.judgeCommit(c.Seq)
	v.aborts.judgeCommit()
}

func (v *Verdict) event(e *Event) {
	v.Events++
	v.summarize(e)
	v.writers.judge(e)
	v.Openings, v.Markers = v.writers.openings, v.writers.markers
	v.requests.judge(e)
	if e.Entity == "history" { // its subject may be a record, whose chain it is no part of
		v.history(e)
		return
	}
	if v.statements.release(e); v.past.isLost() {
		v.past.meet(e)
	}
	v.hold.judge(e, v.jobs.get(e.Subject))
	v.drains.judge(e)
	v.aborts.event(e, v.jobs)
	entity := v.chains.judge(e)
	effect := v.effects.take(e)
	judgeReferences(e, v.Findings)
	var ledBy []string
	switch e.Entity {
	case "item", "run":
		ledBy = v.job(e, effect)
		judgeMasks(e, v.Findings)
	case "trigger":
		if rewound := v.schedules.event(e); rewound {
			v.Last = e.Time // the times in between have not come yet
		}
	case "function":
		v.functions.event(e)
	case "automation":
		v.functions.automation(e)
	case "user":
		v.identities.event(e)
		v.tokens.event(e)
		v.jobs.userEvent(e)
	case "secret":
		judgeSecret(e, v.Findings)
	case "cluster":
		judgeRekeyed(e, v.Findings)
	case "calendar":
		v.schedules.calendarEvent(e)
	case "rule", "hook", "message":
		v.ofRules(e)
	}
	l := v.jobs.get(e.Subject)
	if e.verb == "fired" {
		l = v.jobs.get(e.Data.Run)
	}
	v.jobs.limits.event(e, l)
	v.expiries.event(e, l)
	v.statements.judgeChange(e, entity, l)
	if r := v.jobs.runs[e.Subject]; e.Entity != "run" || r == nil || !r.try {
		v.messages.offer(e, ledBy)
		v.messages.deferEnd(e, l)
	}
	entity.steps = append(entity.steps, step{seq: e.Seq, status: v.statusOf(e), cause: e.Cause})
	if e.Time.After(v.Last) {
		v.Last = e.Time
	}
	if e.Partition >= 0 && e.Partition < partitions && e.Time.After(v.decided[e.Partition]) {
		v.decided[e.Partition] = e.Time
	}
}

// history judges an event of the entity history.
func (v *Verdict) history(e *Event) {
	if e.verb == "sealed" || e.verb == "begun" {
		v.seal.judge(e)
	}
	v.statements.event(e)
	v.messages.offer(e, nil)
}

// ofRules judges an event of a rule, a hook or a message. See Judged for a log without its beginning.
func (v *Verdict) ofRules(e *Event) {
	switch {
	case v.past.isLost():
	case e.Entity == "rule":
		v.rules.event(e)
	case e.Entity == "hook":
		v.hooks.event(e)
	default:
		v.hooks.judgeMessage(e, v.Findings)
		v.messages.event(e)
	}
}

// job judges an event of an item or a run, which may carry out an effect. It returns the rules that led to the event.
func (v *Verdict) job(e *Event, effect *promise) (ledBy []string) {
	var was before
	if l := v.jobs.get(e.Subject); l != nil {
		was = before{queued: l.Status == queued, waits: l.waits(), overdue: v.hold.isOverdue(l)}
	}
	if e.Entity == "item" {
		v.jobs.item(e)
	} else {
		v.jobs.run(e)
	}
	l := v.jobs.get(e.Subject)
	if l == nil {
		return nil // jobs has reported it
	}
	l.changed = e.Seq
	if r := v.jobs.runs[l.firstOfWork().ID]; r != nil && r.Trigger != "" && l.ended() {
		v.schedules.runEnded(r, e)
	}
	if v.keys.judge(l, e); v.past.isLost() {
		return nil
	}
	return v.effects.judge(l, was, e, effect)
}

// statusOf returns the status of an item, a run or a trigger after an event; "" for other entities.
func (v *Verdict) statusOf(e *Event) string {
	switch e.Entity {
	case "item":
		if i := v.Items[e.Subject]; i != nil {
			return i.Status
		}
	case "run":
		if r := v.Runs[e.Subject]; r != nil {
			return r.Status
		}
	case "trigger":
		if t := v.Triggers[e.Subject]; t != nil {
			return t.Status
		}
	}
	return ""
}
