package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func itemVerbs() verb {
	n := itemEntity()
	return group("item", n.kind.About,
		createItem(n),
		createItems(),
		orKey(n.get()),
		n.list(append(itemFilterFlags(), expiredFlag(), whereFlag(), textFlag("order", "`due` for those that run next first, instead of the newest")), listItems),
		n.count(append(itemFilterFlags(), expiredFlag(), whereFlag()), listItems),
		orKey(n.update()),
		orKey(n.cancel("cancel one item before its run starts")),
		cancelItems(),
		moveItems(),
	)
}

func itemFilterFlags() []cli.Flag {
	return []cli.Flag{
		textFlag("status", "`STATUS`: Queued, Processing, Completed, Failed or Canceled"),
		textFlag("function", "of the function `NAME_OR_ID`"),
		textFlag("running-user", "that run as the user `NAME_OR_ID`"),
		textFlag("name", "whose name contains `TEXT`"),
		keyFilterFlag(),
		textFlag("rule", "that the rule `NAME_OR_ID` has made"),
		textFlag("due-after", "due at `TIME` or later; 12h is 12 hours ago, +12h in 12 hours"),
		textFlag("due-before", "due before `TIME`; 12h is 12 hours ago, +12h in 12 hours"),
	}
}

func expiredFlag() cli.Flag {
	return textFlag("expired-since", "that missed their start_within since `TIME`, or a duration ago such as 12h, and were not rerun")
}

func itemFilter(line *commandLine) api.ItemFilter {
	return api.ItemFilter{
		Status: line.status(), Function: line.ref("function"), RunningUser: line.ref("running-user"), Name: line.flags.String("name"),
		Key: line.key(), Rule: line.ref("rule"), DueAfter: line.time("due-after"), DueBefore: line.time("due-before"),
	}
}

func listItems(_ context.Context, s *session, page api.List) (any, error) {
	where, err := s.line.where()
	in := api.ItemList{List: page, ItemFilter: itemFilter(s.line), Order: s.line.flags.String("order"), Where: where, ExpiredSince: s.line.time("expired-since")}
	return in, cmp.Or(err, s.line.refuseEmpty())
}

func itemEntity() entity[api.Item] {
	n := entityOf(eventlog.EntityItem, cells[api.Item]{
		"ERROR": func(i api.Item) string {
			return orHidden(why(i.Error, i.CanceledBy, i.CancelReason), "error", i.Hidden)
		},
	}, flags{"key": nil /* only a create sets it */, "run_date_time": {
		textField("at", "when to run: a `TIME` such as 2099-12-24T18:00:00Z, in UTC unless it has an offset").as("run_date_time").by(readAt),
		{Flag: zoneOfTimes("--at"), value: needsAt},
		textField("in", "when to run, from now: a `DURATION` such as 90s, 1h30m or 3d").as("after").by(readIn),
		{Flag: overdueFlag(), value: func(*session, string) (any, error) { return nil, nil }}, // readAt looks at it
	}})
	n.keyOf = func(i api.Item) string { return i.Key }
	n.waitOf = func(i api.Item) *api.Wait { return i.Waiting }
	n.heldOf = func(i api.Item) *api.Held { return i.Held }
	n.inWords = func(i api.Item) map[string]string {
		shown := waitFields(i.Waiting, i.Held)
		shown["cold_start"] = coldStartInWords(i.ColdStart)
		return shown
	}
	n.hint = func(i api.Item) string {
		if i.Waiting == nil {
			return ""
		}
		return "to see its steps: belfry run get " + i.Run
	}
	return n
}

// readIn leaves the time to Belfry, so that a repeated command is the same request.
func readIn(s *session, flag string) (any, error) {
	d, err := s.line.duration(flag)
	return eventlog.Duration(d).String(), err
}

// why returns the error of an item or a run, or who canceled it.
func why(failed *eventlog.Error, canceledBy, reason string) string {
	switch {
	case canceledBy != "" && reason != "":
		return "by " + canceledBy + ": " + reason
	case canceledBy != "":
		return "by " + canceledBy
	case failed != nil:
		return failed.Type + ": " + failed.Message
	}
	return ""
}

// needsAt refuses --time-zone without --at, which readAt reads with it.
func needsAt(s *session, flag string) (any, error) {
	if !s.line.flags.IsSet("at") {
		return nil, usagef("--%s is that of --at: give both", flag)
	}
	return nil, nil
}

func readAt(s *session, flag string) (any, error) {
	if s.line.flags.IsSet("in") {
		return nil, usagef("--at and --in are both given: keep one")
	}
	at, err := localTime(s, flag)
	if err != nil {
		return nil, err
	}
	if err := s.line.checkDue(at); err != nil {
		return nil, usagef("--at: %v", err)
	}
	return at, nil
}

// overdueMax is how long ago an item may have been due without --overdue. An older time is
// probably a typing error in the year or the month.
const overdueMax = 24 * time.Hour

func overdueFlag() cli.Flag {
	return boolFlag("overdue", "accept items that were due more than a day ago, and run them at once")
}

// checkDue returns an error if a time is more than overdueMax ago.
func (l *commandLine) checkDue(at string) error {
	due, err := command.ParseTime("", at)
	if err != nil || l.flags.Bool("overdue") {
		return nil // Belfry checks the format
	}
	if ago := l.now().Sub(due.Std()); ago > overdueMax {
		return fmt.Errorf("%s was %s ago: correct the time, or add --overdue to run it at once", at, formatSpan(ago))
	}
	return nil
}

func createItem(n entity[api.Item]) verb {
	n.fields = append(slices.Clip(n.fields),
		textField("key", "your own `KEY` for it, such as lead/42/follow-up: no other open item or run has it").by(readKey), textField("again", againHelp))
	return n.started("item", verb{
		name: "create", usage: n.kind.CreateHelp, example: n.example("create"), flags: append(flagsOf(n.fields), n.idFlag()), required: []string{"name"},
	}, func(ctx context.Context, s *session) (any, error) {
		item, err := readFields(s, n.fields)
		if err == nil {
			err = needsTarget("item")(ctx, s, item)
		}
		if err == nil && item["run_date_time"] == nil && item["after"] == nil {
			err = usagef("create needs --at or --in: see belfry item create --help")
		}
		if err == nil && s.line.flags.IsSet("id") {
			item["id"] = s.line.flags.String("id")
		}
		return item, err
	})
}
