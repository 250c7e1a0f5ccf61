package rulecmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// failedMessage is a stored message on which a rule has failed, or which it has dropped.
type failedMessage struct {
	Time    eventlog.Time `json:"time"`
	Place   string        `json:"place"`
	Error   string        `json:"error"`
	Message api.Message   `json:"message"` // its replay
}

type replayOptions struct {
	since   string
	dropped bool
	dryRun  bool
}

func replayRule(n crud.Entity[api.Rule]) cmdkit.Command {
	var opts replayOptions
	return cmdkit.Command{
		Name: "replay", Usage: "replay the messages on which a rule has failed, to that rule only", Argument: n.Argument, Example: n.Example("replay"),
		Notes: "Other rules do not see them. The rule acts on each message once, also if you run the command again or the sender resends it. " +
			"A message creates no item if cancel_on has canceled its key since.",
		Flags: bind.Flags{
			bind.Time(&opts.since, "since", "only the messages since `TIME`, or a duration ago such as 2h").Required(),
			bind.Bool(&opts.dropped, "dropped", "also the messages that the rule dropped during a pause, if another rule took them"),
			bind.Bool(&opts.dryRun, "dry-run", "only list them; -o json has their whole data"),
		},
		ChangesMany: true,
		AllProjects: true, // messages belong to no project
		Run:         opts.run,
	}
}

func (o *replayOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if s.Conn.Options.RequestID != "" {
		return input.Usagef("replay is idempotent without --request-id: leave it out")
	}

	rule, err := s.Conn.ID(ctx, "rule", s.Arg())
	if err != nil {
		return err
	}

	failed, err := o.findMessages(ctx, s, rule)
	if err != nil {
		return err
	}

	if o.dryRun {
		return printFailedMessages(s, failed)
	}
	return replayMessages(ctx, s, failed)
}

// findMessages searches the log, and leaves out the messages that a replay or a resend has given to the rule.
func (o *replayOptions) findMessages(ctx context.Context, s *cmdkit.Session, rule string) (failed []failedMessage, _ error) {
	replayIDs := map[string]string{} // by message
	reached := map[string]bool{}     // by the id of the replay

	err := eachStoredMessage(ctx, s, o.since, func(e api.Event, sent eventlog.MessageSent) {
		if sent.Rule == rule {
			reached[sent.ID] = true
		}
		if sent.Original != "" && sent.Acted(rule) {
			reached[replayIDs[sent.Original]] = true
		}

		failure := slices.IndexFunc(sent.Effects, func(effect eventlog.Effect) bool { return effect.Rule == rule })
		if !slices.Contains(sent.Missed(), rule) || failure < 0 && !o.dropped {
			return
		}

		cause := "the rule was paused"
		if failure >= 0 {
			cause = sent.Effects[failure].Error
		}

		replay := api.Message{Subject: sent.Subject, Data: sent.Data, ID: eventlog.ReplayID(rule, e.Subject, e.Time), Rule: rule}
		replayIDs[e.Subject] = replay.ID
		failed = append(failed, failedMessage{Time: e.Time, Place: e.Place, Error: cause, Message: replay})
	})
	return slices.DeleteFunc(failed, func(m failedMessage) bool { return reached[m.Message.ID] }), err
}

// eachStoredMessage visits the messages from a time on, the oldest first.
func eachStoredMessage(ctx context.Context, s *cmdkit.Session, since string, visit func(api.Event, eventlog.MessageSent)) error {
	type page struct {
		api.AuditPage
		Events []struct {
			api.Event
			Data eventlog.MessageSent `json:"data"`
		} `json:"events"`
	}

	in := api.AuditEvents{Entity: string(eventlog.EntityMessage), Since: since, Limit: new(api.ManyMax), Strong: true}
	for found, err := range client.Pages[page](ctx, s.Conn, "audit.events", in) {
		if err != nil {
			return err
		}

		s.Term.NoteHistory(found.HistorySince)
		for _, e := range found.Events {
			visit(e.Event, e.Data)
		}
	}
	return nil
}

func printFailedMessages(s *cmdkit.Session, failed []failedMessage) error {
	if s.JSON {
		return s.Term.PrintAsJSON(map[string]any{"messages": failed})
	}

	columns := []render.Column[failedMessage]{
		{Head: "TIME", Cell: func(m failedMessage) string { return render.Time(m.Time) }},
		{Head: "PLACE", Cell: func(m failedMessage) string { return m.Place }},
		{Head: "SUBJECT", Cell: func(m failedMessage) string { return m.Message.Subject }},
		{Head: "DATA", Cell: func(m failedMessage) string { return string(m.Message.Data) }},
		{Head: "ERROR", Cell: func(m failedMessage) string { return m.Error }},
	}
	defer s.Term.Note("without --dry-run, the rule gets %s again", render.Count(len(failed), "message"))
	return s.Term.Print(render.Table(columns, failed, true))
}

// replayMessages sends one message after the other. It stops at a temporary error, such as a full key, to keep their order.
func replayMessages(ctx context.Context, s *cmdkit.Session, failed []failedMessage) error {
	var counts struct {
		Replayed  int `json:"replayed"`
		Unmatched int `json:"unmatched"`
		Failed    int `json:"failed"`
		Withheld  int `json:"withheld,omitzero"` // among the replayed ones
	}

	for n, m := range failed {
		raw, err := s.Conn.Ask(ctx, "message", "send", m.Message)
		sent, _ := render.Decode[api.Sent](raw) // it is empty after an error

		switch {
		case err != nil && api.AsError(err).Field == "data":
			counts.Failed++
			s.Term.Note("%s: %s", m.Place, render.Printable(api.AsError(err).Message))
		case err != nil:
			return fmt.Errorf("stopped after %d of %s (%w): run the command again to continue", n, render.Count(len(failed), "message"), err)
		case sent.ID == "":
			counts.Unmatched++
		default:
			counts.Replayed++
		}

		if !sent.Repeated && len(sent.Other) > 0 && sent.Other[0].Did == eventlog.DidFindNoRun {
			s.Term.Note("%s: no signal was sent, because the run with the key %q has ended or is newer than the message", m.Place, sent.Other[0].Key)
		}
		if !sent.Repeated && slices.ContainsFunc(sent.Other, func(e eventlog.Effect) bool { return e.Did == eventlog.DidWithhold }) {
			counts.Withheld++
		}
	}

	if counts.Withheld > 0 {
		s.Term.Note("%s created no item, because cancel_on has canceled the key, or a newer message has taken it", render.Count(counts.Withheld, "message"))
	}

	var err error
	if s.JSON {
		err = s.Term.PrintAsJSON(counts)
	} else {
		err = s.Term.Print(fmt.Sprintf("replayed %s; the rule no longer matches %d\n", render.Count(counts.Replayed, "message"), counts.Unmatched))
	}

	if counts.Failed > 0 {
		return fmt.Errorf("the rule still fails on %s: fix it, and run the command again", render.Count(counts.Failed, "message"))
	}
	return err
}
