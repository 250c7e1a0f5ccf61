package rulecmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// failedMessage is a stored message on which a rule has failed.
type failedMessage struct {
	Time    eventlog.Time `json:"time"`
	Place   string        `json:"place"`
	Error   string        `json:"error"`
	Message api.Message   `json:"message"` // its replay
}

type replayOptions struct {
	since  string
	dryRun bool
}

func replayRule(n crud.Entity[api.Rule]) cmdkit.Command {
	var opts replayOptions
	return cmdkit.Command{
		Name: "replay", Usage: "replay the messages on which a rule has failed, to that rule only", Argument: n.Argument, Example: n.Example("replay"),
		Notes: "Other rules do not see them. The rule acts on each message once, also if you run the command again.",
		Flags: bind.Flags{
			bind.Time(&opts.since, "since", "only the messages since `TIME`, or a duration ago such as 2h").Required(),
			bind.Bool(&opts.dryRun, "dry-run", "only list them; -o json has their whole data"),
		},
		ChangesMany: true,
		Run:         opts.run,
	}
}

func (o *replayOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if s.Conn.Options.RequestID != "" {
		return cmderr.Usagef("replay is idempotent without --request-id: leave it out")
	}

	rule, err := s.Conn.ID(ctx, "rule", s.Arg())
	if err != nil {
		return err
	}

	failed, err := findFailedMessages(ctx, s, rule, o.since)
	if err != nil {
		return err
	}

	if o.dryRun {
		return printFailedMessages(s, failed)
	}
	return replayMessages(ctx, s, failed)
}

// findFailedMessages searches the log, and leaves out the messages that have been replayed.
func findFailedMessages(ctx context.Context, s *cmdkit.Session, rule, since string) (failed []failedMessage, _ error) {
	replayed := map[string]bool{}
	err := eachStoredMessage(ctx, s, since, func(e api.Event, sent eventlog.MessageSent) {
		if sent.Rule == rule {
			replayed[sent.ID] = true
		}

		own := slices.DeleteFunc(sent.Effects, func(effect eventlog.Effect) bool { return effect.Rule != rule })
		hasActed := slices.ContainsFunc(own, func(effect eventlog.Effect) bool { return effect.Did != eventlog.DidFail })
		if len(own) == 0 || hasActed || sent.Event != "" {
			return
		}

		id := rule + "/" + e.Subject + "/" + e.Time.String() // pruning frees the id of a message for a later one
		replay := api.Message{Subject: sent.Subject, Data: sent.Data, ID: id, Rule: rule}
		failed = append(failed, failedMessage{Time: e.Time, Place: e.Place, Error: own[0].Error, Message: replay})
	})
	return slices.DeleteFunc(failed, func(m failedMessage) bool { return replayed[m.Message.ID] }), err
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
	}

	for n, m := range failed {
		raw, err := s.Conn.Ask(ctx, "message", "send", m.Message)
		sent, _ := lenient.Decode[api.Sent](raw) // it is empty after an error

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
