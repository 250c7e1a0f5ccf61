package projection

import (
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Fork lets a decision try several changes of definitions and triggers, each on top of the last. It shares the jobs with its
// origin, and never changes them. It is valid only while the origin does not change.
type Fork struct {
	view *State
}

// Fork copies the indexes of the definitions and triggers. A trigger itself is copied when it changes.
func (s *State) Fork() *Fork {
	view := *s
	view.definitions = map[eventlog.Entity]*definitions{}
	for entity, d := range s.definitions {
		view.definitions[entity] = d.fork()
	}

	view.triggers = s.triggers.fork()
	view.triggersByAge = slices.Clone(s.triggersByAge)

	// Changes of triggers and rules would move the entries of these indexes.
	view.schedules = nil
	view.queues.blocked = nil

	return &Fork{&view}
}

// fork copies a resident table. The copy shares each row until it detaches it.
func (t *cachedTable[V]) fork() table[V] {
	fork := *t
	fork.backing = new(backing)
	fork.byKey = maps.Clone(t.byKey)
	fork.touched = nil
	return &fork
}

// detach gives a fork its own copy of a row. It leaves out stored, which a checkpoint may be writing.
func (t *cachedTable[V]) detach(key string) {
	if r := t.byKey[key]; r != nil {
		t.byKey[key] = &row[V]{key: r.key, value: r.value, exists: r.exists, stated: r.stated, changed: r.changed, epoch: r.epoch}
	}
}

// State is the state with the changes so far. It is read-only, and does not know what is due.
func (f *Fork) State() *State { return f.view }

// Evolve folds an event of a definition or a trigger. It ignores all others.
func (f *Fork) Evolve(e *eventlog.Event) {
	s := f.view
	if d := s.definitions[e.Entity]; d != nil {
		d.byID.detach(e.Subject)
		d.evolve(e, s.seq)
	}

	switch e.Entity {
	case eventlog.EntityTrigger:
		t := f.detachTrigger(e.Subject)
		if _, fired := e.Data.(*eventlog.TriggerFired); fired {
			fold(t, e, s.seq) // without its run
		} else {
			s.evolveTrigger(e, s.seq)
		}
	case eventlog.EntityCalendar:
		for _, t := range s.TriggersOn(e.Subject) {
			f.detachTrigger(t.ID)
		}
		s.evolveCalendar(e)
	case eventlog.EntityRule:
		s.listRules()
	case eventlog.EntityLimit:
		s.listLimits()
	default:
	}
}

// detachTrigger returns the fork's own copy of a trigger, or nil.
func (f *Fork) detachTrigger(id string) *Trigger {
	s := f.view
	s.triggers.detach(id)

	shared := s.Trigger(id)
	if shared == nil {
		return nil
	}

	own := new(shared.Copy())
	s.triggers.put(id, own)
	s.triggersByAge[s.triggersByAge.search(own.created())] = own
	return own
}

// Name renames a definition. If the fork has none with this id, it gets an empty one.
func (f *Fork) Name(entity eventlog.Entity, id, name string) {
	d := f.view.definitions[entity]
	r := newRecord(entity)
	if old := d.byID.get(id); old != nil {
		r = old.clone()
	}

	r.Header().ID = id
	r.Header().Name = name

	d.byID.detach(id)
	d.put(id, r)
}

// Vacate lets LimitOf ignore some limits until the next event of a limit. So two limits can exchange functions.
func (f *Fork) Vacate(limits map[string]bool) {
	s := f.view
	s.limitOf = make(map[string]*Limit, len(s.limitOf))

	for id, r := range s.definitions[eventlog.EntityLimit].byID.inMemory() {
		if limits[id] {
			continue
		}

		l := r.(*Limit)
		for _, function := range l.Functions {
			s.limitOf[function.ID] = l
		}
	}
}
