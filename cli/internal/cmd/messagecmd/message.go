package messagecmd

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry message.
func Command() cmdkit.Command {
	return cmdkit.Group("message", "send messages, from which rules create or cancel scheduled items", sendMessage(), sendMessages(), unmatchedMessages())
}

func sendMessage() cmdkit.Command {
	var in api.Message
	return cmdkit.Command{
		Name: "send", Usage: "send one message, and show what the rules did", Argument: "SUBJECT",
		Example: `belfry message send crm.lead.created --data '{"id": 42, "email": "bob@example.com"}'
belfry message send shop.order.paid --data @order.json --id delivery-4711`,
		Notes: "The exit status is 0 even if no rule matches or a rule fails, because Belfry has accepted the message.",
		Flags: bind.Flags{
			bind.JSON(&in.Data, "data", "the payload of the message, a `JSON` object; @FILE reads a file", api.MessageBytesMax, `{"id": 42}`),
			bind.String(&in.ID, "id", "your own `ID` for the message: a duplicate with the same subject and id reaches only the rules that missed the first, as long as the first is in history or its item is unfinished"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in.Subject = s.Arg()
			return cmdkit.AskAndPrint(ctx, s, "message", "send", in, func(sent api.Sent) error { return printEffects(s, sent) })
		},
	}
}

// printEffects prints what the rules did with one message.
func printEffects(s *cmdkit.Session, sent api.Sent) error {
	if sent.ID == "" {
		s.Term.Note("no rule has acted, so nothing is stored: belfry rule test tells an editor whether a rule is paused or does not match")
		return nil
	}
	if sent.Repeated {
		s.Term.Note("this message is a duplicate and was ignored: the output shows what the first one did")
	} else if sent.Original != "" {
		s.Term.Note("this message is a duplicate: only the rules that had missed it have acted")
	}
	for _, rule := range sent.Dropped {
		s.Term.Note("the rule %q was paused, and dropped the message", cmp.Or(sent.Names[rule], rule))
	}

	warnOfEffects(s, sent)

	columns := []render.Column[eventlog.Effect]{
		{Head: "DID", Cell: func(e eventlog.Effect) string { return string(e.Did) }},
		{Head: "ITEM", Cell: func(e eventlog.Effect) string { return e.Item }},
		{Head: "KEY", Cell: func(e eventlog.Effect) string { return e.Key }},
		{Head: "DUE", Cell: func(e eventlog.Effect) string { return render.Time(e.Due) }},
		{Head: "RULE", Cell: func(e eventlog.Effect) string { return cmp.Or(sent.Names[e.Rule], e.Rule) }},
		{Head: "NOTE", Cell: explainEffect},
	}
	return s.Term.Print(render.Table(columns, slices.Concat(sent.Canceled, sent.Created, sent.Other), true))
}

func warnOfEffects(s *cmdkit.Session, sent api.Sent) {
	for _, e := range slices.Concat(sent.Created, sent.Other) {
		cmdkit.Warn(s, e.Warning)
	}
}

// explainEffect explains the effects whose word is not enough.
func explainEffect(e eventlog.Effect) string {
	switch e.Did {
	case eventlog.DidKeep:
		return "the message was merged into this item"
	case eventlog.DidStop:
		return "its current attempt continues, and is not retried"
	case eventlog.DidRemember:
		if e.Until == 0 { // early releases have stored no time
			return "no item has the key: new items with it are suppressed for a minute"
		}
		return "no item has the key: new items with it are suppressed until " + render.Time(e.Until)
	case eventlog.DidNothing:
		return "no unfinished item has the key, and there is no suppression window"
	case eventlog.DidWithhold:
		return "suppressed, because a cancellation for the key arrived first"
	case eventlog.DidFindNoRun:
		return "no unfinished run has the key, so the signal was dropped"
	case eventlog.DidFail:
		return cmp.Or(e.Error, render.Hidden)
	default:
		return e.Error
	}
}

func unmatchedMessages() cmdkit.Command {
	columns := []render.Column[api.UnmatchedSubject]{
		{Head: "SUBJECT", Cell: func(u api.UnmatchedSubject) string { return u.Subject }},
		{Head: "MESSAGES", Cell: func(u api.UnmatchedSubject) string { return strconv.Itoa(u.Count) }},
		{Head: "LAST", Cell: func(u api.UnmatchedSubject) string { return render.Time(u.Last) }},
		{Head: "RULE", Cell: func(u api.UnmatchedSubject) string { return u.Rule.Name }},
	}
	return cmdkit.Command{
		Name: "unmatched", Usage: "list the subjects of the last day's messages on which no rule has acted", Example: "belfry message unmatched",
		Notes: "RULE names a rule that matches the subject, but was paused or had a false condition. The leader counts in memory, so a restart or a failover empties the list.",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "message", "unmatched", api.UnmatchedInput{}, func(u api.Unmatched) error {
				return s.Term.Print(render.Table(columns, u.Subjects, true))
			})
		},
	}
}
