package ledger

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
)

// Ledger is that of one trigger, through all its lives. It is valid as long as its snapshot, for one goroutine.
type Ledger struct {
	// OwnBatch is that of the bulk rerun which asks, or 0. Its reruns raise no doubts about its further ones.
	OwnBatch uint64

	store   *projection.Snapshot
	zones   command.Zones
	now     eventlog.Time
	id      string
	begins  projection.Mark     // of history
	current *projection.Trigger // nil if it is deleted
	past    *past
	zone    *time.Location // the latest

	runs     samework.Runs
	restored eventlog.Time
	days     map[eventlog.Time]day // those that dayAt has read
	manual   *manualSearch         // of the last call of Doubts

	allowed func(target string) bool // nil for all: see LimitTo
}

// Open reads the past of a trigger, which may be deleted.
func Open(ctx context.Context, store *projection.Snapshot, id string, zones command.Zones, now eventlog.Time) (*Ledger, error) {
	if id == "" {
		return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id or the name of a schedule")
	}

	l := &Ledger{
		store: store, zones: zones, now: now, id: id, begins: store.History().First, current: store.Trigger(id),
		runs: samework.InSnapshot(store), restored: store.Restored(), days: map[eventlog.Time]day{},
	}

	var err error
	l.past, err = l.readPast(ctx)
	if err != nil {
		return nil, err
	}
	if len(l.past.phases) == 0 {
		return nil, api.Errorf(api.NotFound, "id", "there is no schedule %.100q in the retained history: see trigger.list", id)
	}

	l.zone, err = zones.Find("time_zone", l.past.timeZone)
	return l, err
}

// LimitTo keeps the ledger from showing other schedules, and the changes of other functions and automations than the allowed
// ones. It returns false if the schedule has ever had another one, also before a deletion, since the rows have its runs.
func (l *Ledger) LimitTo(allowed func(target string) bool) bool {
	l.allowed = allowed
	for target := range l.past.targets {
		if !allowed(target) {
			return false
		}
	}
	return true
}

// shows says whether the ledger may list the changes of a record.
func (l *Ledger) shows(r *record) bool {
	isTarget := r.entity == eventlog.EntityFunction || r.entity == eventlog.EntityAutomation
	return l.allowed == nil || !isTarget || l.allowed(r.id)
}

// unknown returns the part of a period that retention has pruned, or nil.
func (l *Ledger) unknown(p api.LedgerPeriod) *api.LedgerPeriod {
	if !l.begins.MayHavePruned(l.current, p.From) {
		return nil
	}
	return &api.LedgerPeriod{From: p.From, To: min(p.To, l.begins.Time)}
}

// namesakes lists the schedules that had the same name when they were deleted, since a time.
func (l *Ledger) namesakes(since eventlog.Time) (ids []string) {
	if l.allowed != nil {
		return nil
	}

	for id, deletion := range l.store.DeletedTriggers() {
		if id == l.id || deletion.Name != l.past.name {
			continue
		}

		for change := range l.store.Changes(id, max(deletion.Seq, l.begins.Seq)) {
			if change.Verb == verbDeleted && change.Time >= since {
				ids = append(ids, id)
			}
		}
	}
	return ids[max(0, len(ids)-namesakesMax):]
}

// namesakesMax bounds a page for a script that deletes and creates its schedule at each deploy.
const namesakesMax = 100

// checkDeadline fails if a walk may have ended early.
func checkDeadline(ctx context.Context) error {
	if ctx.Err() != nil {
		return api.Errorf(api.Unavailable, "", "the ledger was not read in time: try again, or choose a shorter period")
	}
	return nil
}
