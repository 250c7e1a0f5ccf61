package runcmd

import (
	"context"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/node/api"
)

func runFilterFlags() []cli.Flag {
	return []cli.Flag{
		cmdkit.TextFlag("status", "`STATUS`: Queued, Processing, Completed, Failed or Canceled"),
		cmdkit.TextFlag("trigger", "of the trigger `NAME_OR_ID`"),
		cmdkit.TextFlag("item", "of the item `NAME_OR_ID`"),
		cmdkit.TextFlag("function", "of the function `NAME_OR_ID`"),
		cmdkit.TextFlag("running-user", "that ran as the user `NAME_OR_ID`"),
		cmdkit.TextFlag("name", "whose name contains `TEXT`"),
		crud.KeyFilterFlag(),
		cmdkit.TextFlag("rule", "whose item the rule `NAME_OR_ID` has made"),
		cmdkit.TextFlag("since", "created since `TIME`, or a duration ago such as 12h"),
		cmdkit.TextFlag("until", "created before `TIME`, or a duration ago such as 12h"),
		cmdkit.TextFlag("ended-since", "that ended since `TIME`, or a duration ago such as 12h"),
		cmdkit.TextFlag("ended-until", "that ended before `TIME`, or a duration ago such as 12h"),
		crud.ExpiredFlag(),
		cmdkit.BoolFlag("waiting", "that wait in a step: for a time, a signal or calls"),
		cmdkit.TextFlag("approver", "whose present wait names the user `ID` in by"),
		cmdkit.TextFlag("called-by", "that steps of the run `NAME_OR_ID` have started"),
		cmdkit.BoolFlag("untriggered", "of items and calls, not of triggers"),
		cmdkit.BoolFlag("in-stats", "that run stats counts: no canceled runs, repetitions and tries"),
		cmdkit.TextFlag("retry-of", "that repeat the run `ID`"),
		cmdkit.TextFlag("batch", "that one retry-many started: the `BATCH` that it printed"),
		cmdkit.BoolFlag("unresolved", "that failed and still need attention"),
		cmdkit.TextFlag("failure", "that need attention and failed with the same function and error as the run `ID`"),
	}
}

func listRuns(ctx context.Context, s *cmdkit.Session, page api.List) (any, error) {
	in, err := runFilter(ctx, s, page)
	if err == nil {
		in.Where, err = crud.Where(s.Line)
	}
	return in, err
}

func runFilter(ctx context.Context, s *cmdkit.Session, page api.List) (api.RunList, error) {
	in := api.RunList{
		List: page, Name: s.Line.Flags.String("name"), Status: s.Line.Status(), Function: s.Line.Ref("function"), RunningUser: s.Line.Ref("running-user"),
		Since: s.Line.Time("since"), Until: s.Line.Time("until"), Untriggered: s.Line.Flags.Bool("untriggered"), InStats: s.Line.Flags.Bool("in-stats"), RetryOf: s.Line.Flags.String("retry-of"), Batch: s.Line.Flags.String("batch"),
		EndedSince: s.Line.Time("ended-since"), EndedUntil: s.Line.Time("ended-until"), ExpiredSince: s.Line.Time("expired-since"),
		Unresolved: s.Line.Flags.Bool("unresolved"), Failure: s.Line.Flags.String("failure"), Data: s.Line.Flags.Bool("data"),
		Key: s.Line.Key(), Rule: s.Line.Ref("rule"), Waiting: s.Line.Flags.Bool("waiting"), Approver: s.Line.Flags.String("approver"),
	}
	err := s.Line.RefuseEmpty()
	if err != nil {
		return in, err
	}
	if s.Line.Flags.IsSet("trigger") {
		if in.Trigger, err = s.Conn.ID(ctx, "trigger", s.Line.Flags.String("trigger")); err != nil {
			return in, err
		}
	}
	if s.Line.Flags.IsSet("called-by") {
		if in.CalledBy, err = runOrItem(ctx, s, s.Line.Flags.String("called-by")); err != nil {
			return in, err
		}
	}
	if s.Line.Flags.IsSet("item") {
		in.Item, err = s.Conn.ID(ctx, "item", s.Line.Flags.String("item"))
	}
	return in, err
}
