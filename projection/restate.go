package projection

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// rowRef names a row.
type rowRef struct {
	table statedTable
	key   string
}

// Restatements returns what the log must state again before some events: the rows that Evolve reads for them, unless the
// log has stated these since the last mark.
//
// A row that Evolve only changes in passing needs none, such as the trigger of a run that fails. A fold that lacks the row
// skips the change, and gets the row from the sweep.
func (s *State) Restatements(events []eventlog.Event) (all []*eventlog.HistoryRestated) {
	mark := s.history.LastMark().Seq
	if mark == 0 {
		return nil
	}
	var seen map[rowRef]bool
	need := func(t statedTable, key string) {
		if stated := t.statedAt(key); stated == 0 || stated >= mark || seen[rowRef{t, key}] {
			return
		}
		if seen == nil {
			seen = map[rowRef]bool{}
		}
		seen[rowRef{t, key}] = true
		all = append(all, t.restate(key))
	}
	for n := range events {
		s.reads(&events[n], need)
	}
	if len(s.RulesOfEvents()) > 0 && !events[0].Type().Upkeep() { // reactions share one commit, which must have room to tell of their failure
		for _, r := range s.RulesOfEvents() {
			need(s.tallies, r.ID)
		}
	}
	return all
}

// reads names the rows on which the fold of an event depends.
func (s *State) reads(e *eventlog.Event, need func(statedTable, string)) {
	if t := s.tableOf(e.Entity); t != nil && (t != statedTable(s.jobs) || s.Job(e.Subject) != nil) {
		need(t, e.Subject)
	}
	s.readsOfCall(e, need)
	switch d := e.Data.(type) {
	case *eventlog.Claimed:
		if job := s.Job(e.Subject); job != nil {
			need(s.tableOf(eventlog.EntityFunction), job.Target)
			need(s.tableOf(eventlog.EntityAutomation), job.Target)
			if job.beginsKey() {
				need(s.keysBegan, FamilyOf(job.Key))
			}
		}
		if d.NextStart != 0 || d.GroupNextStart != 0 {
			need(s.tableOf(eventlog.EntityLimit), d.Limit)
			need(s.gates, gateKey(d.Limit, nil))
			need(s.gates, gateKey(d.Limit, &d.Group))
		}
	case *eventlog.Interrupted:
		s.readsOfHandBack(s.Job(e.Subject), d, need)
	case *eventlog.ItemMerged:
		need(s.mergedIDs, d.ID)
	case *eventlog.Snoozed:
		need(s.gates, gateKey(d.Holds, d.Group))
		need(s.tableOf(eventlog.EntityLimit), d.Holds)
	case *eventlog.MessageSent:
		s.readsOfResend(d, need)
		for _, effect := range d.Effects {
			if need(s.tallies, effect.Rule); effect.Did == eventlog.DidRemember {
				need(s.earlyCancels, effect.Rule+"/"+effect.Key)
			}
		}
	}
	if e.Entity == eventlog.EntityLimit { // see evolveLimit
		l := new(Limit)
		if old := s.Limit(e.Subject); old != nil {
			*l = *old
		}
		l.apply(e)
		need(s.gates, e.Subject)
		for _, f := range l.Functions {
			need(s.gates, f.ID)
		}
	}
}

// tableOf returns the table with the records of an entity, or nil.
func (s *State) tableOf(entity eventlog.Entity) statedTable {
	switch d := s.definitions[entity]; {
	case d != nil:
		return d.byID
	case entity == eventlog.EntityTrigger:
		return s.triggers
	case entity == eventlog.EntityItem, entity == eventlog.EntityRun:
		return s.jobs
	}
	return nil
}

// Stated returns the commit that has created a record or a job, or last restated it. For a deleted record, that was before
// its deletion. It is 0 for an unknown id.
func (s *State) Stated(entity eventlog.Entity, id string) uint64 {
	if t := s.tableOf(entity); t != nil && t.statedAt(id) != 0 {
		return t.statedAt(id)
	}
	return s.Deletion(entity, id).Stated
}

// partBytes is the most of a row that one event has. In base64 it still fits a commit.
const partBytes = 360_000

// InParts returns a restatement as the payloads of one or more events.
func InParts(d *eventlog.HistoryRestated) (parts []*eventlog.HistoryRestated) {
	if len(d.State) <= partBytes {
		return []*eventlog.HistoryRestated{d}
	}
	for bytes := range slices.Chunk(d.State, partBytes) {
		part := *d
		part.State, part.Bytes, part.Part, part.Parts = nil, bytes, len(parts)+1, (len(d.State)+partBytes-1)/partBytes
		parts = append(parts, &part)
	}
	return parts
}

// evolveRestated folds a restatement. After a failover, the next leader begins again with the first part.
func (s *State) evolveRestated(d *eventlog.HistoryRestated, seq uint64) {
	if d.Parts > 0 {
		if d.Part == 1 {
			s.local.Parts = nil
		}
		if s.local.Parts = slices.Concat(s.local.Parts, d.Bytes); d.Part < d.Parts {
			return
		}
		whole := *d
		whole.State, s.local.Parts = s.local.Parts, nil
		d = &whole
	}

	if entity := eventlog.Entity(d.Kind); entity == eventlog.EntityFunction || entity == eventlog.EntityAutomation {
		s.local.RestatedCode += int64(len(d.State))
	}

	s.logRestatement(d, seq)

	n := slices.IndexFunc(s.backing.stated, func(t statedTable) bool { return t.name() == d.Kind })
	if n >= 0 && !s.backing.stated[n].take(d) {
		s.local.Doubt = seq
	}
}
