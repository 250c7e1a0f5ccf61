package cli

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nuid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// cancelItems is item cancel-many.
func cancelItems() verb {
	return verb{
		name: "cancel-many", changesMany: true, usage: "cancel all queued items that match a filter",
		example: `belfry item cancel-many --function hello --due-before +1d --dry-run
belfry item cancel-many --name "christmas mail" --reason "wrong list"
belfry item cancel-many --key 'lead/42/*'`,
		flags: append(itemFilterFlags()[1:],
			textFlag("status", "only `STATUS` Queued is possible; without other filters, it cancels every queued item"),
			textFlag("reason", "`TEXT` for the history"),
			boolFlag("dry-run", "only count the items"),
			boolFlag("yes", "do not ask for confirmation", "y"),
		),
		do: func(ctx context.Context, s *session) error {
			in := api.CancelMany{ItemFilter: itemFilter(s.line), Reason: s.line.flags.String("reason")}
			return changeMany(ctx, s, !in.IsZero(), bulk{
				entity: "item", name: "cancel-many", verb: "cancel", done: "canceled", filters: "--function or --due-before", all: "queued item, give --status Queued",
				missed:  "the others have started meanwhile",
				request: func(dryRun bool, _ uint64) any { in.DryRun = dryRun; return in },
			})
		},
	}
}

// moveItems is item update-many.
func moveItems() verb {
	return verb{
		name: "update-many", changesMany: true, usage: "move all queued items that match a filter to another time",
		example: `belfry item update-many --function hello --by 1h --dry-run
belfry item update-many --name "christmas mail" --at 2099-12-23T18:00:00Z`,
		flags: append(itemFilterFlags()[1:],
			textFlag("status", "only `STATUS` Queued is possible; without other filters, it moves every queued item"),
			textFlag("at", "the new `TIME` of all of them"),
			zoneOfTimes("--at"),
			overdueFlag(),
			textFlag("by", "move each one by a `DURATION` such as 1h; -1h moves to earlier"),
			boolFlag("dry-run", "only count the items"),
			boolFlag("yes", "do not ask for confirmation", "y"),
		),
		do: func(ctx context.Context, s *session) error {
			at, err := localTime(s, "at")
			if err != nil {
				return err
			}
			in := api.UpdateMany{ItemFilter: itemFilter(s.line), Set: api.ItemMove{RunDateTime: at, By: s.line.flags.String("by")}}
			if (in.Set.RunDateTime == "") == (in.Set.By == "") {
				return usagef("update-many needs either --at or --by: see belfry item update-many --help")
			}
			if err := s.line.checkDue(in.Set.RunDateTime); err != nil {
				return usagef("--at: %v", err)
			}
			return changeMany(ctx, s, !in.IsZero(), bulk{
				entity: "item", name: "update-many", verb: "move", done: "moved", filters: "--function or --due-before", all: "queued item, give --status Queued",
				missed:  "the others have started meanwhile",
				request: func(dryRun bool, _ uint64) any { in.DryRun = dryRun; return in },
			})
		},
	}
}

// cancelRuns is run cancel-many.
func cancelRuns() verb {
	return verb{
		name: "cancel-many", changesMany: true, usage: "cancel all open runs that match a filter, and the items that have not begun",
		example: `belfry run cancel-many --key 'cust/1/*' --reason unsubscribed
belfry run cancel-many --function campaign --waiting --dry-run`,
		flags: append(runFilterFlags()[1:],
			textFlag("status", "only those with this `STATUS`: Queued or Processing"),
			textFlag("reason", "`TEXT` for the history"),
			boolFlag("dry-run", "only count the runs"),
			boolFlag("yes", "do not ask for confirmation", "y"),
		),
		do: func(ctx context.Context, s *session) error {
			filter, err := runFilter(ctx, s, api.List{})
			if err != nil {
				return err
			}
			in := api.CancelRuns{RunList: filter, Reason: s.line.flags.String("reason")}
			return changeMany(ctx, s, in.HasFilter(), bulk{
				entity: "run", name: "cancel-many", verb: "cancel", done: "canceled", filters: "--function or --key", all: "queued run and item, give --status Queued",
				missed:  "the others were told to stop and have not ended yet, see belfry run list --status Processing",
				request: func(dryRun bool, _ uint64) any { in.DryRun = dryRun; return in },
			})
		},
	}
}

// retryRuns is run retry-many.
func retryRuns() verb {
	return verb{
		name: "retry-many", changesMany: true, usage: "repeat the failed runs that match a filter and need attention, each with its own input, as new runs",
		example: `belfry run retry-many --ended-since 12h --dry-run
belfry run retry-many --function mail --since 2d
belfry run retry-many --ids run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE,run_01KAQ3V9M2Z8Y4T6R1W5X7C0DF`,
		flags: append(runFilterFlags()[1:],
			textFlag("status", "all runs with this `STATUS`: Failed, Canceled or Completed; by default, failed ones that need attention"),
			textFlag("ids", "only the runs `ID,ID,…`"),
			boolFlag("keep-steps", "keep the finished steps of each run, and go on where it failed"),
			boolFlag("dry-run", "only count the runs"),
			boolFlag("yes", "do not ask for confirmation", "y"),
		),
		do: func(ctx context.Context, s *session) error {
			filter, err := runFilter(ctx, s, api.List{})
			if err != nil {
				return err
			}
			in := api.RetryMany{RunList: filter, KeepSteps: s.line.flags.Bool("keep-steps")}
			if s.line.flags.IsSet("ids") {
				in.IDs = strings.FieldsFunc(s.line.flags.String("ids"), func(r rune) bool { return r == ',' || r == ' ' })
			}
			return changeMany(ctx, s, in.HasFilter(), bulk{
				entity: "run", name: "retry-many", verb: "retry", done: "retried", filters: "--function or --since", all: "failed run, give --status Failed",
				missed:  "the others were repeated or lost their function meanwhile, or the queue of their key is full: retry those later",
				request: func(dryRun bool, counted uint64) any { in.DryRun, in.Seq = dryRun, counted; return in },
			})
		},
	}
}

// bulk is a change of all items or runs that match a filter.
type bulk struct {
	entity, name, verb, done string
	filters, all             string // how to select some, and each
	missed                   string // why some that matched are not changed
	// request changes only what a dry run has counted, if that answered with a sequence.
	request func(dryRun bool, counted uint64) any
}

// bulkAnswer is the answer to any of the requests.
type bulkAnswer struct {
	Matched       int           `json:"matched"`
	Canceled      int           `json:"canceled"`
	Updated       int           `json:"updated"`
	Retried       int           `json:"retried"`
	Repeated      int           `json:"repeated"`
	Deleted       int           `json:"deleted"`
	Settled       int           `json:"settled"`
	Called        int           `json:"called"`
	Done          int           `json:"done"`
	StepsGone     int           `json:"steps_gone"`
	HistorySince  eventlog.Time `json:"history_since"`
	Left          int           `json:"left"`
	RepeatedBatch string        `json:"repeated_batch"`
	Batch         string        `json:"batch"`
	Seq           uint64        `json:"seq"` // of a dry run
	raw           jsontext.Value
}

func (a bulkAnswer) changed() int { return a.Canceled + a.Updated + a.Retried }

// noteLeftOut says which runs a request leaves out.
func noteLeftOut(term *terminal, a bulkAnswer) {
	if a.Left > 0 {
		term.note("%s left open: item cancel-many cancels only queued items, belfry run cancel-many cancels runs too", countOf(a.Left, "run"))
	}
	if a.Done > 0 {
		term.note("%s left out: completed in the newest code, so --keep-steps leaves nothing to do", countOf(a.Done, "run"))
	}
	if a.StepsGone > 0 {
		term.note("%s left out: a cut of history has removed what --keep-steps needs; without it, all their steps run again", countOf(a.StepsGone, "run"))
	}
	if a.Repeated > 0 {
		see := ""
		if a.RepeatedBatch != "" {
			see = ", see belfry run list --batch " + a.RepeatedBatch
		}
		term.note("%s left out: repeated before%s", countOf(a.Repeated, "run"), see)
		term.note("if a repetition was canceled, its failure stays: repeat it with belfry run retry, or close it with belfry run resolve")
	}
	if a.Settled > 0 {
		term.note("%s left out, see --status: a later run has completed, somebody is done with the failure, or it was a try or the call of a step", countOf(a.Settled, "run"))
		term.note("to rerun the failed calls of a step, rerun their caller with --keep-steps")
	}
	if a.Called > 0 {
		term.note("%s left out: the caller may make the same call again; rerun the caller with --keep-steps, or one call with belfry run retry", countOf(a.Called, "called run"))
	}
	if a.Deleted > 0 {
		term.note("%s left out: their function or user was deleted", countOf(a.Deleted, "run"))
	}
	term.noteHistory(a.HistorySince)
}

// changeMany asks a person first, then changes the items or runs.
func changeMany(ctx context.Context, s *session, filtered bool, b bulk) error {
	if !filtered {
		return usagef("%s needs a filter, such as %s: to %s every %s", b.name, b.filters, b.verb, b.all)
	}
	counted := uint64(0)
	if dry := s.line.flags.Bool("dry-run"); dry || s.term.isTerminal(s.term.in) && !s.line.flags.Bool("yes") {
		found, err := b.ask(ctx, s.conn, true, 0)
		if err != nil {
			return err
		}
		if dry || found.Matched == 0 {
			return printBulk(s, found, b.count(found.Matched)+" can be "+b.done)
		}
		noteLeftOut(s.term, found)
		if !s.term.confirm(ctx, b.verb+" "+b.count(found.Matched)+"?") {
			return fmt.Errorf("nothing was %s", b.done)
		}
		counted = found.Seq
	}
	sum, err := changeAll(ctx, s, b, counted)
	switch {
	case err != nil && sum.changed() > 0:
		return fmt.Errorf("%d of %s were %s, then: %w", sum.changed(), b.count(sum.Matched), b.done, err)
	case err != nil:
		return err
	case sum.changed() < sum.Matched:
		return printBulk(s, sum, fmt.Sprintf("%s %d of %s: %s", b.done, sum.changed(), b.count(sum.Matched), b.missed))
	}
	return printBulk(s, sum, b.done+" "+b.count(sum.changed()))
}

// changeAll repeats the request until no item is left, because one request changes only as many items as it
// can before its timeout. All have one id, so no item is changed twice, and each answer has the sum.
func changeAll(ctx context.Context, s *session, b bulk, counted uint64) (sum bulkAnswer, err error) {
	defer s.term.endProgress()
	ctx = client.WithRequestID(ctx, cmp.Or(s.conn.requestID, nuid.Next()))
	for {
		answer, err := b.ask(ctx, s.conn, false, counted)
		if err != nil {
			return sum, err
		}
		before := sum.changed()
		if sum = answer; sum.changed() == before || sum.changed() >= sum.Matched {
			return sum, nil
		}
		s.term.progress("%s %d of %d", b.done, sum.changed(), sum.Matched)
	}
}

func (b bulk) ask(ctx context.Context, conn *connection, dryRun bool, counted uint64) (bulkAnswer, error) {
	c, err := conn.client(ctx)
	if err != nil {
		return bulkAnswer{}, err
	}
	raw, err := c.Ask(ctx, b.entity, strings.ReplaceAll(b.name, "-", "_"), b.request(dryRun, counted))
	if err != nil {
		return bulkAnswer{}, err
	}
	answer, err := decode[bulkAnswer](raw)
	answer.raw = raw
	return answer, err
}

func printBulk(s *session, answer bulkAnswer, text string) error {
	if s.line.json() {
		return s.term.printJSON(answer.raw)
	}
	noteLeftOut(s.term, answer)
	if answer.Batch != "" && answer.changed() > 0 {
		text += ": see belfry run list --batch " + answer.Batch
	}
	return s.term.print(text, "\n")
}

func (b bulk) count(n int) string { return countOf(n, b.entity) }

func countItems(n int) string { return countOf(n, "item") }

func countOf(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return strconv.Itoa(n) + " " + noun + "s"
}
