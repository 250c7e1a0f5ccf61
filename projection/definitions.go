package projection

import (
	"cmp"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// definitions are the records of one entity, whose names are unique. Their values never
// change, because readers keep them: an event puts a new value in the place of the old.
type definitions struct {
	byID    table[Record]
	byName  map[string]string // name → id
	renamed map[string]bool   // the ids of those with FormerNames
	changes uint64            // see FunctionChanges

	// An apply changes thousands of functions, one at a time. These indexes keep each change from reading all the others.
	byAge        sortedSet[eventlog.Time] // by CreatedDate
	byHandler    sortedSet[string]        // the functions with an on_failure, by its id
	confidential int                      // how many functions have confidential arguments
}

// sortedSet has the ids of records in the order of a key, and then of the ids.
type sortedSet[K cmp.Ordered] []keyedID[K]

type keyedID[K cmp.Ordered] struct {
	key K
	id  string
}

// search returns the position that an id has, or would get.
func (s sortedSet[K]) search(key K, id string) (at int, found bool) {
	return slices.BinarySearchFunc(s, keyedID[K]{key, id}, func(a, b keyedID[K]) int {
		return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.id, b.id))
	})
}

func (s *sortedSet[K]) add(key K, id string) {
	if at, found := s.search(key, id); !found {
		*s = slices.Insert(*s, at, keyedID[K]{key, id})
	}
}

func (s *sortedSet[K]) remove(key K, id string) {
	if at, found := s.search(key, id); found {
		*s = slices.Delete(*s, at, at+1)
	}
}

func newDefinitions(b *backing, entity eventlog.Entity, adopt func(eventlog.Entity, Record)) *definitions {
	options := tableOptions[Record]{resident: true, blank: func() Record { return newRecord(entity) }}
	life := lifeOptions[Record]{kind: string(entity), open: always[Record], adopt: func(_ string, r Record) { adopt(entity, r) }}
	return &definitions{byID: newTable(b, prefixDefinition+entityKey(entity, ""), options, life), byName: map[string]string{}, renamed: map[string]bool{}}
}

// FunctionChanges grows with each change of a function in this State, so callers can cache what they derive from all of them.
func (s *State) FunctionChanges() uint64 { return s.definitions[eventlog.EntityFunction].changes }

// HasConfidential says that some function has confidential arguments.
func (s *State) HasConfidential() bool {
	return s.definitions[eventlog.EntityFunction].confidential > 0
}

// adoptDefinition takes a restated definition.
func (s *State) adoptDefinition(entity eventlog.Entity, r Record) {
	h := r.Header()
	s.definitions[entity].put(h.ID, r)

	switch r.(type) {
	case *Rule:
		s.listRules()
	case *Limit:
		s.listLimits()
	case *Calendar:
		for _, t := range s.TriggersOn(h.ID) {
			s.schedule(t)
		}
	}
}

func (d *definitions) readAll() {
	d.byID.readAll()

	var all []Record
	for _, r := range d.byID.inMemory() {
		all = append(all, r)
	}

	slices.SortFunc(all, newestFirst)
	for _, r := range slices.Backward(all) { // so byAge only appends
		d.index(r.Header().ID, r)
	}
}

// fork returns a copy that shares only the records.
func (d *definitions) fork() *definitions {
	return &definitions{
		byID: d.byID.fork(), byName: maps.Clone(d.byName), renamed: maps.Clone(d.renamed),
		byAge: slices.Clone(d.byAge), byHandler: slices.Clone(d.byHandler), confidential: d.confidential,
	}
}

// put adds a record, or replaces the one with its id.
func (d *definitions) put(id string, r Record) {
	d.unindex(id)
	d.byID.put(id, r)
	d.index(id, r)
}

func (d *definitions) index(id string, r Record) {
	d.changes++
	d.byName[r.Header().Name] = id
	d.byAge.add(r.Header().CreatedDate, id)
	if len(FormerNames(r)) > 0 {
		d.renamed[id] = true
	}

	if f, isFunction := r.(*Function); isFunction {
		d.confidential += min(len(f.Confidential), 1)
		if f.OnFailure != nil {
			d.byHandler.add(f.OnFailure.ID, id)
		}
	}
}

// unindex takes back what index has done for the present record with an id, if there is one.
func (d *definitions) unindex(id string) {
	r := d.byID.get(id)
	if r == nil {
		return
	}

	delete(d.byName, r.Header().Name)
	delete(d.renamed, id)
	d.byAge.remove(r.Header().CreatedDate, id)

	if f, isFunction := r.(*Function); isFunction {
		d.confidential -= min(len(f.Confidential), 1)
		if f.OnFailure != nil {
			d.byHandler.remove(f.OnFailure.ID, id)
		}
	}
}

// find looks for an id and, unless idOnly, for a name. d is nil for an entity without definitions.
func (d *definitions) find(ref string, idOnly bool) Record {
	if d == nil {
		return nil
	}
	if r := d.byID.get(ref); r != nil || idOnly {
		return r
	}
	return d.named(ref)
}

func (d *definitions) named(name string) Record {
	if d == nil {
		return nil
	}
	return d.byID.get(d.byName[name])
}

func (d *definitions) evolve(e *eventlog.Event, seq uint64) {
	if _, deleted := e.Data.(*eventlog.Deleted); deleted {
		d.changes++
		d.unindex(e.Subject)
		d.byID.delete(e.Subject)
		return
	}

	r := d.byID.get(e.Subject)
	if r == nil {
		r = newRecord(e.Entity)
	} else {
		r = r.clone()
	}

	fold(r, e, seq)
	d.put(e.Subject, r)
}
