package project

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// isFirstSent says that the leader has created the record at the first send of a task, and that no project has it.
func (r *record) isFirstSent() bool {
	return r.Applied == nil && r.CreatedBy == eventlog.System && !r.Task.IsBuiltin()
}

// claimFirstSent decides which functions and limits of first sends are those of the project's application.
func (m *pairing) claimFirstSent() {
	current := m.project.declaration()
	stored, others := m.project.appliedTasks(m.records)
	own := slices.Concat(current, stored)

	for _, r := range m.records.all {
		if !r.isFirstSent() || !r.isTask() {
			continue
		}

		t := r.declared()
		if current.hasNameOf(t) {
			_, isOther := own.differenceFrom(declaration{t})
			contradicts := slices.ContainsFunc(current, func(mine declaredTask) bool { return mine.Name == t.Name && mine.OfOtherApp(t.Task) })
			m.claimed[r.ID] = !isOther && !contradicts && own.likeness(t) >= others.likeness(t)
			continue
		}

		m.claimed[r.ID] = own.likeness(t) > max(others.likeness(t), samePackage)
		if !m.claimed[r.ID] && own.likeness(t) >= max(others.likeness(t), samePackage) {
			m.warnings = append(m.warnings, fmt.Sprintf(
				"%v was sent before any apply, and may belong to another application, so it stays: if it was yours, run belfry function delete %s", r, r.ID))
		}
	}

	for _, r := range m.records.all {
		if r.isFirstSent() && r.entity == eventlog.EntityLimit {
			m.claimed[r.ID] = slices.ContainsFunc(targets(r.fields), func(id string) bool { return m.isOwn(m.records.byID[id]) })
		}
	}
}

// readManualChanges finds out what users have changed in the first sends that the project adopts. Belfry marks such
// changes only after an apply.
func (m *pairing) readManualChanges(ctx context.Context, belfry Belfry) error {
	for _, x := range m.pairs {
		r := x.record
		if r == nil || !x.ofApp || !m.claimed[r.ID] || r.ModifiedBy == eventlog.System {
			continue
		}

		first, err := r.readFirstSent(ctx, belfry)
		if err != nil {
			return err
		}
		if first == nil {
			continue
		}

		now := r.fields.Hashes()
		r.asFirstSent = first.fields.Hashes()
		r.ChangedByHand = slices.DeleteFunc(api.Settable(r.entity), func(field string) bool { return now[field] == r.asFirstSent[field] })
	}
	return nil
}

// eventPage is an api.AuditPage with decoded events.
type eventPage struct {
	Events []api.Event `json:"events"`
}

// readFirstSent returns a record as its first send has created it. It is nil if a project has had the record, which a user
// has then disowned, or if the history no longer tells.
func (r *record) readFirstSent(ctx context.Context, belfry Belfry) (*record, error) {
	var createdAt uint64
	in := api.AuditEvents{Entity: string(r.entity), ID: r.ID, Verbs: []string{"created", "updated"}, Since: r.CreatedDate.String(), Strong: true}
	for page, err := range client.Pages[eventPage](ctx, belfry, "audit.events", in) {
		if err != nil {
			return nil, err
		}

		for _, event := range page.Events {
			var changed api.Fields
			_ = json.Unmarshal(event.Data, &changed) // Belfry has written it

			if event.Revision == 1 {
				createdAt = event.Seq
			} else if changed["applied"] != nil {
				return nil, nil
			}
		}
	}
	if createdAt == 0 {
		return nil, nil
	}

	raw, err := belfry.Ask(ctx, "audit", "at", api.AuditAt{Entity: string(r.entity), ID: r.ID, Seq: createdAt})
	if err != nil {
		return nil, err
	}
	return decodeRecord(r.entity, raw)
}

// isAbandoned says that the application no longer has a record of one of its first sends. A function that a user has
// changed stays with its limit, since that user may have disowned it.
func (m *pairing) isAbandoned(r *record) bool {
	isKept := func(id string) bool {
		f := m.records.byID[id]
		return f != nil && f.Applied == nil && f.ModifiedBy != eventlog.System && m.byID[id] == nil
	}

	limitsKept := r.entity == eventlog.EntityLimit && slices.ContainsFunc(targets(r.fields), isKept)
	return m.claimed[r.ID] && m.byID[r.ID] == nil && r.ModifiedBy == eventlog.System && !limitsKept
}

// The values of likeness.
const (
	samePackage = iota + 1
	samePackageAndPool
	sameAppAndPool
	sameCeleryApp
)

// likeness says how well a task fits among the others. It is 0 if they have nothing in common.
func (d declaration) likeness(t declaredTask) (most int) {
	for _, own := range d {
		sameApp := eventlog.PackageOf(own.App) == eventlog.PackageOf(t.App)

		switch {
		case own.OfOtherApp(t.Task), t.CeleryApp() != "" && own.CeleryApp() == "":
		case own.pool != t.pool: // two services may have the same Celery name, as with Celery(__name__)
			most = max(most, samePackage)
		case t.CeleryApp() != "":
			return sameCeleryApp
		case sameApp:
			most = max(most, sameAppAndPool)
		case t.pool != wire.AbortPool: // those tasks have the same module in all applications
			most = max(most, samePackageAndPool)
		}
	}
	return most
}

// isOwn says that a record belongs to the project, or will at this apply. r may be nil.
func (m *pairing) isOwn(r *record) bool { return r != nil && (m.project.owns(r) || m.claimed[r.ID]) }

// isForeign says that a record belongs to another project or application. r may be nil.
func (m *pairing) isForeign(r *record) bool {
	return r != nil && !m.isOwn(r) && (r.Applied != nil || r.isFirstSent())
}
