package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
)

// judgeLedgers compares the ledger of each trigger with the model. Call it when all triggers are deleted, and all runs have ended.
func (w *World) judgeLedgers(commits []check.Commit, v *check.Verdict) {
	m := &ledgerModel{w: w, triggers: map[string]*triggerModel{}, dates: map[string][]string{}, reruns: map[string][]string{}}
	for _, commit := range commits {
		var events []check.Event
		_ = json.Unmarshal(commit.Body, &events) // the verdict names a commit that is unreadable
		for n := range events {
			m.apply(&events[n])
		}
	}

	for n, id := range slices.Sorted(maps.Keys(m.triggers)) {
		p := w.nodes[n%len(w.nodes)].process()
		if p == nil {
			continue // hashes reports it
		}

		ledger, err := w.readLedger(p, id)
		switch {
		case w.plan.cuts && (api.Is(err, api.NotFound) || api.Is(err, api.Conflict)): // pruned before or between its pages
		case err != nil:
			w.fail("ledger of %s: %v", id, err)
		default:
			m.compare(ledger, v)
			w.ledgerRows += len(ledger.Rows)
		}
	}
}

// readLedger returns the first page, with the rows of all pages.
func (w *World) readLedger(p *process, id string) (all api.Ledger, _ error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	in := api.TriggerLedger{ID: id, From: w.born.Add(-time.Hour).Format(time.RFC3339), Limit: new(12)}
	for {
		var page api.Ledger
		answer, _, err := p.service.Ask(ctx, "trigger.ledger", api.Admin, "", api.JSON(in))
		if err == nil {
			err = json.Unmarshal(answer, &page)
		}

		if in.Cursor == "" {
			all = page
		} else {
			all.Rows = append(all.Rows, page.Rows...)
		}
		if err != nil || page.Next == "" {
			return all, err
		}
		in.Cursor = page.Next
	}
}

func (m *ledgerModel) compare(ledger api.Ledger, v *check.Verdict) {
	id := ledger.Trigger.ID
	t := m.triggers[id]

	want := maps.Clone(t.planned)
	for at, fired := range t.runs {
		runs := m.withReruns(fired)
		want[at] = describeRuns(len(runs), slices.ContainsFunc(runs, func(run string) bool { return v.Runs[run].Status == string(api.Completed) }))
	}

	got := map[eventlog.Time]string{}
	for _, row := range ledger.Rows {
		got[row.Time] += describeRow(row)
		if want[row.Time] == "" {
			want[row.Time] = "absent"
		}
	}

	from := ledger.From
	if ledger.Unknown != nil { // a clock that was ahead may have decided somewhat later times before the cut
		from = ledger.Unknown.To + eventlog.Time(v.Skew.Milliseconds()) + 1
	}
	for _, at := range slices.Sorted(maps.Keys(want)) {
		if at >= from && got[at] != want[at] {
			m.w.fail("ledger of %s: the row of %v is %q, want %q", id, at, got[at], want[at])
		}
	}

	sum := ledger.Totals
	if sum.Rows != len(ledger.Rows) || sum.Rows != sum.Succeeded+sum.Failed+sum.Canceled+sum.Open+sum.Skipped+sum.Paused+sum.Closed+sum.Unknown {
		m.w.fail("ledger of %s: %d rows have the totals %+v", id, len(ledger.Rows), *sum)
	}
}

func describeRow(row api.LedgerRow) string {
	switch row.Outcome {
	case api.LedgerCompleted, api.LedgerRerun, api.LedgerBackfilled:
		return describeRuns(len(row.Runs)+row.MoreRuns, true)
	case api.LedgerFailed, api.LedgerCanceled:
		return describeRuns(len(row.Runs)+row.MoreRuns, false)
	case api.LedgerSkipped:
		return row.Outcome + " " + row.Reason
	}
	return row.Outcome
}

func describeRuns(count int, succeeded bool) string {
	return fmt.Sprintf("%d runs, succeeded: %t", count, succeeded)
}
