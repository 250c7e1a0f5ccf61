package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// pausedTogether begins the reason of each trigger that pause --all has paused. resume --all finds them by it.
const pausedTogether = "all schedules were paused"

func pauseTrigger(n entity[api.Trigger]) verb {
	return oneOrAll(n, verb{
		name: "pause", usage: "stop the schedule until it is resumed; runs that have started go on",
		example: n.example("pause"), flags: []cli.Flag{untilFlag("local to the trigger unless it has an offset")},
	}, "every active schedule, until resume --all; items still run")
}

func untilFlag(zone string) cli.Flag {
	return textFlag("until", "resume at `TIME`, "+zone+", or after a duration such as +2h")
}

// until reads the end of a pause. Other flags read 2h as two hours ago, so it asks for the sign.
func (l *commandLine) until() (string, error) {
	text := l.flags.String("until")
	if _, err := eventlog.ParseDuration(text); err == nil && !strings.HasPrefix(text, "+") {
		return "", usagef("--until %s is in the past: write +%s for that long from now", text, strings.TrimPrefix(text, "-"))
	}
	if text == "" && l.flags.IsSet("until") {
		return "", usagef("--until is empty: give a time, or leave it out for a pause without an end")
	}
	return l.time("until"), nil
}

func resumeTrigger(n entity[api.Trigger]) verb {
	return oneOrAll(n, verb{
		name: "resume", usage: "continue the schedule from now",
		example: n.example("resume"),
	}, "every schedule that pause --all has paused, or that waits because the clock was ahead; other paused ones stay paused")
}

// oneOrAll completes the verb that pauses, or resumes, one trigger or all of them.
func oneOrAll(n entity[api.Trigger], v verb, all string) verb {
	v.argument = "[NAME_OR_ID]"
	v.flags = append(v.flags, textFlag("reason", "`TEXT` for the history"), ifRevision(), boolFlag("all", all))
	v = n.recordVerb(v, func(ctx context.Context, s *session) (any, error) {
		id, err := s.conn.id(ctx, n.name, s.line.arg())
		return api.Pause{ID: id, Reason: s.line.flags.String("reason"), IfRevision: s.line.ifRevision(), Until: s.line.time("until")}, err
	})
	one := v.do
	v.do = func(ctx context.Context, s *session) error {
		if _, err := s.line.until(); err != nil {
			return err
		}
		switch all := s.line.flags.Bool("all"); {
		case all == (s.line.arg() != ""):
			return usagef("%s takes the name or id of a trigger, or --all: see belfry trigger %s --help", v.name, v.name)
		case all:
			return changeTriggers(ctx, s, n, v.name)
		}
		return one(ctx, s)
	}
	return v
}

// changeTriggers pauses or resumes all triggers that --all means, one after the other, and shows those that changed.
func changeTriggers(ctx context.Context, s *session, n entity[api.Trigger], verb string) error {
	defer s.term.endProgress()
	triggers, err := triggersFor(ctx, s.conn, verb)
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
		if now, err := decode[api.Trigger](raw); err == nil && (now.Active != t.Active || now.DecidedUpTo < t.DecidedUpTo) {
			changed.Records = append(changed.Records, raw)
		}
		s.term.progress("looked at %d of %d schedules", done+1, len(triggers))
	}
	s.term.endProgress()
	page, err := json.Marshal(changed)
	if err != nil {
		return err
	}
	out := newPages(s, n)
	if len(changed.Records) > 0 || s.line.json() {
		if _, err := out.add(page); err != nil {
			return err
		}
	}
	if failed != nil {
		return fmt.Errorf("%d of %d schedules could not be %sd, the first is %w", failures, len(triggers), verb, failed)
	}
	s.term.note("%sd %s", verb, countOf(len(changed.Records), "schedule"))
	return nil
}

// triggersFor returns the triggers that --all means.
func triggersFor(ctx context.Context, conn *connection, verb string) (all []api.Trigger, err error) {
	in := api.TriggerList{List: api.List{Limit: new(api.PageMax)}}
	for {
		raw, err := conn.ask(ctx, "trigger", "list", in)
		if err != nil {
			return nil, err
		}
		page, err := decode[api.Page[api.Trigger]](raw)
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
func changeOne(ctx context.Context, s *session, id, verb string) (jsontext.Value, error) {
	c, err := s.conn.client(ctx)
	if err != nil {
		return nil, err
	}
	if s.conn.requestID != "" {
		ctx = client.WithRequestID(ctx, s.conn.requestID+"."+id)
	}
	reason := s.line.flags.String("reason")
	if verb == "pause" {
		reason = strings.TrimSuffix(pausedTogether+": "+reason, ": ")
	}
	return c.Ask(ctx, "trigger", verb, api.Pause{ID: id, Reason: reason, IfRevision: s.line.ifRevision(), Until: s.line.time("until")})
}
