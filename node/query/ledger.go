package query

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query/ledger"
	"github.com/belfryhq/belfry/projection"
)

// Ledger answers trigger.ledger.
func (rd *Reader) Ledger(ctx context.Context, by Caller, in api.TriggerLedger) (any, error) {
	limit, err := limitOf("limit", in.Limit, api.PageDefault, api.PageMax)
	if err != nil {
		return nil, err
	}

	var page *api.Ledger
	now := eventlog.TimeOf(time.Now())
	err = rd.withLedger(ctx, by, in.ID, now, func(l *ledger.Ledger, _ *projection.Snapshot) (err error) {
		page, err = l.Page(ctx, in, limit)
		return err
	})
	if err != nil {
		return nil, err
	}
	return page, rd.Read(ctx, by, func(st *projection.State) { nameLedger(page, st) })
}

// LedgerRow returns the row of a trigger's ledger at a time, or the only one of a day.
func (rd *Reader) LedgerRow(ctx context.Context, by Caller, trigger, at string) (row api.LedgerRow, _ error) {
	err := rd.withLedger(ctx, by, trigger, eventlog.TimeOf(time.Now()), func(l *ledger.Ledger, _ *projection.Snapshot) (err error) {
		row, err = l.Row(ctx, at)
		return err
	})
	if err != nil {
		return row, err
	}
	return row, rd.Read(ctx, by, func(st *projection.State) { nameLedger(&api.Ledger{Rows: []api.LedgerRow{row}}, st) })
}

func (rd *Reader) withLedger(ctx context.Context, by Caller, id string, now eventlog.Time, read func(*ledger.Ledger, *projection.Snapshot) error) error {
	allowed, err := rd.ledgerTargets(ctx, by, id)
	if err != nil {
		return err
	}

	return rd.scheduler.Query(ctx, func(v *projection.Snapshot) error {
		if err := rd.Check(by); err != nil {
			return err
		}

		l, err := ledger.Open(ctx, v, id, rd.scheduler.Zone, now)
		if err != nil {
			return err
		}
		if allowed != nil && !l.LimitTo(allowed) {
			return api.Errorf(api.Forbidden, "", "this schedule has run work outside the scope of the request: read its ledger without a project, and with a token without a scope")
		}
		return read(l, v)
	})
}

// ledgerTargets refuses a schedule outside the caller's scope. It returns a test for the functions and automations that the
// ledger may show, or nil if it may show all.
func (rd *Reader) ledgerTargets(ctx context.Context, by Caller, id string) (allowed func(target string) bool, err error) {
	if !by.Scope.IsLimited() {
		return nil, nil
	}

	err = rd.readWork(ctx, by, id, func(st *projection.State) {
		targets := by.Scope.Targets(st)
		t := st.Trigger(id)

		current := ""
		if t != nil {
			current = t.Target()
		}
		allowed = func(target string) bool { return target == current || targets.HasAll(target) }
	})
	return allowed, err
}

// nameLedger adds the last names of the users, functions and automations on a page.
func nameLedger(page *api.Ledger, st *projection.State) {
	lastName := func(entity eventlog.Entity, id string) string {
		if found := st.Find(entity, id); found != nil {
			return found.Header().Name
		}
		return st.Deletion(entity, id).Name
	}

	page.Names = map[string]string{}
	nameUser := func(id string) {
		if name := lastName(eventlog.EntityUser, id); name != "" {
			page.Names[id] = name
		}
	}
	nameRuns := func(runs []api.LedgerRun) {
		for n := range runs {
			r := &runs[n]
			r.Function.Name = lastName(eventlog.EntityFunction, r.Function.ID)
			r.Automation.Name = lastName(eventlog.EntityAutomation, r.Automation.ID)
			nameUser(r.By)
			nameUser(r.OtherUser)
		}
	}

	nameRuns(page.Manual)
	for _, row := range page.Rows {
		nameRuns(row.Runs)
		nameUser(row.By)
	}
	for _, change := range page.Changes {
		nameUser(change.By)
	}
}
