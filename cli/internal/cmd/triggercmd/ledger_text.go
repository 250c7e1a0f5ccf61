package triggercmd

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// ledgerText shows the rows of a ledger while its pages arrive, and everything else after them.
type ledgerText struct {
	first, last api.Ledger
	zone        *time.Location // nil before the first page
	rows        int
	manual      []api.LedgerRun
	changes     []api.LedgerChange
}

// add returns the rows of a page.
func (l *ledgerText) add(page api.Ledger) (text string) {
	if l.zone == nil {
		zone, _ := time.LoadLocation(page.TimeZone) // the heading names the zone that is used
		l.zone = cmp.Or(zone, time.UTC)
		l.first = page
		text = l.heading()
	}

	l.last = page
	l.manual = append(l.manual, page.Manual...)
	l.changes = append(l.changes, page.Changes...)
	l.rows += len(page.Rows)
	if len(page.Rows) == 0 {
		return text
	}

	return text + render.Table([]render.Column[api.LedgerRow]{
		{Head: "DUE", Cell: func(r api.LedgerRow) string { return l.local(r.Time) }},
		{Head: "OUTCOME", Cell: func(r api.LedgerRow) string { return r.Outcome }},
		{Head: "BY", Cell: func(r api.LedgerRow) string { return r.By }},
		{Head: "RUN", Cell: func(r api.LedgerRow) string { return r.Run }},
		{Head: "VERSION", Cell: func(r api.LedgerRow) string { return unlessZero(uint64(r.FunctionVersion)) }},
		{Head: "SEQ", Cell: func(r api.LedgerRow) string { return unlessZero(r.Seq) }},
		{Head: "NOTE", Cell: l.note},
	}, page.Rows, l.rows == len(page.Rows))
}

// local uses the trigger's zone, since the days of the period and of its calendar are those of that zone.
func (l *ledgerText) local(t eventlog.Time) string { return t.Std().In(l.zone).Format(time.DateTime) }

func (l *ledgerText) heading() string {
	text := fmt.Sprintf("%s from %s to %s, times in %s\n", render.Printable(render.NameOrID(l.first.Trigger)), l.local(l.first.From), l.local(l.first.To), l.zone)
	if u := l.first.Unknown; u != nil {
		text += fmt.Sprintf("unknown from %s to %s: that is before the retained history\n", l.local(u.From), l.local(u.To))
	}
	for _, id := range l.first.Namesakes {
		text += fmt.Sprintf("a deleted schedule had the same name: belfry trigger ledger %s --from %v --to %v\n", id, l.first.From, l.first.To)
	}
	return text + "\n"
}

func (l *ledgerText) note(r api.LedgerRow) string {
	var notes []string
	if r.Missing {
		notes = append(notes, "missing")
	}
	if r.Reason != "" && r.Reason != r.Outcome {
		notes = append(notes, "not started by the schedule: "+r.Reason)
	}
	if r.MovedTo != 0 {
		notes = append(notes, "moved to "+l.local(r.MovedTo))
	}
	if r.Unplanned {
		notes = append(notes, "due only by a backfill")
	}

	if r.TimeZone != "" {
		notes = append(notes, "then in "+r.TimeZone)
	}
	if r.Doubt != nil {
		notes = append(notes, "may have been done: "+strings.TrimSpace(r.Doubt.Run+" "+r.Doubt.Reason))
	}

	var runs []string
	for _, run := range r.Runs {
		if run.ID == r.Run && run.Started != 0 {
			notes = append(notes, "ran "+l.ran(run))
		}
		runs = append(runs, strings.ToLower(run.Status))
	}
	if len(runs) > 1 {
		notes = append(notes, fmt.Sprintf("%d runs: %s", len(runs)+r.MoreRuns, strings.Join(runs, ", ")))
	}

	if r.Note != "" {
		notes = append(notes, r.Note)
	}
	return strings.Join(notes, "; ")
}

// ran says when a run began and ended.
func (l *ledgerText) ran(r api.LedgerRun) string {
	switch {
	case r.Started == 0:
		return ""
	case r.Finished == 0:
		return "since " + l.local(r.Started)
	}

	day := r.Started.Std().In(l.zone).Format(time.DateOnly)
	return l.local(r.Started) + " to " + strings.TrimPrefix(l.local(r.Finished), day+" ")
}

// end returns the totals, the runs by hand, the changes and the seal.
func (l *ledgerText) end() (text string) {
	if l.rows > 0 {
		text = "\n"
	}
	if l.first.Totals != nil {
		text += l.totals(*l.first.Totals)
	}

	if len(l.manual) > 0 {
		text += "\n" + render.Table([]render.Column[api.LedgerRun]{
			{Head: "RUN BY HAND", Cell: func(r api.LedgerRun) string { return l.local(r.Created) }},
			{Head: "KIND", Cell: func(r api.LedgerRun) string { return r.Kind }},
			{Head: "STATUS", Cell: func(r api.LedgerRun) string { return r.Status }},
			{Head: "BY", Cell: func(r api.LedgerRun) string { return r.By }},
			{Head: "RUN", Cell: func(r api.LedgerRun) string { return r.ID }},
			{Head: "VERSION", Cell: func(r api.LedgerRun) string { return unlessZero(uint64(r.FunctionVersion)) }},
			{Head: "SEQ", Cell: func(r api.LedgerRun) string { return unlessZero(r.Seq) }},
			{Head: "RAN", Cell: l.ran},
		}, l.manual, true)
	}
	if len(l.changes) > 0 {
		text += "\n" + l.changeTable()
	}

	if hidden := l.first.Hidden; len(hidden) > 0 {
		text += "\nhidden for your role: " + render.Printable(strings.Join(hidden, ", ")) + "\n"
	}
	if l.last.Seal != "" {
		text += "\nseal " + render.Printable(l.last.Seal) + "\n"
	}
	return text
}

func (l *ledgerText) totals(t api.LedgerTotals) string {
	var parts []string
	for _, total := range []struct {
		outcome string
		count   int
	}{
		{api.LedgerCompleted, t.Completed}, {api.LedgerRerun, t.Rerun}, {api.LedgerBackfilled, t.Backfilled}, {api.LedgerFailed, t.Failed},
		{api.LedgerCanceled, t.Canceled}, {api.LedgerOpen, t.Open}, {api.LedgerSkipped, t.Skipped}, {api.LedgerPaused, t.Paused},
		{api.LedgerClosed, t.Closed}, {api.LedgerUnknown, t.Unknown}, {api.LedgerAssigned, t.Assigned}, {api.LedgerWaived, t.Waived},
	} {
		if total.count > 0 {
			parts = append(parts, fmt.Sprint(total.count, " ", total.outcome))
		}
	}

	text := "no rows\n"
	if t.Rows > 0 {
		text = fmt.Sprintf("%s = %s\n%d succeeded, %d missing, %d completed more than once\n",
			render.Count(t.Rows, "time"), strings.Join(parts, " + "), t.Succeeded, t.Missing, t.Duplicated)
	}
	if t.Until != 0 {
		text += fmt.Sprintf("these totals end at %s: --csv counts the whole period\n", l.local(t.Until))
	}
	return text
}

// changeTable has a line for each field. It shortens no value, since two values may differ only at their end.
func (l *ledgerText) changeTable() string {
	rows := [][]string{{"CHANGED", "BY", "SEQ", "WHAT"}}
	below := [][]string{nil}
	for _, c := range l.changes {
		what := fmt.Sprintf("%s %q %s", c.Entity, c.Name, strings.ReplaceAll(c.Verb, "_", " "))
		rows = append(rows, []string{l.local(c.Time), render.Printable(c.By), unlessZero(c.Seq), what})

		var fields []string
		for _, f := range c.Fields {
			fields = append(fields, render.Printable(f.Field+fieldValues(c, f)))
		}
		below = append(below, fields)
	}
	return render.AlignAbove(rows, below)
}

func fieldValues(c api.LedgerChange, f api.LedgerField) string {
	ofTask := describe.TaskFieldChanges(f.Field, f.Old, f.New)

	switch {
	case ofTask != "":
		return ": " + render.Printable(ofTask)
	case f.Omitted:
		return fmt.Sprintf(": see belfry audit at %s --seq %d", c.ID, c.Seq)
	case c.Verb == "updated":
		return ": " + cmp.Or(string(f.Old), "none") + " -> " + cmp.Or(string(f.New), "none")
	}
	return ": " + string(f.New)
}

func unlessZero(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}
