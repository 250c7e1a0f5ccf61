package project

import (
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// order checks how the records fit each other after the changes, and finds what must be written before what.
type order struct {
	changes map[string]*Change  // by id
	waits   map[string][]string // by id, also of records that stay as they are
	waves   map[string]int      // by id; onPath while waveOf looks at what it waits for
	path    []string
	faults  Faults
}

const onPath = -1

// inWaves returns changes in groups. The writes of one group may be sent at once.
func inWaves(changes []*Change, rs *records) ([][]*Change, error) {
	o := &order{changes: map[string]*Change{}, waits: map[string][]string{}, waves: map[string]int{}}
	final := maps.Clone(rs.byID)
	for _, c := range changes {
		o.changes[c.ID], final[c.ID] = c, c.after
	}
	maps.DeleteFunc(final, func(_ string, r *record) bool { return r == nil })
	o.followReferences(rs, final)
	o.followLimits(rs, final)
	byWave := map[int][]*Change{}
	for _, c := range changes {
		wave := 2 * o.waveOf(c.ID)
		if c.Action != Delete { // so a trigger and the one that replaces it never fire both
			wave++
		}
		byWave[wave] = append(byWave[wave], c)
	}
	var waves [][]*Change
	for _, n := range slices.Sorted(maps.Keys(byWave)) {
		waves = append(waves, byWave[n])
	}
	return waves, o.faults.orNil()
}

// followReferences lets a record wait for those that it will refer to, and a deletion for those that refer to it now.
func (o *order) followReferences(rs *records, final map[string]*record) {
	for id, r := range final {
		for _, target := range targets(r.fields) {
			if c := o.changes[target]; c != nil && c.Action == Delete {
				o.faults = append(o.faults, faultf(c.File, 0, api.InUse, "%v is gone from the files, but %v (%s) refers to it: change or delete that first", c.before, r, id))
			} else {
				o.waits[id] = append(o.waits[id], target)
			}
		}
	}
	for _, r := range rs.all {
		for _, target := range targets(r.fields) {
			if c := o.changes[target]; c != nil && c.Action == Delete {
				o.waits[target] = append(o.waits[target], r.ID)
			}
		}
	}
}

// followLimits lets a limit wait for those that have its functions now, since a function can be in only one.
func (o *order) followLimits(rs *records, final map[string]*record) {
	now, then := map[string]string{}, map[string]*record{}
	for _, r := range rs.all {
		if r.entity == eventlog.EntityLimit {
			for _, function := range targets(r.fields) {
				now[function] = r.ID
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(final)) {
		limit := final[id]
		if limit.entity != eventlog.EntityLimit {
			continue
		}
		for _, function := range targets(limit.fields) {
			if other := then[function]; other != nil && final[function] != nil {
				o.blame([]string{id, other.ID}, "functions", "%v would be in %v and in %v: take it out of one", final[function], other, limit)
			} else if holder := now[function]; holder != "" && holder != id {
				o.waits[id] = append(o.waits[id], holder)
			}
			then[function] = limit
		}
	}
}

// blame notes a fault in the first of the records that has an entry which changes.
func (o *order) blame(ids []string, field, format string, args ...any) {
	for _, id := range ids {
		if c := o.changes[id]; c != nil && c.pair != nil {
			o.faults = append(o.faults, c.pair.fault(field, api.Conflict, format, args...))
			return
		}
	}
}

// waveOf counts the writes in the longest chain that a record waits for.
func (o *order) waveOf(id string) int {
	wave, known := o.waves[id]
	if wave == onPath {
		circle := o.path[slices.Index(o.path, id):]
		if api.GetOf(string(eventlog.EntityLimit), id).ID != "" {
			o.blame(circle, "functions", "limits exchange functions with each other: move those of one direction, apply, and then move the others")
		} else {
			o.blame(circle, "steps", "a step leads back to this automation: take it out")
		}
		return 0
	}
	if known {
		return wave
	}
	o.waves[id], o.path = onPath, append(o.path, id)
	for _, other := range o.waits[id] {
		before := o.waveOf(other)
		if o.changes[other] != nil {
			before++
		}
		wave = max(wave, before)
	}
	o.waves[id], o.path = wave, o.path[:len(o.path)-1]
	return wave
}
