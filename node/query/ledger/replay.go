package ledger

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Verbs of a projection.RecordChange.
const (
	verbRestated        = "restated"
	verbCreated         = "created"
	verbUpdated         = "updated"
	verbDeleted         = "deleted"
	verbPaused          = "paused"
	verbResumed         = "resumed"
	verbRescheduled     = "rescheduled"
	verbBackfillStarted = "backfill_started"
)

type fields = map[string]jsontext.Value

// field reads one of the fields. An absent one is zero.
func field[V any](of fields, name string) (value V) {
	_ = json.Unmarshal(of[name], &value, jsontext.AllowInvalidUTF8(true))
	return value
}

// record is a trigger or a record that it uses, as of some change.
type record struct {
	entity  eventlog.Entity
	id      string
	fields  fields // a change replaces the map
	seq     uint64 // of its last change
	unread  uint64 // the first commit whose changes are not applied
	changes uint64 // how many are applied
}

// step is a change with the fields of its record before and after it.
type step struct {
	projection.RecordChange
	of            *record
	before, after fields
}

func (r *record) apply(c projection.RecordChange) step {
	before := r.fields
	r.seq = c.Seq
	r.changes++

	switch c.Verb {
	case verbCreated, verbRestated:
		r.fields = c.Fields
	case verbUpdated:
		r.fields = fields{}
		maps.Copy(r.fields, before)
		if c.Fields["function"] != nil || c.Fields["automation"] != nil { // one replaces the other
			delete(r.fields, "function")
			delete(r.fields, "automation")
		}

		maps.Copy(r.fields, c.Fields)
		if field[string](r.fields, "on_closed") == "" {
			delete(r.fields, "calendar")
		}
	}
	return step{RecordChange: c, of: r, before: before, after: r.fields}
}

// replay goes through the changes of a trigger, and of other records while it uses them.
type replay struct {
	ledger  *Ledger
	trigger record
	known   map[string]*record // by id
	used    []*record          // by the trigger at this step
}

func (l *Ledger) newReplay() *replay {
	return &replay{
		ledger: l, trigger: record{entity: eventlog.EntityTrigger, id: l.id},
		known: map[string]*record{},
	}
}

// run visits the steps in the order of their commits. If history begins during the trigger's life, the first is a restatement.
func (r *replay) run(ctx context.Context, visit func(step)) error {
	l := r.ledger
	if !strings.HasPrefix(l.id, eventlog.PrefixTrigger) {
		return nil
	}

	for c := range l.store.Changes(l.id, l.begins.Seq) {
		if ctx.Err() != nil {
			break
		}
		if c.Verb == verbRestated && r.trigger.fields != nil {
			continue
		}

		seq := c.Seq
		if c.Verb == verbRestated { // it holds from the beginning of history
			seq = 0
		}
		r.visitUsed(seq, visit)

		s := r.trigger.apply(c)
		r.followReferences(seq)
		if c.Verb == verbDeleted {
			r.used = nil
		}
		visit(s)
	}

	r.visitUsed(math.MaxInt64, visit)
	return checkDeadline(ctx)
}

// visitUsed visits the changes of the used records up to a commit.
func (r *replay) visitUsed(seq uint64, visit func(step)) {
	for len(r.used) > 0 {
		of := slices.MinFunc(r.used, func(a, b *record) int { return cmp.Compare(a.unread, b.unread) })
		commit := of.unread
		if commit > seq {
			return
		}

		r.read(of, commit, func(c projection.RecordChange) { visit(of.apply(c)) })
		if of.entity == eventlog.EntityAutomation { // its steps may have changed
			r.followReferences(commit - 1)
		}
	}
}

// followReferences finds the records that the trigger uses, also through steps. It skips their changes up to a commit.
func (r *replay) followReferences(seq uint64) {
	r.used = nil
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation, eventlog.EntityCalendar} {
		r.use(entity, field[eventlog.Ref](r.trigger.fields, string(entity)).ID, seq)
	}
}

func (r *replay) use(entity eventlog.Entity, id string, seq uint64) {
	if id == "" || slices.Contains(r.used, r.known[id]) {
		return
	}
	if r.known[id] == nil {
		r.known[id] = r.atBeginning(entity, id)
	}

	of := r.known[id]
	r.read(of, seq, func(c projection.RecordChange) { of.apply(c) })
	r.used = append(r.used, of)

	for _, called := range field[[]eventlog.Step](of.fields, "steps") {
		r.use(eventlog.EntityFunction, called.Function.ID, seq)
		r.use(eventlog.EntityAutomation, called.Automation.ID, seq)
	}
}

// atBeginning returns a record as it was when history begins. Its restatement may come much later.
func (r *replay) atBeginning(entity eventlog.Entity, id string) *record {
	of := &record{entity: entity, id: id, unread: r.ledger.begins.Seq}
	for first := range r.ledger.store.Changes(id, of.unread) {
		if first.Verb == verbRestated {
			of.apply(first)
		}
		break
	}
	return of
}

// read visits the unread changes of a record up to a commit.
func (r *replay) read(of *record, seq uint64, visit func(projection.RecordChange)) {
	if of.unread > seq {
		return
	}

	for c := range r.ledger.store.Changes(of.id, of.unread) {
		if c.Seq > seq {
			of.unread = c.Seq
			return
		}
		if c.Verb != verbRestated {
			visit(c)
		}
	}
	of.unread = math.MaxUint64
}
