package triggercmd

import (
	"context"
	"encoding/json/jsontext"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// ledgerPageRows is the largest page. It has a month of an hourly schedule.
const ledgerPageRows = 1000

type ledgerOptions struct {
	request  api.TriggerLedger
	all, csv bool
}

func ledgerOfTrigger() cmdkit.Command {
	var opts ledgerOptions
	return cmdkit.Command{
		Name: "ledger", Usage: "show the outcome of each due time of a schedule, with totals and changes", Argument: "NAME_OR_ID",
		Example: "belfry trigger ledger Payroll\nbelfry trigger ledger Payroll --from 2026-11-01 --to 2026-11-30 --csv > november.csv",
		Notes:   "Times without an offset are in the schedule's time zone. Both ends are inclusive. For a deleted schedule, give its id.",
		Flags: bind.Flags{
			bind.Time(&opts.request.From, "from", "the first `TIME` or date, or a duration ago such as 30d (default: the start of the month)"),
			bind.Time(&opts.request.To, "to", "the last `TIME`, or a duration ago; a date includes that whole day (default: now)"),
			bind.Bool(&opts.all, "all", "fetch all pages of 1000 rows; -o json prints one page per line"),
			bind.Bool(&opts.csv, "csv", "write the whole period as CSV, with the log checksum"),
		},
		Run: opts.run,
	}
}

func (o *ledgerOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if o.csv && s.JSON {
		return input.Usagef("--csv and -o json are both given: keep one")
	}

	id, err := s.Conn.ID(ctx, "trigger", s.Arg())
	if api.Is(err, api.NotFound) {
		return fmt.Errorf("%w; a deleted one needs its id: see belfry audit events --entity trigger --verbs deleted", err)
	}
	if err != nil {
		return err
	}

	in := o.request
	in.ID = id
	in.Limit = new(ledgerPageRows)
	if !o.csv {
		return o.print(ctx, s, in)
	}

	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}
	return c.ExportLedger(ctx, in, s.Term.DataOut())
}

func (o *ledgerOptions) print(ctx context.Context, s *cmdkit.Session, in api.TriggerLedger) error {
	var text ledgerText
	for raw, err := range client.Pages[jsontext.Value](ctx, s.Conn, "trigger.ledger", in) {
		if err != nil {
			return err
		}

		err = cmdkit.PrintResponse(s, raw, func(page api.Ledger) error { return s.Term.Print(text.add(page)) })
		if err != nil {
			return err
		}
		if !o.all {
			break
		}
	}

	if s.JSON {
		return nil
	}
	if text.last.Next != "" {
		defer s.Term.Note("there are more rows or changes: add --all")
	}
	return s.Term.Print(text.end())
}
