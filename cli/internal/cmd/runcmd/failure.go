package runcmd

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/describe"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/node/api"
)

// runFailures is run failures: what the person on call looks at first.
func runFailures() cmdkit.Command {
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
	return cmdkit.Command{
		Name: "failures", Usage: "show what needs attention: failed runs, and work that is not being done",
		Example: "belfry run failures\nbelfry run failures --since 12h --overdue-after 30s",
		Unbound: []cli.Flag{
			cmdkit.TextFlag("since", "runs that failed since `TIME`, or a duration ago such as 12h (default: 7d)"),
			cmdkit.TextFlag("overdue-after", "list blocked work that is late by this `DURATION` (default: 5m)"),
			cmdkit.IntFlag("limit", "at most `N` failures, up to 100", "100"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.Failures{Since: s.Line.Time("since"), Limit: s.Line.Number("limit"), OverdueAfter: s.Line.Flags.String("overdue-after")}
			return cmdkit.AskAndPrint(ctx, s, "run", "failures", in, func(view api.FailuresView) error {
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
				err := s.Term.Print(render.Table(columns, view.Failures, true))
				if view.More > 0 {
					s.Term.Note("there are %d more failures: solve these first, or add --since", view.More)
				}
				last, since, keep := view.Failures[0].Run, "", ""
				if view.Failures[0].HasSteps {
					keep = " --keep-steps"
				}
				if s.Line.Flags.IsSet("since") {
					since = " --ended-since " + s.Line.Flags.String("since")
				}
				s.Term.Note("to see the runs of the first failure: belfry run list --failure %s%s", last, since)
				if len(view.Failures[0].Hidden) > 0 { // the caller's role may change nothing
					return err
				}
				s.Term.Note("to repeat them: belfry run retry-many --failure %s%s%s", last, since, keep)
				s.Term.Note("if nothing is left to do: belfry run resolve %s", last)
				return err
			})
		},
	}
}

// resolveFailure is run resolve, or run reopen.
func resolveFailure(name, usage, takes string, said func(api.ResolvedFailure) string) cmdkit.Command {
	return cmdkit.Command{
		Name: name, Usage: usage, Argument: takes, Example: "belfry run " + name + " run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.Resolve{ID: s.Arg()}
			if !strings.HasPrefix(in.ID, api.AttentionPrefix) {
				var err error
				in.ID, in.Key, err = crud.Named(ctx, s, "run")
				if err != nil {
					return err
				}
			}
			return cmdkit.AskAndPrint(ctx, s, "run", name, in, func(f api.ResolvedFailure) error {
				return s.Term.Print(said(f), "\n")
			})
		},
	}
}

func resolveRun(takes string) cmdkit.Command {
	return resolveFailure("resolve", "say that nothing is left to do for the runs that failed as this one did", takes, func(f api.ResolvedFailure) string {
		return fmt.Sprintf("%s is done with %q of %s: it needs attention again if it comes again", f.ResolvedBy, f.Error, failed(f))
	})
}

func reopenRun(takes string) cmdkit.Command {
	return resolveFailure("reopen", "take back run resolve", takes, func(f api.ResolvedFailure) string {
		return fmt.Sprintf("%q of %s needs attention", f.Error, failed(f))
	})
}

func failed(f api.ResolvedFailure) string {
	return describe.Target(f.Function, f.Automation) + f.Hook.Name + f.Rule.Name
}
