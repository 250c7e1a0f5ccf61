package triggercmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/connection"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// pausedTogether begins the reason of each trigger that pause --all has paused. resume --all finds them by it.
const pausedTogether = "all schedules were paused"

func pauseTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	return oneOrAll(n, cmdkit.Command{
		Name: "pause", Usage: "stop the schedule until it is resumed; runs that have started go on",
		Example: n.Example("pause"), Unbound: []cli.Flag{crud.UntilFlag("local to the trigger unless it has an offset")},
	}, "every active schedule, until resume --all; items still run")
}

func resumeTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	return oneOrAll(n, cmdkit.Command{
		Name: "resume", Usage: "continue the schedule from now",
		Example: n.Example("resume"),
	}, "every schedule that pause --all has paused, or that waits because the clock was ahead; other paused ones stay paused")
}

// oneOrAll completes the verb that pauses, or resumes, one trigger or all of them.
func oneOrAll(n crud.Entity[api.Trigger], v cmdkit.Command, all string) cmdkit.Command {
	v.Argument = "[NAME_OR_ID]"
	v.Unbound = append(v.Unbound, cmdkit.TextFlag("reason", "`TEXT` for the history"), cmdkit.IfRevision(), cmdkit.BoolFlag("all", all))
	v = n.Change(v, func(ctx context.Context, s *cmdkit.Session) (any, error) {
		id, err := s.Conn.ID(ctx, n.Name, s.Arg())
		return api.Pause{ID: id, Reason: s.Line.Flags.String("reason"), IfRevision: s.Line.IfRevision(), Until: s.Line.Time("until")}, err
	})
	one := v.Run
	v.Run = func(ctx context.Context, s *cmdkit.Session) error {
		if _, err := s.Line.Until(); err != nil {
			return err
		}
		switch all := s.Line.Flags.Bool("all"); {
		case all == (s.Arg() != ""):
			return cmderr.Usagef("%s takes the name or id of a trigger, or --all: see belfry trigger %s --help", v.Name, v.Name)
		case all:
			return changeTriggers(ctx, s, n, v.Name)
		}
		return one(ctx, s)
	}
	return v
}

// changeTriggers pauses or resumes all triggers that --all means, one after the other, and shows those that changed.
func changeTriggers(ctx context.Context, s *cmdkit.Session, n crud.Entity[api.Trigger], verb string) error {
	defer s.Term.EndProgress()
	triggers, err := triggersFor(ctx, s.Conn, verb)
	if err != nil {
		return err
	}
	changed := api.Page[jsontext.Value]{Records: []jsontext.Value{}}
	var failed error
	failures := 0
	for done, t := range triggers {
		raw, err := changeOne(ctx, s, t.ID, verb)
		if err != nil {
			if failures++; failed == nil {
				failed = fmt.Errorf("%s: %w", t.Name, err)
			}
			continue
		}
		// The node resumes an active trigger only if it waits because the clock was ahead.
		if now, err := lenient.Decode[api.Trigger](raw); err == nil && (now.Active != t.Active || now.DecidedUpTo < t.DecidedUpTo) {
			changed.Records = append(changed.Records, raw)
		}
		s.Term.Progress("looked at %d of %d schedules", done+1, len(triggers))
	}
	s.Term.EndProgress()
	page, err := json.Marshal(changed)
	if err != nil {
		return err
	}
	out := crud.NewPages(s, n)
	if len(changed.Records) > 0 || s.JSON {
		if _, err := out.Add(page); err != nil {
			return err
		}
	}
	if failed != nil {
		return fmt.Errorf("%d of %d schedules could not be %sd, the first is %w", failures, len(triggers), verb, failed)
	}
	s.Term.Note("%sd %s", verb, render.Count(len(changed.Records), "schedule"))
	return nil
}

// triggersFor returns the triggers that --all means.
func triggersFor(ctx context.Context, conn *connection.Connection, verb string) (all []api.Trigger, err error) {
	in := api.TriggerList{List: api.List{Limit: new(api.PageMax)}}
	for {
		raw, err := conn.Ask(ctx, "trigger", "list", in)
		if err != nil {
			return nil, err
		}
		page, err := lenient.Decode[api.Page[api.Trigger]](raw)
		if err != nil {
			return nil, err
		}
		for _, t := range page.Records {
			if bool(t.Active) || verb == "resume" && strings.HasPrefix(t.PauseReason, pausedTogether) {
				all = append(all, t)
			}
		}
		if page.Next == "" {
			return all, nil
		}
		in.Cursor = page.Next
	}
}

// changeOne pauses or resumes one of many triggers. Each request has an id of its own, also if the caller gave one.
func changeOne(ctx context.Context, s *cmdkit.Session, id, verb string) (jsontext.Value, error) {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return nil, err
	}
	if s.Conn.Options.RequestID != "" {
		ctx = client.WithRequestID(ctx, s.Conn.Options.RequestID+"."+id)
	}
	reason := s.Line.Flags.String("reason")
	if verb == "pause" {
		reason = strings.TrimSuffix(pausedTogether+": "+reason, ": ")
	}
	return c.Ask(ctx, "trigger", verb, api.Pause{ID: id, Reason: reason, IfRevision: s.Line.IfRevision(), Until: s.Line.Time("until")})
}
