package csvexport

import (
	"strconv"

	"github.com/belfryhq/belfry/node/api"
)

// totals count the rows of the file. Those of the first page may differ: they are bounded, and runs end between pages.
type totals map[string]int

func (t totals) add(row api.LedgerRow) {
	t[row.Outcome]++
	t["rows"]++
	if row.Missing {
		t["missing"]++
	}
	if completions(row) > 1 {
		t["duplicated"]++
	}
}

// lines returns a total for each outcome, and then the sums across outcomes.
func (t totals) lines() (lines []line) {
	add := func(record, what string, count int) {
		lines = append(lines, line{record: record, what: what, count: strconv.Itoa(count)})
	}

	for _, outcome := range []string{
		api.LedgerCompleted, api.LedgerRerun, api.LedgerBackfilled, api.LedgerFailed, api.LedgerCanceled,
		api.LedgerOpen, api.LedgerSkipped, api.LedgerPaused, api.LedgerClosed, api.LedgerUnknown, api.LedgerAssigned, api.LedgerWaived,
	} {
		add("total", outcome, t[outcome])
	}

	add("summary", "rows", t["rows"])
	add("summary", "succeeded", t[api.LedgerCompleted]+t[api.LedgerRerun]+t[api.LedgerBackfilled]+t[api.LedgerAssigned])
	add("summary", "missing", t["missing"])
	add("summary", "duplicated", t["duplicated"])
	return lines
}

func completions(row api.LedgerRow) (n int) {
	for _, run := range row.Runs {
		if run.Status == string(api.Completed) && run.Successor == "" {
			n++
		}
	}
	return n
}
