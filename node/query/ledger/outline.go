package ledger

import (
	"context"
	"iter"

	"github.com/belfryhq/belfry/node/api"
)

// Outline visits the rows of a period with only Time, MovedTo and Missing, so it reads no whole runs. It ends early with ctx.
func (l *Ledger) Outline(ctx context.Context, period api.LedgerPeriod) iter.Seq[api.LedgerRow] {
	period.To = l.past.rowsUpTo(period.To) // callers know due times

	return func(yield func(api.LedgerRow) bool) {
		for s := range l.slots(ctx, period) {
			row := api.LedgerRow{Time: s.time, Missing: s.isMissing(l.now)}
			if s.due != s.time {
				row.MovedTo = s.due
			}

			if !yield(row) {
				return
			}
		}
	}
}
