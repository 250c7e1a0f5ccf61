package itemcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/web/reconcile"
)

type createManyOptions struct {
	due         dueOptions
	sheet       sheetOptions
	list        listOptions
	dryRun      bool
	strictTypes bool
	textCells   bool
}

// createItems is item create-many. It sends a large file in parts.
func createItems() cmdkit.Command {
	var opts createManyOptions
	return cmdkit.Command{
		Name: "create-many", Usage: "create the scheduled items in a CSV, .xlsx or JSON file", Argument: "[FILE]",
		Example: `belfry item create-many leads.csv
belfry item create-many visits.xlsx --function remind --column Date=due --column Time=due \
    --column E-Mail=data.to --offset '1 day before' --time-zone Europe/Berlin --dry-run
belfry item create-many invoices.csv --function remind --list invoices --identify Number \
    --skip Status=paid --cancel-missing
echo '[{"name": "greet", "run_date_time": "2099-12-24T18:00:00Z", "function": "hello"}]' | belfry item create-many -`,
		Notes: `FILE is CSV, an .xlsx workbook, a JSON array or JSON lines; - is standard input.

The fields of an item are name, run_date_time or after, and function, and if needed description,
time_zone, key, again, automation, running_user, priority, retry, start_within and id. data.KEY is
the argument KEY, and data has arguments as JSON. In flags, due is short for run_date_time.

With --function, --automation, --column or --set, a sheet may have any columns. Name a column by its
header or its number; COLUMN= leaves it out. A date and a time of day may both set due. Without
these flags, the first line names the fields.

A cell takes the type of its parameter's annotation, and a cell that does not fit refuses its row.
With --text-cells, all cells stay strings.

For a sheet that you keep and correct, name it with --list, and say with --identify which columns
identify a row. Each import then adds the new rows, and replaces the queued items of changed ones.
Nothing that has run runs again. --dry-run shows what would change.

Without --list, Belfry recognizes a row by its content, so a changed row is a new one.

Each item is stored or refused separately. After a failure, run the same command again: Belfry
then stores only the missing items.

If an item was due more than a day ago, nothing is stored: its year may be wrong. To run such
items at once, add --overdue.

To store the same file a second time, add --request-id with an id of your choice. Each id
stores the file once.`,
		Flags: append(slices.Concat(opts.sheet.flags(), opts.list.flags()),
			opts.due.zoneFlag("times without an offset", "UTC on a machine in UTC"),
			bind.Bool(&opts.strictTypes, "strict-types", "store no row at all if a cell does not fit the type of its parameter"),
			bind.Bool(&opts.textCells, "text-cells", "pass the cells of data.KEY as strings, whatever the types of their parameters"),
			opts.due.overdueFlag(),
			bind.Bool(&opts.dryRun, "dry-run", "print how the rows differ from the stored items, and store nothing"),
		),
		Run: opts.run,
	}
}

func (o *createManyOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if o.textCells && o.strictTypes {
		return input.Usagef("--text-cells converts no cell, so --strict-types has nothing to check: leave one out")
	}

	f, err := o.read(ctx, s)
	if err != nil {
		return err
	}

	if err := o.review(s, f); err != nil {
		return err
	}
	if f.ReadAsUTC && !isInUTC(s.Term.Now()) {
		return errZoneMissing("a time in " + f.path)
	}

	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	s.Term.Progress("comparing %s with the stored items", f.path)
	plan, err := reconcile.Compare(ctx, c, s.Term.Now(), f.in, f.File, o.list.choices)
	s.Term.EndProgress()
	if err != nil {
		return fmt.Errorf("nothing was stored, because the stored items cannot be read: %w", err)
	}

	for _, note := range plan.Notes {
		s.Term.Note("%s", render.Printable(note))
	}

	if err := o.list.ask(ctx, s, f, plan.Question, o.dryRun); err != nil {
		return err
	}
	if o.dryRun {
		return printPreview(s, f, plan)
	}

	results := &itemResults{file: f, term: s.Term, json: s.JSON}

	tally, err := results.store(ctx, c, plan)
	if f.ReadAsUTC && tally.New > 0 && f.in.List == "" {
		s.Term.Note("times without an offset were read as UTC: if they are local, cancel these items before you run the command again with --time-zone")
	}
	return err
}

func (o *createManyOptions) read(ctx context.Context, s *cmdkit.Session) (file, error) {
	path := s.Arg()
	if path == "" {
		return file{}, input.Usagef("create-many needs one FILE: see belfry item create-many --help")
	}

	cfg, err := s.Conn.Config()
	if err != nil {
		return file{}, err
	}

	s.Term.Progress("reading %s", path)
	defer s.Term.EndProgress()
	return input.UntilInterrupted(ctx.Done(), func() (file, error) { return o.readFile(ctx, s, path, cfg.WithDefaults().User) })
}
