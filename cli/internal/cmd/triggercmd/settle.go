package triggercmd

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

type settleOptions struct {
	request api.TriggerSettle
	waive   string
}

func settleTrigger() cmdkit.Command {
	var opts settleOptions
	in := &opts.request
	return cmdkit.Command{
		Name: "settle", Usage: "say that a missing due time needs no run: assign the run that did its work, or waive it", Argument: "NAME_OR_ID",
		Example: `belfry trigger settle Payroll --time 2026-11-03 --run run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE
belfry trigger settle Payroll --time 2026-11-04 --waive "paid at the bank's counter"
belfry trigger settle Payroll --time 2026-11-04 --undo`,
		Notes: "A time without an offset is in the schedule's time zone. The ledger shows who has settled a time.",
		Flags: bind.Flags{
			bind.String(&in.Time, "time", "the due `TIME` as trigger ledger shows it, or a date with one due time"),
			bind.String(&in.Run, "run", "the `ID` of a completed run that has done the work"),
			bind.String(&in.Reason, "reason", "with --run: a `TEXT` for the ledger"),
			bind.String(&opts.waive, "waive", "waive the due time for this `REASON`"),
			bind.Bool(&in.Undo, "undo", "take the settlement back"),
		},
		Run: opts.run,
	}
}

func (o *settleOptions) run(ctx context.Context, s *cmdkit.Session) (err error) {
	in := o.request
	switch {
	case in.Time == "":
		return input.Usagef("settle needs --time: see belfry trigger settle --help")
	case in.Run == "" && o.waive == "" && !in.Undo:
		return input.Usagef("settle needs --run, --waive or --undo: see belfry trigger settle --help")
	case o.waive != "" && (in.Run != "" || in.Reason != "" || in.Undo):
		return input.Usagef("--waive takes the place of --run, --reason and --undo: leave those out")
	}

	in.Reason = cmp.Or(o.waive, in.Reason)
	in.ID, err = s.Conn.Target(ctx, "trigger", s.Arg())
	if err != nil {
		return err
	}

	return cmdkit.AskAndPrint(ctx, s, "trigger", "settle", in, func(row api.LedgerRow) error {
		outcome := row.Outcome
		if row.Missing {
			outcome = "missing"
		}
		return s.Term.Print("the due time ", render.Time(row.Time), " is ", outcome, "\n")
	})
}
