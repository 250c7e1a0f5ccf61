package triggercmd

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// pausedTogether begins the reason of each trigger that pause --all has paused. resume --all finds them by it.
const pausedTogether = "all schedules were paused"

// pauseOptions are the flags of pause or resume, and what its --all means.
type pauseOptions struct {
	request api.Pause
	all     bool

	entity  crud.Entity[api.Trigger]
	verb    string
	selects func(api.Trigger) bool // whether --all changes a trigger
	mark    string                 // begins the reason with --all; optional
}

func pauseTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	opts := pauseOptions{entity: n, verb: "pause", mark: pausedTogether, selects: func(t api.Trigger) bool { return bool(t.Active) }}
	cmd := opts.command("pause a schedule until you resume it; runs in progress continue", "pause every active schedule, until resume --all; scheduled items still run")
	cmd.Flags = slices.Insert(cmd.Flags, 0, crud.UntilFlag(&opts.request.Until, "in the schedule's time zone unless it has an offset"))
	return cmd
}

func resumeTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	opts := pauseOptions{entity: n, verb: "resume", selects: func(t api.Trigger) bool {
		return bool(t.Active) || strings.HasPrefix(t.PauseReason, pausedTogether)
	}}
	return opts.command("resume a schedule from now on",
		"resume every schedule that pause --all has paused, or that waits because the clock was ahead; other paused ones stay paused")
}

func (o *pauseOptions) command(usage, usageOfAll string) cmdkit.Command {
	one := o.entity.PauseOrResume(o.verb, usage, &o.request)

	cmd := one
	cmd.Argument = "[NAME_OR_ID]"
	cmd.Flags = append(cmd.Flags, bind.Bool(&o.all, "all", usageOfAll))
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		switch {
		case o.all == (s.Arg() != ""):
			return input.Usagef("%s takes the name or id of a schedule, or --all: see %s --help", o.verb, s.Command)
		case o.all:
			return o.changeAll(ctx, s)
		}
		return one.Run(ctx, s)
	}
	return cmd
}

// changeAll changes one trigger after the other, and shows those that changed.
func (o *pauseOptions) changeAll(ctx context.Context, s *cmdkit.Session) error {
	triggers, err := o.selected(ctx, s)
	if err != nil {
		return err
	}

	var changed []jsontext.Value
	var failures []error
	for done, t := range triggers {
		raw, err := o.changeOne(ctx, s, t.ID)
		if err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", t.Name, err))
			continue
		}

		// The node resumes an active trigger only if it waits because the clock was ahead.
		if now, err := render.Decode[api.Trigger](raw); err == nil && (now.Active != t.Active || now.DecidedUpTo < t.DecidedUpTo) {
			changed = append(changed, raw)
		}
		s.Term.Progress("looked at %d of %d schedules", done+1, len(triggers))
	}
	s.Term.EndProgress()

	if len(changed) > 0 || s.JSON {
		if err := o.entity.PrintAll(s, changed); err != nil {
			return err
		}
	}
	if len(failures) > 0 {
		return fmt.Errorf("%d of %d schedules could not be %sd, the first is %w", len(failures), len(triggers), o.verb, failures[0])
	}

	s.Term.Note("%sd %s", o.verb, render.Count(len(changed), "schedule"))
	return nil
}

// selected returns the triggers that --all means.
func (o *pauseOptions) selected(ctx context.Context, s *cmdkit.Session) (triggers []api.Trigger, _ error) {
	for page, err := range client.Pages[api.Page[api.Trigger]](ctx, s.Conn, "trigger.list", api.List{Limit: new(api.PageMax)}) {
		if err != nil {
			return nil, err
		}

		for _, t := range page.Records {
			if o.selects(t) {
				triggers = append(triggers, t)
			}
		}
	}
	return triggers, nil
}

// changeOne changes one of many triggers. Each request has an id of its own, also if the caller gave one.
func (o *pauseOptions) changeOne(ctx context.Context, s *cmdkit.Session, id string) (jsontext.Value, error) {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return nil, err
	}
	if s.Conn.Options.RequestID != "" {
		ctx = client.WithRequestID(ctx, s.Conn.Options.RequestID+"."+id)
	}

	in := o.request
	in.ID = id
	if o.mark != "" {
		in.Reason = strings.TrimSuffix(o.mark+": "+in.Reason, ": ")
	}
	return c.Ask(ctx, "trigger", o.verb, in)
}
