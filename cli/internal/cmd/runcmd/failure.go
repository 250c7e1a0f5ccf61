package runcmd

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// runFailures is run failures: what the person on call looks at first.
func runFailures() cmdkit.Command {
	var in api.Failures
	var since string // the flag that gives the commands in the hints the same span
	parseSince := func(v bind.Value) (string, error) {
		since = " --ended-since " + render.ShellWord(v.Text)
		return v.Time(), nil
	}

	return cmdkit.Command{
		Name: "failures", Usage: "show what needs attention: failed runs and blocked work",
		Example: "belfry run failures\nbelfry run failures --since 12h --overdue-after 30s",
		Flags: bind.Flags{
			bind.Parsed(&in.Since, "since", "only runs that failed since `TIME`, or a duration ago such as 12h (default: 7d)", parseSince),
			bind.String(&in.OverdueAfter, "overdue-after", "list blocked work that is late by this `DURATION` (default: 5m)"),
			bind.OptionalInt(&in.Limit, "limit", "at most `N` failures, up to 100").DefaultText("100"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "run", "failures", in, func(view api.FailuresView) error { return printFailures(s, view, since) })
		},
	}
}

func printFailures(s *cmdkit.Session, view api.FailuresView, since string) error {
	columns := []render.Column[api.Failure]{
		{Head: "LAST RUN", Cell: func(f api.Failure) string { return f.Run }},
		{Head: "RUNS", Cell: func(f api.Failure) string { return strconv.Itoa(f.Count) }},
		{Head: "FAILED", Cell: func(f api.Failure) string { return render.Time(f.Last) }},
		{Head: "FUNCTION", Cell: func(f api.Failure) string { return describe.Target(f.Function, f.Automation) }},
		{Head: "TRIGGERS", Cell: func(f api.Failure) string {
			names := make([]string, len(f.Triggers))
			for n, t := range f.Triggers {
				names[n] = render.NameOrID(t)
			}
			return strings.Join(names, ", ")
		}},
		{Head: "ERROR", Cell: func(f api.Failure) string { return render.OrHidden(describe.Why(&f.Error, "", ""), "error", f.Hidden) }},
	}

	defer s.Term.NoteHistory(view.HistorySince)
	for _, r := range view.Rules {
		s.Term.Note("the rule %q has failed on %s, last at %s: %s", r.Rule.Name, render.Count(r.Count, "message"), render.Time(r.Last), render.OrHidden(render.Printable(r.Error), "error", r.Hidden))
	}

	if err := s.Term.Print(attentionText(view)); err != nil {
		return err
	}

	noteAttention(s.Term, view)
	if len(view.Failures) == 0 {
		return nil
	}

	err := s.Term.Print(render.Table(columns, view.Failures, true), failureDetails(view.Failures, since))
	if view.More > 0 {
		s.Term.Note("there are %d more failures: fix these first, or add --since", view.More)
	}

	noteRemedies(s.Term, view.Failures[0], since)
	return err
}

// failureDetails has what the table cannot show: the place of each failure, and its different messages.
func failureDetails(failures []api.Failure, since string) string {
	var text strings.Builder
	for _, f := range failures {
		if f.Place == "" && len(f.Messages) == 0 {
			continue
		}

		title := fmt.Sprintf("%s: %s in %s", f.Run, f.Error.Type, describe.Target(f.Function, f.Automation))
		if f.Place != "" {
			title += ", " + f.Place
		}
		fmt.Fprintln(&text, render.Printable(title))

		var listed []string
		for _, m := range f.Messages {
			listed = append(listed, m.Run)
			message := render.Printable(strings.Join(strings.Fields(m.Message), " "))
			fmt.Fprintf(&text, "  %s: %s (%s)\n", render.Count(m.Count, "run"), message, m.Run)
		}
		if f.OtherRuns > 0 {
			fmt.Fprintf(&text, "  %s with other messages: belfry run list --failure %s --except-messages %s%s\n",
				render.Count(f.OtherRuns, "run"), f.Run, strings.Join(listed, ","), since)
		}
	}

	if text.Len() == 0 {
		return ""
	}
	return "\n" + text.String()
}

func noteRemedies(term *terminal.Terminal, first api.Failure, since string) {
	term.Note("to see the runs of the first failure: belfry run list --failure %s%s", first.Run, since)
	if len(first.Hidden) > 0 { // the caller's role may change nothing
		return
	}

	keep := ""
	if first.HasSteps {
		keep = " --keep-steps"
	}
	term.Note("to rerun them: belfry run retry-many --failure %s%s%s", first.Run, since, keep)
	term.Note("if nothing is left to do: belfry run resolve %s", first.Run)
}

// resolveFailure is run resolve, or run reopen.
func resolveFailure(name, usage, argument string, said func(api.ResolvedFailure) string) cmdkit.Command {
	var which crud.Selector
	return which.OrKey(cmdkit.Command{
		Name: name, Usage: usage, Argument: argument, Example: "belfry run " + name + " run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
		Run: func(ctx context.Context, s *cmdkit.Session) (err error) {
			in := api.Resolve{ID: s.Arg(), Key: which.Key}
			if !strings.HasPrefix(in.ID, api.AttentionPrefix) {
				in.ID, err = which.ID(ctx, s, "run")
				if err != nil {
					return err
				}
			}

			return cmdkit.AskAndPrint(ctx, s, "run", name, in, func(f api.ResolvedFailure) error { return s.Term.Print(said(f), "\n") })
		},
	})
}

func resolveRun(argument string) cmdkit.Command {
	return resolveFailure("resolve", "resolve a failure: the runs that failed like this one no longer need attention", argument, func(f api.ResolvedFailure) string {
		if f.Error == string(api.AttentionDropped)+": unmatched" {
			return fmt.Sprintf("%s has resolved %q of %s: these subjects stay quiet until they match and lose their rule again", f.ResolvedBy, f.Error, failed(f))
		}
		return fmt.Sprintf("%s has resolved %q of %s: it needs attention again if it recurs", f.ResolvedBy, f.Error, failed(f))
	})
}

func reopenRun(argument string) cmdkit.Command {
	return resolveFailure("reopen", "undo run resolve, so that the failure needs attention again", argument, func(f api.ResolvedFailure) string {
		return fmt.Sprintf("%q of %s needs attention", f.Error, failed(f))
	})
}

func failed(f api.ResolvedFailure) string {
	return describe.Target(f.Function, f.Automation) + f.Hook.Name + f.Rule.Name
}
