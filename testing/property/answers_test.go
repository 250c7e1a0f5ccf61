package property

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// names has what the events of a sequence have named. The checks ask states about these.
type names struct {
	jobs, keys, rules, triggers, targets, users, causes, messages set
}

type set map[string]bool

func (s set) sorted() []string { return slices.Sorted(maps.Keys(s)) }

func newNames() *names { return &names{set{}, set{}, set{}, set{}, set{}, set{}, set{}, set{}} }

// note takes the names of an event that a state has just folded.
func (n *names) note(s *projection.State, e *eventlog.Event) {
	id := e.Subject
	switch d := e.Data.(type) {
	case *eventlog.TriggerFired:
		id = d.Run
	case *eventlog.MessageSent:
		n.messages[id] = true
	}
	n.causes[e.Cause] = true
	if job := s.Job(id); job != nil {
		n.jobs[id], n.rules[job.Rule], n.triggers[job.Trigger], n.targets[job.Target], n.users[job.Runner] = true, true, true, true, true
		n.keys[job.Key], n.keys[projection.FamilyOf(job.Key)] = true, true
		delete(n.rules, "")
	}
}

// records returns the items and runs of a state, by id.
func (n *names) records(s *projection.State) (all []*projection.Job) {
	for _, id := range n.jobs.sorted() {
		if job := s.Job(id); job != nil { // else its commit was never stored
			all = append(all, job)
		}
	}
	return all
}

// answer is what a state says to a question.
type answer struct {
	question, about string
	values          []any
}

// answers asks a state all that decisions can ask, except what is due: see checkDueIndex.
func answers(s *projection.State, n *names, now eventlog.Time) (all []answer) {
	add := func(question, about string, values ...any) { all = append(all, answer{question, about, values}) }
	for _, job := range n.records(s) {
		add("job", job.ID, job.Copy(), idOf(s.Run(job.RunID())), idOf(s.JobOf(job.RunID())))
		add("steps", job.ID, s.Steps(job), s.Journal(job))
		add("holds", job.ID, s.WaitsForRule(job), s.WaitsForKey(job))
		if l := s.LimitOf(job.Target); l != nil {
			add("group", job.ID, l.ID, s.GroupOf(l, job.ID))
		}
	}
	for _, key := range n.keys.sorted() {
		add("key", key, idOf(s.OpenKey(key)), idOf(s.ByKey(key, projection.Queued)), idOf(s.ByKey(key, projection.Processing)), idsOf(s.OpenFamily(key)), s.FamilyBegan(key))
	}
	for _, rule := range n.rules.sorted() {
		add("rule", rule, idsOf(s.ItemsOf(rule)), s.CountItemsOf(rule), s.Tally(rule), s.RecentMessages(rule), s.CanceledEarly(rule, "k", now))
	}
	for _, id := range n.triggers.sorted() {
		add("open runs", id, s.OpenRuns(id), s.Deletion(eventlog.EntityTrigger, id))
	}
	for _, id := range n.targets.sorted() {
		add("open jobs", id, s.OpenJobs(id), s.Deletion(eventlog.EntityFunction, id))
	}
	for _, id := range append(n.targets.sorted(), drawnLimit) {
		for _, group := range drawnGroups() {
			gate := s.Gate(id, group, now)
			add("gate", id, group, gate, gate.RateOpens(), gate.NextStart(now))
		}
	}
	for _, id := range n.users.sorted() {
		add("open jobs", id, s.OpenJobsOf(id), s.Deletion(eventlog.EntityUser, id))
	}
	for _, id := range n.causes.sorted() {
		add("request", id, s.Request(id))
	}
	for _, id := range n.messages.sorted() {
		add("message", id, s.Message(id))
	}
	for status := projection.Queued; status <= projection.Canceled; status++ {
		add("count", status.String(), s.CountItems(status))
	}
	add("waiting runs", "", s.CountWaiting())
	add("orphans", "", s.Orphans())
	add("open claims", "", openClaims(s))
	add("retries", "", idsOf(s.RetriesAfter(0)), idsOf(s.RetriesAfter(now-1000)))
	add("definitions", "", definitions(s)...)
	return all
}

// definitions returns all records that are not jobs.
func definitions(s *projection.State) []any {
	all := []any{s.Cluster(), s.Rules()}
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityUser, eventlog.EntityAutomation, eventlog.EntityLimit, eventlog.EntityCalendar} {
		all = append(all, s.Records(entity))
	}
	for c, done := (projection.Cursor{}), false; !done; {
		var page []projection.Trigger
		page, c, done = s.ScanTriggers(c, 1, 1, func(*projection.Trigger) bool { return true })
		all = append(all, page)
	}
	return all
}

func openClaims(s *projection.State) []string {
	ids := set{}
	s.OpenClaims(func(job *projection.Job) { ids[job.ID] = true })
	return ids.sorted()
}

func idOf(job *projection.Job) string {
	if job == nil {
		return ""
	}
	return job.ID
}

func idsOf(jobs []*projection.Job) (ids []string) {
	for _, job := range jobs {
		ids = append(ids, job.ID)
	}
	return ids
}

// canonical encodes equal values as equal bytes. An empty list equals nil.
var canonical = func() cbor.EncMode {
	mode, err := cbor.EncOptions{Sort: cbor.SortBytewiseLexical, NilContainers: cbor.NilContainerAsEmpty}.EncMode()
	if err != nil {
		panic(err)
	}
	return mode
}()

func encoded(values ...any) []byte {
	b, err := canonical.Marshal(values)
	if err != nil {
		panic(err)
	}
	return b
}

// sameAnswers compares the answers of two states.
func sameAnswers(got, want []answer) error {
	for n := range min(len(got), len(want)) {
		if x, y := encoded(got[n].values...), encoded(want[n].values...); got[n].about != want[n].about || !bytes.Equal(x, y) {
			return fmt.Errorf("the answer about %s %s is %q, want %s %s: %q", got[n].question, got[n].about, x, want[n].question, want[n].about, y)
		}
	}
	if len(got) != len(want) {
		return fmt.Errorf("there are %d answers, want %d", len(got), len(want))
	}
	return nil
}
