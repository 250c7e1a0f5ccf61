package check

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// past stands for the events that a log has lost. The judge begins at the first mark, and adopts older records from their
// restatements. These lack what only their events had, so fewer properties hold for them.
type past struct {
	stream    *stream
	chains    *chains
	writers   *writers
	hold      *hold
	drains    *drains
	functions *functions
	jobs      *jobs
	keys      *keys
	schedules *schedules

	mark  uint64 // at which the judge has begun; 0 in a whole log
	since time.Time
	// cut is the mark of the last cut, and cleared that of the last one after which the log may be purged.
	cut, cleared uint64
	// judged has the properties that are left for the ids that depend on lost events, besides those of all events.
	judged map[string][]string
}

// The properties that need nothing of a record but its restatement.
func ofAllEvents() []string { return []string{"L3", "L6", "L7", "R1", "H1", "H2", "H3"} }
func ofOldJobs() []string   { return []string{"C1", "R2", "R3", "R4", "R8", "K1"} }

func ofOldTriggers() []string { return []string{"L2", "C1", "C2", "C3", "C4", "C5", "C7", "R3"} }

// isLost says that the log lacks its beginning.
func (p *past) isLost() bool { return p.stream.lost > 0 }

func (p *past) awaitsMark() bool { return p.isLost() && p.mark == 0 }

// precedes says that a record depends on lost events.
func (p *past) precedes(id string) bool {
	_, old := p.judged[id]
	return old
}

// excuses says that lost events may explain a violation.
func (p *past) excuses(property, id string) bool {
	return p.precedes(id) && !slices.Contains(p.judged[id], property) && !slices.Contains(ofAllEvents(), property)
}

// begin takes the leader, the hold and the drains of the first mark.
func (p *past) begin(mark *Event) {
	var state struct {
		Cluster struct {
			Stream string
			Leader struct {
				Node, Process string
				Seq           uint64
			}
			Hold   struct{ Since time.Time }
			Drains map[string]struct{}
		}
	}
	_ = json.Unmarshal(mark.Data.State, &state) // without a leader, the mark breaks L7
	c := state.Cluster
	if p.mark, p.since = mark.Seq, mark.Time; !c.Hold.Since.IsZero() {
		p.hold.since = mark.Seq
		p.hold.arrived = map[string]bool{}
	}
	for name := range c.Drains {
		p.drains.since[name] = mark.Seq
	}
	p.writers.streamName, p.writers.leader = c.Stream, c.Leader.Node
	p.writers.processes[c.Leader.Node] = process{name: c.Leader.Process, since: c.Leader.Seq}
}

// meet notes what an event needs of the lost events, although the log does not restate it. Call it before the event is judged.
func (p *past) meet(e *Event) {
	d, k := &e.Data, key{e.Entity, e.Subject}
	switch {
	case p.chains.byKey[k] != nil:
	case e.Entity == "node", e.Entity == "cluster":
		p.chains.byKey[k] = &chain{revision: e.Revision - 1, seq: e.Prev, partition: e.Partition}
	case e.verb == "created" && e.Former != 0 && e.Former < p.mark: // a trigger counts the runs of its former life
		p.chains.byKey[k] = &chain{revision: e.Revision - 1, seq: e.Former, gone: e.Former, partition: e.Partition}
		if e.Entity == "trigger" {
			p.judged[e.Subject] = ofOldTriggers()
		}
	}
	if e.Entity == "trigger" {
		p.meetCalendar(e.Subject, d)
	}
	if e.verb == "fired" && d.Continues != "" && (p.jobs.get(d.Continues) == nil || p.precedes(d.Continues)) {
		p.judged[d.Run] = ofOldJobs()
	}
	if e.verb != "created" || d.parent() == "" {
		return
	}
	if d.Continues != "" && (p.jobs.get(d.Continues) == nil || p.precedes(d.Continues)) {
		p.judged[e.Subject] = ofOldJobs()
	}
	// The children of such a child are judged in full, unless they keep its steps.
	if parent := p.jobs.get(d.parent()); parent == nil || parent.born < p.mark || d.RetryOf != "" && p.precedes(parent.ID) {
		p.judged[e.Subject] = ofOldJobs()
	}
}

// meetCalendar leaves out the occurrences of a trigger whose calendar is older than the log.
func (p *past) meetCalendar(trigger string, d *Facts) {
	if c := d.Calendar; c != nil && c.ID != "" && (p.schedules.closed[c.ID] == nil || p.precedes(c.ID)) {
		p.judged[trigger] = nil
	}
}

// adopt takes a record or a job from its first restatement.
func (p *past) adopt(e *Event, id string, r *restatement, state []byte) {
	if e.Data.Kind == restatedJob {
		p.adoptJob(e, id, r)
		return
	}
	// The state of a record has the fields of its creation.
	created := &Event{Entity: e.Data.Kind, Subject: id, Actor: r.CreatedBy, Time: e.Time, Seq: e.Seq, verb: "created"}
	_ = json.Unmarshal(state, &created.Data) // it skips a field of another type
	p.chains.byKey[key{created.Entity, id}] = &chain{revision: r.Revision, seq: r.Seq, stated: e.Seq, partition: partitionOf(created)}
	switch created.Entity {
	case "function":
		p.functions.byID[id] = &function{version: r.Version}
		if r.Paused {
			p.jobs.limits.pauseFunction(id)
		}
	case "automation":
		p.functions.byID[id] = &function{version: int(r.Revision), automation: true}
	case "limit":
		p.jobs.limits.change(created)
	case "calendar":
		p.judged[id] = nil
	case "trigger":
		p.adoptTrigger(created, r)
	}
}

func (p *past) adoptTrigger(e *Event, r *restatement) {
	d := &e.Data
	t := &Trigger{
		ID: e.Subject, Status: paused, Skipped: map[string]int{}, target: d.target(), until: r.PausedUntil,
		Overlap: *cmp.Or(d.Overlap, new(string)), CatchUp: *cmp.Or(d.CatchUp, new(string)),
		Window: durationOf(d.CatchUpWindow), Jitter: durationOf(d.Jitter), decided: *cmp.Or(d.DecidedUpTo, new(time.Time)),
	}
	if r.Active {
		t.Status = active
	}
	t.content.change(e)
	t.plan.change(d)
	t.plan.after = t.decided
	t.ranAhead = later(r.Served, t.plan.servedUntil)
	p.schedules.triggers[t.ID], p.judged[t.ID] = t, ofOldTriggers()
	if d.Calendar != nil && d.Calendar.ID != "" { // it may have changed since the trigger's last event
		p.judged[t.ID] = nil
	}
}

func (p *past) adoptJob(e *Event, id string, r *restatement) {
	job := Job{
		Kind: "run", ID: id, Due: r.RunDateTime, Status: r.Status, Claims: make([]Claim, max(r.Live.Run.Attempt, 0)),
		partition: Partition(id), changed: r.Seq, stated: e.Seq, target: r.Target, runner: r.Runner, open: r.Live.Run.Open,
	}
	_, suffix, _ := strings.Cut(id, "_")
	job.run = "run_" + suffix
	job.unstarted = r.Live.Run.Unstarted
	job.firstRun = r.Live.Continues
	job.draft = bool(r.Live.Draft)
	job.keptUser = cmp.Or(r.Live.Run.FormerUser.ID, r.Live.InheritedUser.ID)
	for n := range job.Claims { // only the time of the first one and the executor of the last one are read
		job.Claims[n] = Claim{Run: job.run, Executor: r.Live.Run.Executor, Incarnation: r.Live.Run.Incarnation, Attempt: n + 1, At: r.FirstClaimed}
		job.Claims[n].unstarted = n < job.unstarted
	}
	var l *Job
	if id == job.run {
		run := &Run{Job: job, ScheduledFor: job.Due}
		p.jobs.runs[id], l = run, &run.Job
	} else {
		item := &Item{job}
		p.jobs.items[id], l, item.Kind = item, &item.Job, "item"
	}
	if p.judged[id] = ofOldJobs(); r.Revision > 0 { // else it was only fired
		p.chains.byKey[key{l.Kind, id}] = &chain{revision: r.Revision, seq: r.Seq, partition: l.partition}
	}
	if r.Key != "" {
		l.ensureOrigin().key = r.Key
		l.origin.follows = r.Follows
		p.keys.open[familyOf(r.Key)] = append(p.keys.open[familyOf(r.Key)], l)
	}
}

// judgeBeginning judges L3: a cut has allowed the loss of the first messages.
func (p *past) judgeBeginning(findings *Findings) {
	if first := p.stream.lost + 1; p.isLost() && first > p.cleared {
		findings.fail("L3", place{seq: first, partition: -1}, "the log begins at sequence %d, and no cut has removed the events before that", first)
	}
}

// Beginning returns the mark from which a log without its beginning was judged, and how many records depend on the lost
// events. The sequence is 0 for a whole log.
func (v *Verdict) Beginning() (mark uint64, since time.Time, older int) {
	return v.past.mark, v.past.since, len(v.past.judged)
}
