package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/describe"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry audit.
func Command() cmdkit.Command {
	return cmdkit.Group("audit", "the events: everything that has happened", auditEvents(), auditTail(), auditAt(), auditVerify(), auditSeal())
}

func auditFlags() []cli.Flag {
	return []cli.Flag{
		cmdkit.TextFlag("entity", "of this `KIND` of record: function, item, rule, message, …"),
		cmdkit.TextFlag("id", "of the record `ID`; with --entity also its name"),
		cmdkit.TextFlag("since", "since `TIME`, or a duration ago such as 2h"),
		cmdkit.TextFlag("after", "go on after this `PLACE`: that of an event (see -o json), or the one that the last page named"),
	}
}

func auditInput(ctx context.Context, s *cmdkit.Session) (api.AuditEvents, error) {
	id, err := auditID(ctx, s, s.Line.Flags.String("id"))
	return api.AuditEvents{Entity: s.Line.Flags.String("entity"), ID: id, Since: s.Line.Time("since"), After: s.Line.Flags.String("after")}, err
}

// auditID returns the id of a record. It accepts a name if --entity is given.
func auditID(ctx context.Context, s *cmdkit.Session, idOrName string) (string, error) {
	entity := s.Line.Flags.String("entity")
	if api.Prefix(entity) == "" || idOrName == "" {
		return idOrName, nil
	}
	id, err := s.Conn.ID(ctx, entity, idOrName)
	if api.Is(err, api.NotFound) && entity != string(eventlog.EntityItem) && entity != string(eventlog.EntityRun) {
		return "", fmt.Errorf("%w; a deleted one needs its id: see belfry audit events --entity %s --verbs deleted", err, entity)
	}
	return id, err
}

func auditEvents() cmdkit.Command {
	return cmdkit.Command{
		Name: "events", Usage: "list events in the order in which they happened; -o json writes one to a line",
		Example: "belfry audit events --entity item --since 2h",
		Unbound: append(auditFlags(),
			cmdkit.TextFlag("until", "until `TIME`, or a duration ago such as 2h"),
			cmdkit.TextFlag("actor", "caused by this `USER`, an id"),
			cmdkit.BoolFlag("by-users", "without what Belfry did by itself, such as the runs of schedules"),
			cmdkit.TextFlag("verbs", "of these kinds, such as `created,paused`"),
			cmdkit.BoolFlag("upkeep", "with the events that only keep a cut log complete, such as restated"),
			cmdkit.BoolFlag("newest", "the newest first"),
			cmdkit.IntFlag("limit", "at most `N` events on a page, up to 1000", "100"),
			cmdkit.BoolFlag("all", "all pages")),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in, err := auditInput(ctx, s)
			if err != nil {
				return err
			}
			in.Until, in.Actor, in.ByUsers, in.Newest = s.Line.Time("until"), s.Line.Flags.String("actor"), s.Line.Flags.Bool("by-users"), s.Line.Flags.Bool("newest")
			if verbs := s.Line.Flags.String("verbs"); verbs != "" {
				in.Verbs = strings.Split(verbs, ",")
			}
			in.Limit, in.Upkeep = s.Line.Number("limit"), s.Line.Flags.Bool("upkeep")
			for shown := 0; ; {
				raw, err := s.Conn.Ask(ctx, "audit", "events", in)
				if err != nil {
					return err
				}
				page, err := lenient.Decode[api.AuditPage](raw)
				if err != nil {
					return err
				}
				for _, event := range page.Events {
					if err := printEvent(s, event); err != nil {
						return err
					}
				}
				if shown += len(page.Events); page.HistorySince != 0 {
					s.Term.Note("history begins at %s: earlier events are gone", render.Time(page.HistorySince))
				}
				switch {
				case page.Next == "" || page.Next == in.After:
					if shown == 0 {
						s.Term.Note("no events")
					}
					return nil
				case !s.Line.Flags.Bool("all"):
					s.Term.Note("there are more: add --all, or --after %s", page.Next)
					return nil
				}
				in.After = page.Next
			}
		},
	}
}

func auditAt() cmdkit.Command {
	return cmdkit.Command{
		Name: "at", Usage: "show one record as it was at a time, or after a commit", Argument: "NAME_OR_ID",
		Example: "belfry audit at --entity trigger 'Weekly Report' --time 2026-11-24T12:00:00Z\nbelfry audit at sci_01KAQ3V9M2Z8Y4T6R1W5X7GRT0 --seq 41",
		Unbound: []cli.Flag{
			cmdkit.TextFlag("entity", "`KIND` of the record, needed with a name: function, item, trigger, …"),
			cmdkit.TextFlag("time", "as it was at `TIME`, or a duration ago such as 2h"),
			&cli.Uint64Flag{Name: "seq", Usage: "as it was after the commit at sequence `N`", DefaultText: "none"},
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if !s.Line.Flags.IsSet("time") && !s.Line.Flags.IsSet("seq") {
				return cmderr.Usagef("at needs --time or --seq: see belfry audit at --help")
			}
			id, err := auditID(ctx, s, s.Line.Arg())
			if err != nil {
				return err
			}
			return cmdkit.AskAndPrint(ctx, s, "audit", "at", api.AuditAt{ID: id, Time: s.Line.Time("time"), Seq: s.Line.Flags.Uint64("seq")}, s.Term.PrintRecord)
		},
	}
}

func auditTail() cmdkit.Command {
	return cmdkit.Command{
		Name: "tail", Usage: "show events as they happen, until interrupted",
		Example: "belfry audit tail --entity item\nbelfry audit tail --after 4711.00002 -o json",
		Unbound: auditFlags(),
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			c, err := s.Conn.Client(ctx)
			if err != nil {
				return err
			}
			in, err := auditInput(ctx, s)
			if err != nil {
				return err
			}
			if in.Since == "" && in.After == "" { // begin at the end of the log: the clock of this machine may be wrong
				status, err := c.ClusterStatus(ctx)
				if err != nil {
					return err
				}
				in.After = strconv.FormatUint(status.Stream.LastSeq, 10)
			}
			err = c.FollowAudit(ctx, in, func(event jsontext.Value) error { return printEvent(s, event) })
			if errors.Is(err, context.Canceled) {
				return nil // the user pressed Ctrl-C
			}
			return err
		},
	}
}

// dataWidthMax bounds the data of an event in a line, in characters.
const dataWidthMax = 80

func printEvent(s *cmdkit.Session, raw jsontext.Value) error {
	if s.Line.JSON() {
		if err := raw.Compact(lenient.Options()); err != nil {
			return err
		}
		return s.Term.PrintJSON(raw)
	}
	e, err := lenient.Decode[api.Event](raw)
	if err != nil {
		return err
	}
	data := cmp.Or(describe.StepEvent(e), string(e.Data))
	if e.Type.Entity() == eventlog.EntityMessage {
		if sent, err := lenient.Decode[eventlog.MessageSent](e.Data); err == nil {
			data = describe.Message(sent)
		}
	}
	// Fixed widths, because tail prints line by line.
	return s.Term.Print(fmt.Sprintf("%s  %8d  %-22s  %-30s  %-12s  %s\n",
		e.Time, e.Seq, render.Printable(strings.TrimPrefix(string(e.Type), "belfry.")), render.Truncate(e.Subject, render.CellWidthMax),
		render.Truncate(e.Actor, render.CellWidthMax), render.Truncate(data, dataWidthMax)))
}
