package ledger_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query/ledger"
)

// otherRuns returns the warning of a backfill of the missing times of one day.
func (w *world) otherRuns(day string) (warning string) {
	w.must(w.read(func(l *ledger.Ledger) (err error) {
		missing, err := l.Missing(w.t.Context(), day, day)
		if err == nil {
			warning = missing.Warning()
		}
		return err
	}))
	return warning
}

func TestTheRerunOfALaterRunByHandIsListedAndNamed(t *testing.T) {
	w := newWorld(t, daily+`,"active":false`)
	w.until("03-05 12:00")
	manual := w.newRun()
	w.do(command.NewRunTrigger(w.by(), api.TriggerRun{ID: triggerID}, manual))
	w.end(manual, true)
	failed := w.rerun(manual)
	w.end(failed, true)
	if got := w.otherRuns("2026-03-02"); got != "" {
		t.Errorf("failed runs are named: %s", got)
	}

	paid := w.rerun(failed)
	w.end(paid, false)
	if got := w.otherRuns("2026-03-02"); !strings.HasSuffix(got, ": "+paid+" (manually at 2026-03-05 12:00:00 UTC)") {
		t.Errorf("got %q", got)
	}
	if got := w.ledger().Manual; len(got) != 3 || got[2].ID != paid || got[2].Kind != api.LedgerRunRerun {
		t.Errorf("%+v", got)
	}

	w.until("03-09 12:00")
	if got := w.otherRuns("2026-03-09"); got != "" {
		t.Errorf("a much earlier run is named: %s", got)
	}
}

func TestMissingNamesABackfillUnderALaterSchedule(t *testing.T) {
	w := newWorld(t, `"cron_schedule":"0 9 1 * *","active":false`)
	w.until("03-10 12:00")
	w.change(`"cron_schedule":"0 9 5 * *","active":true`)
	w.backfill("2026-03-01", "")

	if got := w.otherRuns("2026-03-01"); !strings.Contains(got, "(backfill for 2026-03-05 09:00:00 UTC)") {
		t.Errorf("got %q", got)
	}
}
