package rulecmd

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func testRule(n crud.Entity[api.Rule]) cmdkit.Command {
	var in api.RuleTest
	return cmdkit.Command{
		Name: "test", Usage: "show what one rule would do with a message or a past event; nothing is stored", Argument: n.Argument, Example: n.Example("test"),
		Notes: "The exit status is 1 if the rule would fail. Otherwise it is 0, whether or not the rule would create an item.",
		Flags: bind.Flags{
			bind.JSON(&in.Event, "event", "the data of a message, a `JSON` object; @FILE reads a file", api.MessageBytesMax, `{"id": 42}`),
			bind.JSON(&in.Delivery, "delivery", "what a webhook adds to that message, a `JSON` object with headers and body", api.MessageBytesMax, `{"headers": {"x-shop": "a"}}`),
			bind.String(&in.EventSubject, "subject", "the `SUBJECT` of that message (default: the rule's first)"),
			bind.String(&in.Run, "run", "instead of a message, use the last event of the run or item `ID`"),
			bind.String(&in.Place, "place", "instead of a message, use the event at `POSITION`: its field place in belfry audit events -o json"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error { return try(ctx, s, in) },
	}
}

func try(ctx context.Context, s *cmdkit.Session, in api.RuleTest) error {
	in.ID = s.Arg()
	raw, err := s.Conn.Ask(ctx, "rule", "test", in)
	if err != nil {
		return err
	}

	if err := cmdkit.PrintResponse(s, raw, func(t api.RuleTested) error { return printTested(s.Term, t) }); err != nil {
		return err
	}

	if t, err := render.Decode[api.RuleTested](raw); err == nil && t.Failed {
		return fmt.Errorf("the rule would fail: %s", t.Why)
	}
	return nil
}

// printTested prints what a rule would do, and then what its expressions saw.
func printTested(term *terminal.Terminal, t api.RuleTested) error {
	var shown struct {
		Key      string         `json:"key,omitzero"`
		Due      eventlog.Time  `json:"run_date_time,omitzero"`
		Data     jsontext.Value `json:"data,omitzero"`
		Subject  string         `json:"subject"`
		Event    jsontext.Value `json:"event"`
		Delivery jsontext.Value `json:"delivery,omitzero"`
	}
	shown.Subject = t.Subject
	shown.Event = t.Event
	shown.Delivery = t.Delivery

	text := "it would make no item: " + render.Printable(t.Why) + "\n"
	switch item := t.Item; {
	case item != nil:
		text = fmt.Sprintf("it would make an item that runs %q\n", describe.Target(item.Function, item.Automation))
		shown.Key = item.Key
		shown.Due = item.RunDateTime
		shown.Data = item.Data
	case t.Signal != nil:
		text = fmt.Sprintf("it would send the signal %q to %s\n", t.Signal.Name, t.Signal.Run)
		shown.Key = t.Signal.Key
		shown.Data = t.Signal.Data
	case len(t.Effects) > 0 && t.Effects[0].Did == eventlog.DidFindNoRun:
		text = "it would send no signal: " + render.Printable(t.Why) + "\n"
	case t.Failed:
		text = "it would make no item\n" // the error says why
	}
	for _, e := range t.Effects {
		if e.Did == eventlog.DidCancel || e.Did == eventlog.DidReplace || e.Did == eventlog.DidStop {
			text += "it would cancel " + e.Item + " (key " + render.Printable(e.Key) + ")\n"
		}
	}
	if t.Note != "" {
		term.Note("%s", render.Printable(t.Note))
	}
	if t.Paused && t.Signal != nil {
		term.Note("the rule is paused, so it sends no signals now: resume it with belfry rule resume")
	} else if t.Paused {
		term.Note("the rule is paused, so it creates no items now: resume it with belfry rule resume")
	}
	raw, err := json.Marshal(shown, render.Lenient())
	if err == nil {
		err = term.Print(text, "\n")
	}
	if err != nil {
		return err
	}
	return term.PrintRecord(raw)
}
