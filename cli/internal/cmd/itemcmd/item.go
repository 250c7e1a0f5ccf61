package itemcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/describe"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// Command is belfry item.
func Command() cmdkit.Command {
	n := Entity()
	return cmdkit.Group("item", n.Kind.About,
		createItem(n),
		createItems(),
		crud.OrKey(n.Get()),
		n.List(append(itemFilterFlags(), crud.ExpiredFlag(), crud.WhereFlag(), cmdkit.TextFlag("order", "`due` for those that run next first, instead of the newest")), listItems),
		n.Count(append(itemFilterFlags(), crud.ExpiredFlag(), crud.WhereFlag()), listItems),
		crud.OrKey(n.Update()),
		crud.OrKey(n.Cancel("cancel one item before its run starts")),
		cancelItems(),
		moveItems(),
	)
}

func itemFilterFlags() []cli.Flag {
	return []cli.Flag{
		cmdkit.TextFlag("status", "`STATUS`: Queued, Processing, Completed, Failed or Canceled"),
		cmdkit.TextFlag("function", "of the function `NAME_OR_ID`"),
		cmdkit.TextFlag("running-user", "that run as the user `NAME_OR_ID`"),
		cmdkit.TextFlag("name", "whose name contains `TEXT`"),
		crud.KeyFilterFlag(),
		cmdkit.TextFlag("rule", "that the rule `NAME_OR_ID` has made"),
		cmdkit.TextFlag("due-after", "due at `TIME` or later; 12h is 12 hours ago, +12h in 12 hours"),
		cmdkit.TextFlag("due-before", "due before `TIME`; 12h is 12 hours ago, +12h in 12 hours"),
	}
}

func itemFilter(line *cmdkit.CommandLine) api.ItemFilter {
	return api.ItemFilter{
		Status: line.Status(), Function: line.Ref("function"), RunningUser: line.Ref("running-user"), Name: line.Flags.String("name"),
		Key: line.Key(), Rule: line.Ref("rule"), DueAfter: line.Time("due-after"), DueBefore: line.Time("due-before"),
	}
}

func listItems(_ context.Context, s *cmdkit.Session, page api.List) (any, error) {
	where, err := crud.Where(s.Line)
	in := api.ItemList{List: page, ItemFilter: itemFilter(s.Line), Order: s.Line.Flags.String("order"), Where: where, ExpiredSince: s.Line.Time("expired-since")}
	return in, cmp.Or(err, s.Line.RefuseEmpty())
}

// Entity describes how items are shown.
func Entity() crud.Entity[api.Item] {
	n := crud.Of(eventlog.EntityItem, crud.Cells[api.Item]{
		"ERROR": func(i api.Item) string {
			return render.OrHidden(describe.Why(i.Error, i.CanceledBy, i.CancelReason), "error", i.Hidden)
		},
	}, crud.Flags{"key": nil /* only a create sets it */, "run_date_time": {
		crud.TextField("at", "when to run: a `TIME` such as 2099-12-24T18:00:00Z, in UTC unless it has an offset").As("run_date_time").By(readAt),
		{Flag: zoneOfTimes("--at"), Value: needsAt},
		crud.TextField("in", "when to run, from now: a `DURATION` such as 90s, 1h30m or 3d").As("after").By(readIn),
		{Flag: overdueFlag(), Value: func(*cmdkit.Session, string) (any, error) { return nil, nil }}, // readAt looks at it
	}})
	n.KeyOf = func(i api.Item) string { return i.Key }
	n.WaitOf = func(i api.Item) *api.Wait { return i.Waiting }
	n.HeldOf = func(i api.Item) *api.Held { return i.Held }
	n.InWords = func(i api.Item) map[string]string {
		shown := describe.WaitFields(i.Waiting, i.Held)
		shown["cold_start"] = describe.ColdStart(i.ColdStart)
		return shown
	}
	n.Hint = func(i api.Item) string {
		if i.Waiting == nil {
			return ""
		}
		return "to see its steps: belfry run get " + i.Run
	}
	return n
}

// readIn leaves the time to Belfry, so that a repeated command is the same request.
func readIn(s *cmdkit.Session, flag string) (any, error) {
	d, err := s.Line.Duration(flag)
	return eventlog.Duration(d).String(), err
}

// needsAt refuses --time-zone without --at, which readAt reads with it.
func needsAt(s *cmdkit.Session, flag string) (any, error) {
	if !s.Line.Flags.IsSet("at") {
		return nil, cmderr.Usagef("--%s is that of --at: give both", flag)
	}
	return nil, nil
}

func readAt(s *cmdkit.Session, flag string) (any, error) {
	if s.Line.Flags.IsSet("in") {
		return nil, cmderr.Usagef("--at and --in are both given: keep one")
	}
	at, err := localTime(s, flag)
	if err != nil {
		return nil, err
	}
	if err := checkDue(s.Line, at); err != nil {
		return nil, cmderr.Usagef("--at: %v", err)
	}
	return at, nil
}

// overdueMax is how long ago an item may have been due without --overdue. An older time is
// probably a typing error in the year or the month.
const overdueMax = 24 * time.Hour

func overdueFlag() cli.Flag {
	return cmdkit.BoolFlag("overdue", "accept items that were due more than a day ago, and run them at once")
}

// checkDue returns an error if a time is more than overdueMax ago.
func checkDue(l *cmdkit.CommandLine, at string) error {
	due, err := command.ParseTime("", at)
	if err != nil || l.Flags.Bool("overdue") {
		return nil // Belfry checks the format
	}
	if ago := l.Now().Sub(due.Std()); ago > overdueMax {
		return fmt.Errorf("%s was %s ago: correct the time, or add --overdue to run it at once", at, render.Span(ago))
	}
	return nil
}

func createItem(n crud.Entity[api.Item]) cmdkit.Command {
	n.Fields = append(slices.Clip(n.Fields),
		crud.TextField("key", "your own `KEY` for it, such as lead/42/follow-up: no other open item or run has it").By(crud.ReadKey), crud.TextField("again", crud.AgainHelp))
	return n.Started("item", cmdkit.Command{
		Name: "create", Usage: n.Kind.CreateHelp, Example: n.Example("create"), Unbound: append(crud.FlagsOf(n.Fields), n.IDFlag()), Required: []string{"name"},
	}, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		item, err := crud.ReadFields(s, n.Fields)
		if err == nil {
			err = crud.NeedsTarget("item")(ctx, s, item)
		}
		if err == nil && item["run_date_time"] == nil && item["after"] == nil {
			err = cmderr.Usagef("create needs --at or --in: see belfry item create --help")
		}
		if err == nil && s.Line.Flags.IsSet("id") {
			item["id"] = s.Line.Flags.String("id")
		}
		return item, err
	})
}
