package check

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// HistoryFacts has the fields of the events that let a log lose its beginning.
type HistoryFacts struct {
	Seal     string          `json:"seal"`
	FirstSeq uint64          `json:"first_seq"`
	Done     bool            `json:"done"`
	Former   uint64          `json:"former"`
	State    json.RawMessage `json:"state"`
	Part     int             `json:"part"`
	Parts    int             `json:"parts"`
	Bytes    json.RawMessage `json:"bytes"` // of a part in base64, of padding a number
}

// restatement has the fields of a restated record or job that the judge knows, too.
type restatement struct {
	Revision uint64 `json:"revision"`
	Seq      uint64 `json:"seq"`
	Version  int    `json:"version"`

	Active      bool      `json:"active"`
	Paused      Given     `json:"paused"` // of a function
	Served      time.Time `json:"served"`
	PausedUntil time.Time `json:"paused_until"`
	CreatedBy   string    `json:"created_by"`

	Status       string    `json:"status"`
	Target       string    `json:"target"`
	Runner       string    `json:"runner"`
	Key          string    `json:"key"`
	Follows      bool      `json:"follows"`
	RunDateTime  time.Time `json:"run_date_time"`
	FirstClaimed time.Time `json:"first_claimed"`
	Live         struct {
		Draft         Given    `json:"draft"`
		Continues     string   `json:"continues"`
		InheritedUser keptUser `json:"inherited_user"`
		Run           struct {
			FormerUser  keptUser `json:"former_user"`
			Attempt     int      `json:"attempt"`
			Unstarted   int      `json:"unstarted_claims"`
			Executor    string   `json:"executor"`
			Incarnation string   `json:"incarnation"`
			Open        bool     `json:"open"`
		} `json:"run"`
		Progress struct {
			Steps   int `json:"steps"`
			Version int `json:"version"`
		} `json:"progress"`
	} `json:"live"`
}

// The kinds of restatements that are judged, besides those of records.
const (
	restatedJob      = "job"
	restatedStep     = "step"
	restatedDeletion = "deletion"
	restatedMessage  = "message"
)

// isRecord says that the log restates an entity under its own name.
func isRecord(entity string) bool {
	return slices.Contains([]string{"function", "automation", "user", "trigger", "rule", "hook", "calendar", "limit", "secret", "variable"}, entity)
}

// statements judges that the log can begin at each cut (H3), and that restatements change nothing (H2). The log states a
// record with its creation, and again with each restatement.
type statements struct {
	findings  *Findings
	chains    *chains
	jobs      *jobs
	functions *functions
	triggers  map[string]*Trigger
	past      *past

	identities *identities
	tokens     *tokens

	marks  []uint64        // from the last cut on
	parts  []byte          // of a restatement
	others map[key]uint64  // the last restatements of steps, deletions and messages
	reused map[string]bool // the ids that a cut has freed, and an event has taken again
}

func (s *statements) lastMark() uint64 {
	if len(s.marks) == 0 {
		return 0
	}
	return s.marks[len(s.marks)-1]
}

// event judges an event of history.
func (s *statements) event(e *Event) {
	switch d := &e.Data; e.verb {
	case "begun":
		s.marks = append(s.marks, e.Seq)
	case "restated":
		if state, whole := s.join(d); whole {
			s.restated(e, state)
		}
	case "cut":
		s.judgeCut(e)
	case "cleared":
		if s.past.cut != d.FirstSeq && d.FirstSeq >= s.past.mark {
			s.findings.fail("H3", e.place(), "history before %d is cleared at %d, and the last cut is at %d", d.FirstSeq, e.Seq, s.past.cut)
		} else if d.Done {
			s.past.cleared = d.FirstSeq
		}
	}
}

// join returns the state of a restatement with its last part. After a failover, the first part comes again.
func (s *statements) join(d *Facts) (state []byte, whole bool) {
	if d.Parts == 0 {
		return d.State, true
	}
	var part []byte
	_ = json.Unmarshal(d.Bytes, &part) // without it, the state is unreadable
	if d.Part == 1 {
		s.parts = nil
	}
	s.parts = append(s.parts, part...)
	return s.parts, d.Part == d.Parts
}

// restated judges H2.
func (s *statements) restated(e *Event, state []byte) {
	kind, id := e.Data.Kind, *cmp.Or(e.Data.Key, new(string))
	if kind == restatedStep || kind == restatedDeletion || kind == restatedMessage {
		s.others[key{kind, id}] = e.Seq
	}
	if kind != restatedJob && !isRecord(kind) {
		return
	}
	r := restatement{Status: queued} // a state leaves out zero values
	if err := json.Unmarshal(state, &r); err != nil {
		s.findings.fail("H2", e.place(), "the restatement of %s %s at %d is unreadable: %v", kind, id, e.Seq, err)
		return
	}
	if kind == "user" {
		s.identities.restated(e, id, state)
		s.tokens.restated(e, id, state)
		s.jobs.userRestated(id, state)
	}
	same := func(field string, has, want any) {
		if has != want {
			s.findings.fail("H2", e.place(), "%s %s is restated at %d with the %s %v, and its events say %v", kind, id, e.Seq, field, has, want)
		}
	}
	switch l, c := s.jobs.get(id), s.chains.byKey[key{kind, id}]; {
	case kind == restatedJob && l != nil:
		same("former statement", e.Data.Former, l.stated)
		s.compareJob(l, &r, same)
		l.stated = e.Seq
	case c != nil && c.gone == 0:
		same("former statement", e.Data.Former, c.stated)
		s.compareRecord(key{kind, id}, c, &r, same)
		c.stated = e.Seq
	case c == nil && e.Data.Former < s.past.mark:
		s.past.adopt(e, id, &r, state)
	default:
		s.findings.fail("H2", e.place(), "%s %s is restated at %d, and does not exist", kind, id, e.Seq)
	}
}

func (s *statements) compareJob(l *Job, r *restatement, same func(field string, has, want any)) {
	if c := s.chains.byKey[key{l.Kind, l.ID}]; c != nil { // a run that was only fired has none
		same("revision", r.Revision, c.revision)
	}
	same("seq", r.Seq, max(l.born, l.changed))
	same("status", r.Status, l.Status)
	same("target", r.Target, l.target)
	same("key", r.Key, l.Key())
	same("attempt", r.Live.Run.Attempt, len(l.Claims))
	same("unstarted claims", r.Live.Run.Unstarted, l.unstarted)
	same("open attempt", r.Live.Run.Open, l.open)
	if l.Kind == "item" {
		same("time", timeText(r.RunDateTime), timeText(l.Due))
	}
	if !s.past.precedes(l.ID) {
		same("number of steps", r.Live.Progress.Steps, l.Steps())
		same("version", r.Live.Progress.Version, l.made().version)
	}
}

func (s *statements) compareRecord(k key, c *chain, r *restatement, same func(field string, has, want any)) {
	same("revision", r.Revision, c.revision)
	same("seq", r.Seq, c.seq)
	if t := s.triggers[k.subject]; k.entity == "trigger" && t != nil {
		same("activity", r.Active, t.Status == active)
	}
	if f := s.functions.byID[k.subject]; k.entity == "function" && f != nil {
		same("version", r.Version, f.version)
		same("pause", bool(r.Paused), !s.jobs.limits.paused[holdKey{owner: k.subject}].IsZero())
	}
}

// judgeChange judges H3 of an event that the other parts have applied. The log has stated its record since the last mark,
// and so the code of a claim. c is the event's chain, and l its job or the run that it fires.
func (s *statements) judgeChange(e *Event, c *chain, l *Job) {
	if l != nil && (e.verb == "created" || e.verb == "fired") {
		l.stated = e.Seq
	}
	switch {
	case e.verb == "created":
		c.stated = e.Seq
	case isRecord(e.Entity):
		s.judgeStated(e, e.Subject, c.stated)
	case l != nil:
		s.judgeStated(e, l.ID, l.stated)
	}
	if l == nil || e.verb != "claimed" {
		return
	}
	for _, entity := range []string{"function", "automation"} {
		if code := s.chains.byKey[key{entity, l.target}]; code != nil && code.gone == 0 {
			s.judgeStated(e, l.target, code.stated)
		}
	}
}

func (s *statements) judgeStated(e *Event, id string, stated uint64) {
	if stated < s.lastMark() {
		s.findings.fail("H3", e.place(), "%s of %s at %d needs %s, which is not restated since the mark at %d", e.Type, e.Subject, e.Seq, id, s.lastMark())
	}
}

// judgeCut judges H3: a cut names a mark, and the log has stated all that is alive since then.
func (s *statements) judgeCut(e *Event) {
	first := e.Data.FirstSeq
	n := slices.Index(s.marks, first)
	if n < 0 && first >= s.past.mark {
		s.findings.fail("H3", e.place(), "the cut at %d lets history begin at %d, which is not a mark since the last cut", e.Seq, first)
		return
	}
	s.marks, s.past.cut = s.marks[max(n, 0):], first
	s.past.schedules.isCut = true
	maps.DeleteFunc(s.others, func(_ key, stated uint64) bool { return stated < first })
	var lost []string
	for k, c := range s.chains.byKey {
		switch {
		case !isRecord(k.entity):
		case c.gone == 0 && c.stated < first:
			lost = append(lost, k.entity+" "+k.subject)
		case c.gone != 0 && c.gone < first && s.others[key{restatedDeletion, k.entity + "/" + k.subject}] == 0:
			lost = append(lost, "the deletion of "+k.entity+" "+k.subject)
		}
	}
	for _, i := range s.jobs.items {
		lost = s.appendLost(lost, &i.Job, first)
	}
	for _, r := range s.jobs.runs {
		lost = s.appendLost(lost, &r.Job, first)
	}
	if slices.Sort(lost); len(lost) > 0 {
		s.findings.fail("H3", e.place(), "the cut at %d loses %d parts of the state, which are not restated since %d: %s",
			e.Seq, len(lost), first, strings.Join(lost[:min(len(lost), missingMax)], ", "))
	}
}

// appendLost appends what the log from a mark on lacks of an open job.
func (s *statements) appendLost(lost []string, l *Job, first uint64) []string {
	if l.ended() {
		return lost
	}
	if l.stated < first {
		lost = append(lost, l.Kind+" "+l.ID)
	}
	number := 0
	for _, step := range l.made().steps {
		if step.seq >= first || s.past.precedes(l.ID) {
			continue
		}
		if number++; s.others[key{restatedStep, fmt.Sprintf("%s/%010d", l.ID, number)}] == 0 { // the oldest have the lowest numbers
			lost = append(lost, fmt.Sprintf("step %d of %s", number, l.ID))
		}
	}
	return lost
}

// release forgets a job or a message that has ended with history, when an event gives its id to a new one.
func (s *statements) release(e *Event) {
	if e.verb == "sent" && s.others[key{restatedMessage, e.Subject}] != 0 {
		s.findings.fail("M3", e.place(), "message %s is sent again at %d, although history has kept its id", e.Subject, e.Seq)
	}
	if k := (key{e.Entity, e.Subject}); e.verb == "sent" && s.chains.byKey[k] != nil && s.chains.byKey[k].seq < s.past.cut {
		delete(s.chains.byKey, k)
		s.reused[e.Subject] = true
	}
	id := e.Subject
	if e.verb == "fired" {
		id = e.Data.Run
	} else if e.verb != "created" {
		return
	}
	if l := s.jobs.get(id); l != nil && l.ended() && l.ends < s.past.cut {
		s.reused[l.ID] = true
		delete(s.jobs.items, l.ID)
		delete(s.jobs.runs, l.ID)
		delete(s.chains.byKey, key{l.Kind, l.ID})
	}
}
