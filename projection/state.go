package projection

import (
	"github.com/belfryhq/belfry/eventlog"
)

// State is everything that was folded.
type State struct {
	partitions [eventlog.Partitions]*Partition
	cluster    Cluster

	due          dueIndex[*Job]
	schedules    dueIndex[*Trigger]
	newest       ordered[*Job]     // items by creation
	runs         ordered[*Job]     // runs, by Job.RunSince
	triggers     ordered[*Trigger] // by creation
	refs         map[string]users  // id of a function or automation → who its open items and runs run as
	counts       [statuses]int     // items by status
	waiting      int               // runs that wait in a step
	dueChanges   dueChanges
	keys         keyIndex
	calls        callIndex
	rules        ruleIndex
	earlyCancels map[ruleKey]eventlog.Time // of all partitions: until when they hold
	requested    map[uint64]uint64         // hash of a request id → partitions that know it, as bits

	// LastCommit is the id of the commit at Highest. Fold sets it; a caller of Advance
	// or Load sets it itself.
	LastCommit string
}

// users counts open items by the user they run as.
type users map[string]int

// Partition is one of 64 parts of the state. Snapshots are written, and states are compared, part by part.
type Partition struct {
	ID  int
	Seq uint64 // every commit up to here is folded; set by Advance

	// definitions are the records with unique names. Only eventlog.DefinitionPartition has any.
	definitions map[eventlog.Entity]*definitions
	triggers    map[string]*Trigger
	// deleted has the records that are deleted now. A create with the same id brings one back.
	deleted map[entityID]Deletion
	// items are the scheduled items, and the runs of triggers and calls, by id.
	jobs     map[string]*Job
	requests requestMemory
	messages messages
}

// entityID names a record. The id alone does not: a user may have one that looks like a function's.
type entityID struct {
	Entity eventlog.Entity `cbor:"1,keyasint"`
	ID     string          `cbor:"2,keyasint"`
}

// Deletion is what the next life of a deleted record goes on from.
type Deletion struct {
	Seq      uint64 `cbor:"1,keyasint"` // of its commit
	Revision uint64 `cbor:"2,keyasint"`
	Version  int    `cbor:"3,keyasint,omitempty"` // of a function's code
}

// At is where in the stream an event stands.
type At struct {
	Seq  uint64
	Node string // that wrote it
}

// NewState is the state before the first event.
func NewState() *State {
	s := &State{refs: map[string]users{}, requested: map[uint64]uint64{}}
	s.keys, s.rules.items, s.earlyCancels = newKeyIndex(), map[string]map[*Job]struct{}{}, map[ruleKey]eventlog.Time{}
	s.calls = callIndex{open: map[string]map[*Job]struct{}{}, orphans: map[*Job]struct{}{}}
	s.newest.key = func(job *Job) eventlog.Time { return job.Created }
	s.runs.key = (*Job).RunSince
	s.triggers.key = func(t *Trigger) eventlog.Time { return t.CreatedDate }
	s.cluster.Nodes = map[string]Node{}
	for p := range s.partitions {
		s.partitions[p] = s.newPartition(p)
	}
	return s
}

func (s *State) newPartition(id int) *Partition {
	p := &Partition{
		ID:          id,
		definitions: map[eventlog.Entity]*definitions{},
		triggers:    map[string]*Trigger{},
		deleted:     map[entityID]Deletion{},
		jobs:        map[string]*Job{},
		requests:    requestMemory{places: s.requested, bit: 1 << id},
	}
	for _, kind := range eventlog.Kinds() {
		if kind.Definition && id == eventlog.DefinitionPartition {
			p.definitions[kind.Entity] = newDefinitions()
		}
	}
	return p
}

// Fold evolves by one stored commit, skipping what a snapshot already holds. It
// returns the commit's events, and the first of Audit's objections to one that
// was not skipped.
func (s *State) Fold(m eventlog.Message) (events []eventlog.Event, objection, err error) {
	events, err = eventlog.Decode(m.Body)
	if err != nil {
		return nil, nil, err
	}
	at := At{Seq: m.Seq, Node: m.Node}
	for n := range events {
		e := &events[n]
		if m.Seq > s.foldedTo(e.Partition) {
			if objection == nil {
				objection = s.Audit(e, at)
			}
			s.Evolve(e, at)
		}
	}
	if m.Seq >= s.Highest() {
		s.LastCommit = m.ID
	}
	s.Advance(m.Seq)
	return events, objection, nil
}

func (s *State) foldedTo(partition int) uint64 {
	if partition < 0 || partition >= eventlog.Partitions {
		return s.cluster.Seq
	}
	return s.partitions[partition].Seq
}

// Advance says that the commit at seq is folded as a whole.
func (s *State) Advance(seq uint64) {
	for _, p := range s.partitions {
		p.Seq = max(p.Seq, seq)
	}
	s.cluster.Seq = max(s.cluster.Seq, seq)
}

// Seq is the sequence up to which everything is folded.
func (s *State) Seq() uint64 {
	seq := s.cluster.Seq
	for _, p := range s.partitions {
		seq = min(seq, p.Seq)
	}
	return seq
}

// Highest is the highest sequence that any part is folded up to.
func (s *State) Highest() uint64 {
	seq := s.cluster.Seq
	for _, p := range s.partitions {
		seq = max(seq, p.Seq)
	}
	return seq
}

// Evolve folds one event. It accepts every event, because a stored event has happened.
func (s *State) Evolve(e *eventlog.Event, at At) {
	if e.Partition < 0 || e.Partition >= eventlog.Partitions {
		s.evolveCluster(e, at)
		return
	}
	p := s.partitions[e.Partition]
	p.requests.remember(e, at.Seq)
	switch e.Entity {
	case eventlog.EntityItem, eventlog.EntityRun:
		s.evolveJob(p, e, at.Seq)
	case eventlog.EntityTrigger:
		p.noteDeletion(e, at.Seq)
		s.evolveTrigger(p, e, at.Seq)
	case eventlog.EntityMessage:
		s.evolveMessage(&p.messages, e, at.Seq)
	default:
		held := s.Rule(e.Subject).holds()
		p.noteDeletion(e, at.Seq)
		if d := p.definitions[e.Entity]; d != nil {
			d.evolve(e, at.Seq)
		}
		if e.Entity == eventlog.EntityRule {
			s.evolveRule(e, held)
		}
	}
}

// noteDeletion notes that an event deletes a record, or brings it back.
func (p *Partition) noteDeletion(e *eventlog.Event, seq uint64) {
	id := entityID{e.Entity, e.Subject}
	if _, deleted := e.Data.(*eventlog.Deleted); !deleted {
		delete(p.deleted, id)
		return
	}
	d := Deletion{Seq: seq, Revision: e.Revision}
	if f, ok := p.find(e.Entity, e.Subject).(*Function); ok {
		d.Version = f.Version
	}
	p.deleted[id] = d
}

// evolveJob folds an event of an item or of a run.
func (s *State) evolveJob(p *Partition, e *eventlog.Event, seq uint64) {
	job, known := p.jobs[e.Subject]
	if !known {
		job = &Job{ID: e.Subject}
		if e.Entity == eventlog.EntityRun {
			job.Kind = KindCall
		}
	} else {
		s.unindex(job)
	}
	listed, due := known && job.RunSince() != 0, job.RunDateTime
	job.apply(e, seq)
	if known && job.RunDateTime != due {
		job.dueChange = s.dueChanges.add(dueChange{seq: seq, from: due, before: job.dueChange})
	}
	if !known {
		p.jobs[job.ID] = job
		if job.Kind == KindItem {
			s.newest.insert(job)
		}
	}
	if !listed && job.RunSince() != 0 {
		s.runs.insert(job)
	}
	if t := p.triggers[job.Trigger]; t != nil {
		t.countFailure(job)
	}
	s.tellCaller(job, e)
	s.index(p, job)
}

// index adds a job to the indexes after an event. An ended job stays only in the counts.
func (s *State) index(p *Partition, job *Job) {
	s.count(job, 1)
	t := p.triggers[job.Trigger]
	s.share(job, t)
	s.keys.keep(job)
	s.rules.keep(job)
	s.keepCalls(job)
	if job.RetryOf != "" {
		if of := s.Run(job.RetryOf); of != nil {
			of.Repeated = true
		}
	}
	if job.Status.Final() {
		s.due.remove(job)
		job.Live = nil
		if t != nil {
			delete(t.open, job.ID)
		}
		return
	}
	if t != nil {
		t.open[job.ID] = struct{}{}
	}
	s.refer(job)
	s.due.keep(job, job.Status == Queued)
}

// share lets a job use the strings of its trigger or rule, its function and its user. Jobs stay in memory when they have
// ended, and copies of these strings would take as much as the rest.
func (s *State) share(job *Job, t *Trigger) {
	if t != nil {
		job.Trigger = t.ID
		job.Name = shared(job.Name, t.Name)
	}
	if f := s.FunctionByRef(job.Target, true); f != nil {
		job.Target = f.ID
		job.Name = shared(job.Name, f.Name)
	}
	if job.Rule != "" {
		if r := s.Rule(job.Rule); r != nil {
			job.Rule, job.Name = r.ID, shared(job.Name, r.Name)
		}
	}
	if u := s.UserByRef(job.Runner, true); u != nil {
		job.Runner = u.ID
	}
}

// shared returns the copy of a text that is kept anyway, if it is the same text.
func shared(text, kept string) string {
	if text == kept {
		return kept
	}
	return text
}

// count counts scheduled items by status, and waiting runs.
func (s *State) count(job *Job, by int) {
	if job.Kind == KindItem {
		s.counts[job.Status] += by
	}
	if job.Waiting() != nil {
		s.waiting += by
	}
}

// CountWaiting counts the runs that wait in a step.
func (s *State) CountWaiting() int { return s.waiting }

// refer counts an open job among those of its target.
func (s *State) refer(job *Job) {
	byUser := s.refs[job.Target]
	if byUser == nil {
		byUser = users{}
		s.refs[job.Target] = byUser
	}
	byUser[job.Live.Runner()]++
}

// unindex is the inverse of index but for the due index, which index settles.
func (s *State) unindex(job *Job) {
	s.count(job, -1)
	if job.Live == nil {
		job.Live = new(LiveJob) // an event after the end, which Audit reports
		return
	}
	byUser := s.refs[job.Target]
	runner := job.Live.Runner()
	if byUser[runner]--; byUser[runner] <= 0 {
		delete(byUser, runner)
	}
	if len(byUser) == 0 {
		delete(s.refs, job.Target)
	}
}

// SeqOf is the sequence of the commit with the entity's last event, which may be its deletion: 0 if
// it has none.
func (s *State) SeqOf(e *eventlog.Event) uint64 {
	seq, _ := s.lastOf(e)
	return seq
}

// lastOf is the sequence and the revision of the entity's last event.
func (s *State) lastOf(e *eventlog.Event) (seq, revision uint64) {
	switch e.Entity {
	case eventlog.EntityNode:
		n := s.cluster.Nodes[e.Subject]
		return n.Seq, n.Revision
	case eventlog.EntityItem, eventlog.EntityRun:
		if job := s.partitions[e.Partition].jobs[e.Subject]; job != nil && job.Revision > 0 {
			return job.Seq, uint64(job.Revision)
		}
	case eventlog.EntityPartitions: // of earlier releases, which Audit does not check
	case eventlog.EntityCluster: // each event has a subject of its own
	default:
		if r := s.partitions[e.Partition].find(e.Entity, e.Subject); r != nil {
			return r.Header().Seq, r.Header().Revision
		}
		d := s.partitions[e.Partition].deleted[entityID{e.Entity, e.Subject}]
		return d.Seq, d.Revision
	}
	return 0, 0
}

// find finds a trigger or a definition by its id; nil if there is none.
func (p *Partition) find(entity eventlog.Entity, id string) Record {
	if t := p.triggers[id]; entity == eventlog.EntityTrigger && t != nil {
		return t
	}
	if d := p.definitions[entity]; d != nil {
		return d.byID[id]
	}
	return nil
}
