package project

import (
	"cmp"
	"crypto/sha256"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// pair is an entry of the files with its record in Belfry.
type pair struct {
	*entry
	id     string
	record *record    // nil if Belfry lacks it
	wanted api.Fields // those of the entry, with references by id

	successor *pair // see addSuperseded; nil for an entry of the files
	// inherited are the names of the functions whose successor this one is. Waiting runs know them after those are deleted.
	inherited []string
}

// pairing says which record belongs to which entry.
type pairing struct {
	project *Project
	records *records
	pairs   []*pair
	byID    map[string]*pair
	byName  map[named]*pair // also by former names
	faults  Faults
	locks   sharedLocks

	claimed  map[string]bool // by id: see claimFirstSent
	warnings []string
}

// owns says whether a record belongs to the project.
func (p *Project) owns(r *record) bool {
	return r.Applied != nil && (r.Applied.Project == p.Name || r.Applied.Project == p.was)
}

func newPairing(p *Project, rs *records) *pairing {
	m := &pairing{project: p, records: rs, byID: map[string]*pair{}, byName: map[named]*pair{}, claimed: map[string]bool{}}
	m.claimFirstSent()
	m.addPairs()

	for _, x := range m.pairs {
		if rs.byID[x.givenID] != nil {
			m.bind(x, x.givenID)
		}
	}
	asApplied := map[named][]*record{} // by the hash of the name in the file: a person may have renamed the record since
	formerly := map[named][]*record{}
	for _, r := range rs.all {
		if p.owns(r) {
			for _, name := range r.Applied.Was {
				formerly[named{r.entity, name}] = []*record{r} // the youngest
			}
			key := named{r.entity, r.Applied.Sent["name"]}
			asApplied[key] = append(asApplied[key], r)
		}
	}
	for _, candidates := range []func(*entry) []*record{
		func(e *entry) []*record { // of triggers that share a name, that of the same file
			return slices.DeleteFunc(slices.Clone(asApplied[named{e.entity, hashOf(e.name)}]), func(r *record) bool { return r.Applied.File != e.file() })
		},
		func(e *entry) []*record { return asApplied[named{e.entity, hashOf(e.name)}] },
		func(e *entry) []*record { // no record can be renamed to the name of a first send
			return slices.DeleteFunc(slices.Clone(rs.byName[named{e.entity, e.name}]), func(r *record) bool { return !r.isFirstSent() })
		},
		func(e *entry) []*record { return asApplied[named{e.entity, hashOf(e.was)}] },
		func(e *entry) []*record { return rs.byName[named{e.entity, e.name}] },
		func(e *entry) []*record { // a task may be renamed because another application has its name
			return slices.DeleteFunc(slices.Clone(rs.byName[named{e.entity, e.was}]), func(r *record) bool { return e.ofApp && m.isForeign(r) })
		},
		func(e *entry) []*record { return formerly[named{e.entity, e.name}] }, // a rollback over a rename
	} {
		for _, x := range m.pairs {
			if x.id == "" {
				m.choose(x, candidates(x.entry))
			}
		}
	}
	for _, x := range m.pairs {
		for n := 0; x.id == ""; n++ {
			if id := cmp.Or(x.givenID, deriveID(p.Name, x.entry, n)); rs.byID[id] == nil { // else a renamed record has it
				m.bind(x, id)
			}
		}
	}

	m.addSuperseded()
	for _, x := range m.pairs {
		x.wanted = m.resolve(x.entry)
		m.checkInheritedZone(x)
	}
	m.limitSuperseded()
	return m
}

func hashOf(value any) string { return api.Fields{"": api.JSON(value)}.Hashes()[""] }

// deriveID gives two applies at once the same id for a new record, so that Belfry makes it once.
func deriveID(project string, e *entry, counter int) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %s %q %d", project, e.entity, e.name, counter))
	return fmt.Sprintf("%s%x", api.Prefix(string(e.entity)), sum[:13])
}

// choose pairs an entry with the candidate that is still free, if there is one.
func (m *pairing) choose(x *pair, candidates []*record) {
	free := slices.DeleteFunc(slices.Clone(candidates), func(r *record) bool {
		// Triggers may share a name, and a framework gives some names to every application.
		ofOtherApp := x.entity == eventlog.EntityTrigger && x.ofApp && r.app() != ""
		return m.byID[r.ID] != nil || (x.givenID != "" || ofOtherApp) && !m.project.owns(r)
	})
	if len(free) > 1 {
		m.faults = append(m.faults, x.fault("name", api.Ambiguous, `%d schedules have this name: delete the spare ones, or choose one with id = %q`, len(free), free[0].ID))
	}
	if len(free) > 0 {
		m.bind(x, free[0].ID)
	}
}

func (m *pairing) bind(x *pair, id string) {
	x.id, m.byID[id] = id, x
	r := m.records.byID[id]
	if r == nil || r.entity != x.entity {
		return
	}
	x.record = r

	switch {
	case r.Applied == nil, m.project.owns(r):
	case x.ofApp && r.isTask():
		m.faults = append(m.faults, x.taken())
	case x.ofApp && m.isForeign(m.records.named(eventlog.EntityFunction, x.name)) && len(m.faults) > 0: // the limit of such a task
	default:
		m.faults = append(m.faults, x.fault("name", api.Conflict, "%v belongs to %s of the project %s: choose another name, or release it with belfry %s update %s --disown; if that project is this one, write was = %[3]q in %[6]s",
			r, r.Applied.File, r.Applied.Project, r.entity, r.ID, manifest))
	}
}

// gone says that the project owns a record, and its files no longer have it.
func (m *pairing) gone(r *record) bool { return m.project.owns(r) && m.byID[r.ID] == nil }

// resolve returns the fields of an entry with ids in place of names. Belfry finds the users.
func (m *pairing) resolve(e *entry) api.Fields {
	return e.fields.Refs(func(to eventlog.Entity, value jsontext.Value, path string) jsontext.Value {
		var ref api.RefInput
		if to == eventlog.EntityUser || json.Unmarshal(value, &ref) != nil || ref.IDOrName == "" {
			return value // Belfry says what is wrong with it
		}
		if x := m.byName[named{to, ref.IDOrName}]; x != nil {
			return refTo(x.id)
		}
		r := m.records.byID[ref.IDOrName]
		if same := m.records.byName[named{to, ref.IDOrName}]; len(same) > 0 {
			r = same[0]
		}
		if r == nil || r.entity != to || m.gone(r) {
			m.faults = append(m.faults, e.fault(path, api.NotFound, "the files have no %s %q: correct the name, or add its file", to, ref.IDOrName))
		}
		if r == nil {
			return value
		}
		return refTo(r.ID)
	})
}

// withNames returns fields with names in place of ids, as people write them.
func (m *pairing) withNames(fields api.Fields) api.Fields {
	return fields.Refs(func(_ eventlog.Entity, ref jsontext.Value, _ string) jsontext.Value {
		id := idOf(ref)
		if x := m.byID[id]; x != nil {
			return api.JSON(x.name)
		} else if r := m.records.byID[id]; r != nil {
			return api.JSON(r.Name)
		}
		return api.JSON(id)
	})
}
