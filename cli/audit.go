package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func auditVerbs() verb {
	return group("audit", "the events: everything that has happened", auditEvents(), auditTail(), auditAt(), auditVerify(), auditSeal())
}

func auditFlags() []cli.Flag {
	return []cli.Flag{
		textFlag("entity", "of this `KIND` of record: function, item, rule, message, …"),
		textFlag("id", "of the record `ID`; with --entity also its name"),
		textFlag("since", "since `TIME`, or a duration ago such as 2h"),
		textFlag("after", "go on after this `PLACE`: that of an event (see -o json), or the one that the last page named"),
	}
}

func auditInput(ctx context.Context, s *session) (api.AuditEvents, error) {
	id, err := auditID(ctx, s, s.line.flags.String("id"))
	return api.AuditEvents{Entity: s.line.flags.String("entity"), ID: id, Since: s.line.time("since"), After: s.line.flags.String("after")}, err
}

// auditID returns the id of a record. It accepts a name if --entity is given.
func auditID(ctx context.Context, s *session, idOrName string) (string, error) {
	entity := s.line.flags.String("entity")
	if api.Prefix(entity) == "" || idOrName == "" {
		return idOrName, nil
	}
	id, err := s.conn.id(ctx, entity, idOrName)
	if api.Is(err, api.NotFound) && entity != string(eventlog.EntityItem) && entity != string(eventlog.EntityRun) {
		return "", fmt.Errorf("%w; a deleted one needs its id: see belfry audit events --entity %s --verbs deleted", err, entity)
	}
	return id, err
}

func auditEvents() verb {
	return verb{
		name: "events", usage: "list events in the order in which they happened; -o json writes one to a line",
		example: "belfry audit events --entity item --since 2h",
		flags: append(auditFlags(),
			textFlag("until", "until `TIME`, or a duration ago such as 2h"),
			textFlag("actor", "caused by this `USER`, an id"),
			boolFlag("by-users", "without what Belfry did by itself, such as the runs of schedules"),
			textFlag("verbs", "of these kinds, such as `created,paused`"),
			boolFlag("upkeep", "with the events that only keep a cut log complete, such as restated"),
			boolFlag("newest", "the newest first"),
			intFlag("limit", "at most `N` events on a page, up to 1000", "100"),
			boolFlag("all", "all pages")),
		do: func(ctx context.Context, s *session) error {
			in, err := auditInput(ctx, s)
			if err != nil {
				return err
			}
			in.Until, in.Actor, in.ByUsers, in.Newest = s.line.time("until"), s.line.flags.String("actor"), s.line.flags.Bool("by-users"), s.line.flags.Bool("newest")
			if verbs := s.line.flags.String("verbs"); verbs != "" {
				in.Verbs = strings.Split(verbs, ",")
			}
			in.Limit, in.Upkeep = s.line.number("limit"), s.line.flags.Bool("upkeep")
			for shown := 0; ; {
				raw, err := s.conn.ask(ctx, "audit", "events", in)
				if err != nil {
					return err
				}
				page, err := decode[api.AuditPage](raw)
				if err != nil {
					return err
				}
				for _, event := range page.Events {
					if err := printEvent(s, event); err != nil {
						return err
					}
				}
				if shown += len(page.Events); page.HistorySince != 0 {
					s.term.note("history begins at %s: earlier events are gone", formatTime(page.HistorySince))
				}
				switch {
				case page.Next == "" || page.Next == in.After:
					if shown == 0 {
						s.term.note("no events")
					}
					return nil
				case !s.line.flags.Bool("all"):
					s.term.note("there are more: add --all, or --after %s", page.Next)
					return nil
				}
				in.After = page.Next
			}
		},
	}
}

func auditAt() verb {
	return verb{
		name: "at", usage: "show one record as it was at a time, or after a commit", argument: "NAME_OR_ID",
		example: "belfry audit at --entity trigger 'Weekly Report' --time 2026-11-24T12:00:00Z\nbelfry audit at sci_01KAQ3V9M2Z8Y4T6R1W5X7GRT0 --seq 41",
		flags: []cli.Flag{
			textFlag("entity", "`KIND` of the record, needed with a name: function, item, trigger, …"),
			textFlag("time", "as it was at `TIME`, or a duration ago such as 2h"),
			&cli.Uint64Flag{Name: "seq", Usage: "as it was after the commit at sequence `N`", DefaultText: "none"},
		},
		do: func(ctx context.Context, s *session) error {
			if !s.line.flags.IsSet("time") && !s.line.flags.IsSet("seq") {
				return usagef("at needs --time or --seq: see belfry audit at --help")
			}
			id, err := auditID(ctx, s, s.line.arg())
			if err != nil {
				return err
			}
			return askAndPrint(ctx, s, "audit", "at", api.AuditAt{ID: id, Time: s.line.time("time"), Seq: s.line.flags.Uint64("seq")}, s.term.printRecord)
		},
	}
}

func auditTail() verb {
	return verb{
		name: "tail", usage: "show events as they happen, until interrupted",
		example: "belfry audit tail --entity item\nbelfry audit tail --after 4711.00002 -o json",
		flags:   auditFlags(),
		do: func(ctx context.Context, s *session) error {
			c, err := s.conn.client(ctx)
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

func printEvent(s *session, raw jsontext.Value) error {
	if s.line.json() {
		if err := raw.Compact(lenient()); err != nil {
			return err
		}
		return s.term.printJSON(raw)
	}
	e, err := decode[api.Event](raw)
	if err != nil {
		return err
	}
	data := cmp.Or(stepEventInShort(e), string(e.Data))
	if e.Type.Entity() == eventlog.EntityMessage {
		if sent, err := decode[eventlog.MessageSent](e.Data); err == nil {
			data = messageInShort(sent)
		}
	}
	// Fixed widths, because tail prints line by line.
	return s.term.print(fmt.Sprintf("%s  %8d  %-22s  %-30s  %-12s  %s\n",
		e.Time, e.Seq, printable(strings.TrimPrefix(string(e.Type), "belfry.")), truncate(e.Subject, cellWidthMax),
		truncate(e.Actor, cellWidthMax), truncate(data, dataWidthMax)))
}
