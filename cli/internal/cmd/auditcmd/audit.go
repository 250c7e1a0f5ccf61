package auditcmd

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// Command is belfry audit.
func Command() cmdkit.Command {
	return cmdkit.Group("audit", "read and verify the audit log, which has an event for everything that has happened", auditEvents(), auditTail(), auditAt(), auditVerify(), auditSeal())
}

// filterFlags are the flags that events and tail share.
func filterFlags(in *api.AuditEvents) bind.Flags {
	return bind.Flags{
		bind.String(&in.Entity, "entity", "only events of this `KIND` of record: function, item, rule, message, …"),
		bind.String(&in.ID, "id", "only events of the record with this `ID`; with --entity, a name works too"),
		bind.Ref(&in.Function, "function", "only the outcomes of the function or automation with this `NAME` or id"),
		bind.String(&in.Key, "key", "only the outcomes with this `KEY`, or of the schedule with this key; a final * matches any rest"),
		bind.Time(&in.Since, "since", "only events since `TIME`, or a duration ago such as 2h"),
		bind.String(&in.After, "after", "continue after this `POSITION`: the field place of an event (see -o json), or the position that the previous page printed"),
	}
}

// auditID returns the id of a record. It accepts a name if --entity is given.
func auditID(ctx context.Context, s *cmdkit.Session, entity, idOrName string) (string, error) {
	if api.Prefix(entity) == "" || idOrName == "" {
		return idOrName, nil
	}

	id, err := s.Conn.ID(ctx, entity, idOrName)
	if api.Is(err, api.NotFound) && entity != string(eventlog.EntityItem) && entity != string(eventlog.EntityRun) {
		return "", fmt.Errorf("%w; a deleted one needs its id: see belfry audit events --entity %s --verbs deleted", err, entity)
	}
	return id, err
}

type eventsOptions struct {
	request api.AuditEvents
	verbs   string
	all     bool
}

func auditEvents() cmdkit.Command {
	var opts eventsOptions
	return cmdkit.Command{
		Name: "events", ProjectByFlag: true, Usage: "list events in the order in which they happened; -o json prints one event per line",
		Example: "belfry audit events --entity item --since 2h\nbelfry audit events --function invoice --key 'order/*' --after 4711.00002 --wait 30s",
		Flags: append(filterFlags(&opts.request),
			bind.Time(&opts.request.Until, "until", "only events until `TIME`, or a duration ago such as 2h"),
			bind.String(&opts.request.Actor, "actor", "only events caused by the `USER` with this id"),
			bind.Bool(&opts.request.ByUsers, "by-users", "leave out deliveries to webhooks, and what Belfry did by itself, such as starting the runs of schedules"),
			bind.String(&opts.verbs, "verbs", "only events of these kinds, such as `created,paused`"),
			bind.Bool(&opts.request.Upkeep, "upkeep", "include the events that Belfry writes when it prunes history, such as restated"),
			bind.Bool(&opts.request.Newest, "newest", "list the newest events first"),
			bind.OptionalInt(&opts.request.Limit, "limit", "at most `N` events on a page, up to 1000").DefaultText("100, or 1000 with --all"),
			bind.String(&opts.request.Wait, "wait", "if no event matches yet, wait for one up to this `DURATION`, such as 30s"),
			bind.Bool(&opts.all, "all", "fetch all pages"),
		),
		Run: opts.run,
	}
}

func (o *eventsOptions) run(ctx context.Context, s *cmdkit.Session) (err error) {
	in := o.request
	if o.verbs != "" {
		in.Verbs = strings.Split(o.verbs, ",")
	}
	if o.all && in.Wait != "" {
		return input.Usagef("--wait returns one page, so it does not go with --all: use belfry audit tail to follow events")
	}
	if o.all && in.Limit == nil {
		in.Limit = new(api.PageMax) // the node reads a whole commit for each page, and one may have a thousand events
	}

	in.ID, err = auditID(ctx, s, in.Entity, in.ID)
	if err != nil {
		return err
	}

	shown := 0
	for page, err := range client.Pages[api.AuditPage](ctx, s.Conn, "audit.events", in) {
		if err != nil {
			return err
		}

		if err := printEvents(s, page.Events...); err != nil {
			return err
		}
		shown += len(page.Events)

		if page.HistorySince != 0 {
			s.Term.Note("history begins at %s: earlier events are gone", render.Time(page.HistorySince))
		}
		if in.Wait != "" {
			s.Term.Note("continue with --after %s", page.Next)
			return nil
		}
		if page.Next == "" || page.Next == in.After {
			break
		}
		if !o.all && shown > 0 { // an empty page says only that the node has not searched far enough yet
			s.Term.Note("there are more: add --all, or --after %s", page.Next)
			return nil
		}
	}

	if shown == 0 {
		s.Term.Note("no events")
	}
	return nil
}

type atOptions struct {
	entity    string
	time      string
	timeGiven bool
	seq       *uint64
}

func auditAt() cmdkit.Command {
	var opts atOptions
	return cmdkit.Command{
		Name: "at", Usage: "show one record as it was at a time, or after a commit", Argument: "NAME_OR_ID",
		Example: "belfry audit at --entity trigger 'Weekly Report' --time 2026-11-24T12:00:00Z\nbelfry audit at sci_01KAQ3V9M2Z8Y4T6R1W5X7GRT0 --seq 41",
		Flags: bind.Flags{
			bind.String(&opts.entity, "entity", "`KIND` of the record, needed with a name: function, item, trigger, …"),
			bind.Time(&opts.time, "time", "as it was at `TIME`, or a duration ago such as 2h").Given(&opts.timeGiven),
			bind.OptionalUint64(&opts.seq, "seq", "as it was after the commit at sequence `N`").DefaultText("none"),
		},
		Run: opts.run,
	}
}

func (o *atOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if !o.timeGiven && o.seq == nil {
		return input.Usagef("at needs --time or --seq: see belfry audit at --help")
	}

	id, err := auditID(ctx, s, o.entity, s.Arg())
	if err != nil {
		return err
	}

	in := api.AuditAt{ID: id, Time: o.time}
	if o.seq != nil {
		in.Seq = *o.seq
	}
	return cmdkit.AskAndPrint(ctx, s, "audit", "at", in, s.Term.PrintRecord)
}

func auditTail() cmdkit.Command {
	var in api.AuditEvents
	return cmdkit.Command{
		Name: "tail", ProjectByFlag: true, Usage: "show events as they happen, until interrupted",
		Example: "belfry audit tail --entity item\nbelfry audit tail --after 4711.00002 -o json",
		Flags:   filterFlags(&in),
		Run:     func(ctx context.Context, s *cmdkit.Session) error { return tail(ctx, s, in) },
	}
}

func tail(ctx context.Context, s *cmdkit.Session, in api.AuditEvents) error {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	in.ID, err = auditID(ctx, s, in.Entity, in.ID)
	if err != nil {
		return err
	}

	if in.Since == "" && in.After == "" { // begin at the end of the log: the clock of this machine may be wrong
		in.After, err = endOfLog(ctx, c)
		if err != nil {
			return err
		}
	}

	err = c.FollowAudit(ctx, in, func(event jsontext.Value) error { return printEvents(s, event) })
	if errors.Is(err, context.Canceled) {
		return nil // the user pressed Ctrl-C
	}
	return err
}

// endOfLog returns a position after which the caller would get no event yet.
func endOfLog(ctx context.Context, c *client.Client) (string, error) {
	status, err := c.ClusterStatus(ctx)
	if !api.Is(err, api.Forbidden) {
		return strconv.FormatUint(status.Stream.LastSeq, 10), err
	}

	// A narrowed token may read events, but no status.
	page, err := c.AuditEvents(ctx, api.AuditEvents{Newest: true, Limit: new(1)})
	if err != nil || len(page.Events) == 0 {
		return page.Next, err
	}

	last, err := render.Decode[api.Event](page.Events[0])
	return last.Place, err
}

// dataWidthMax bounds the data of an event in a line, in characters.
const dataWidthMax = 80

// printEvents prints a line for each event, all in one write.
func printEvents(s *cmdkit.Session, events ...jsontext.Value) error {
	lineOf := eventLine
	if s.JSON {
		lineOf = eventJSON
	}

	var lines []string
	for _, event := range events {
		line, err := lineOf(event)
		if err != nil {
			return cmp.Or(s.Term.Print(lines...), err)
		}
		lines = append(lines, line)
	}
	return s.Term.Print(lines...)
}

func eventJSON(raw jsontext.Value) (string, error) {
	err := raw.Compact(render.Lenient())
	return string(raw) + "\n", err
}

func eventLine(raw jsontext.Value) (string, error) {
	e, err := render.Decode[api.Event](raw)
	if err != nil {
		return "", err
	}

	data := cmp.Or(describe.StepEvent(e), string(e.Data))
	if work := strings.TrimSpace(e.Function + " " + cmp.Or(e.Key, e.TriggerKey)); work != "" {
		data = work + "  " + data
	}
	if e.Type.Entity() == eventlog.EntityMessage {
		if sent, err := render.Decode[eventlog.MessageSent](e.Data); err == nil {
			data = describe.Message(sent)
		}
	}

	// Fixed widths, because tail prints line by line.
	return fmt.Sprintf("%s  %8d  %-22s  %-30s  %-12s  %s\n",
		e.Time, e.Seq, render.Printable(strings.TrimPrefix(string(e.Type), "belfry.")), render.Truncate(e.Subject, render.CellWidthMax),
		render.Truncate(e.Actor, render.CellWidthMax), render.Truncate(data, dataWidthMax)), nil
}
