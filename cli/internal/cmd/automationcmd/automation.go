package automationcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry automation.
func Command() cmdkit.Command {
	n := crud.Of[api.Automation](eventlog.EntityAutomation, nil)
	n.InWords = func(a api.Automation) map[string]string {
		return map[string]string{"steps": automationText(a), "data_fields": dataFieldsText(a)}
	}
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, a api.Automation) { cmdkit.NoteWarnings(s, a.Note) }
	return n.Group(n.Create(nil), runAutomation(n))
}

func runAutomation(n crud.Entity[api.Automation]) cmdkit.Command {
	var opts struct {
		call api.Call
		wait runwait.Options
	}

	cmd := n.Command("run", "run an automation now")
	cmd.Flags = append(runcmd.CallFlags(&opts.call), opts.wait.Flags()...)
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		opts.call.ID = s.Arg()
		return runcmd.Start(ctx, s, n.Name, opts.call, opts.wait)
	}
	return cmd
}

func dataFieldsText(a api.Automation) string {
	var names []string
	for _, field := range a.DataFields {
		name := render.Printable(field.Name)
		if !field.Required {
			name += " (optional)"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

// automationText has a line for each step, and below it one for each of its settings.
func automationText(a api.Automation) string {
	var text strings.Builder
	for n, step := range a.Steps {
		does := stepDoes(step)
		if step.Wait != nil && step.Wait.For == 0 && len(a.Hidden) > 0 {
			does = "wait " + render.Hidden
		}
		fmt.Fprintf(&text, "%d. %s: %s\n", n+1, render.Printable(step.Name), render.Printable(does))
		setting := func(name, value string) {
			if value != "" && value != "{}" && value != "null" {
				fmt.Fprintf(&text, "     %-8s %s\n", name, render.Printable(value))
			}
		}
		setting("when", step.When)
		setting("each", step.Each)
		setting("data", string(step.Data))
		if r := step.Retry; r != nil {
			setting("retry", fmt.Sprintf("%d attempts, backoff %v", r.MaxAttempts, r.Backoff))
		}
		if step.Timeout != 0 {
			setting("timeout", step.Timeout.InDays())
		}
		if step.ContinueOnError {
			setting("on error", "continue")
		}
	}
	return text.String()
}

func stepDoes(step eventlog.Step) string {
	switch w := step.Wait; {
	case w == nil && step.Automation.ID != "":
		return "run the automation " + render.NameOrID(step.Automation)
	case w == nil:
		return "run the function " + render.NameOrID(step.Function)
	case len(w.Signal) > 0 && w.Timeout != 0:
		return "wait for the signal " + strings.Join(w.Signal, " or ") + describe.FromUsers(w.By) + ", at most " + w.Timeout.InDays()
	case len(w.Signal) > 0:
		return "wait for the signal " + strings.Join(w.Signal, " or ") + describe.FromUsers(w.By)
	case w.Until != "":
		return "wait until " + w.Until
	default:
		return "wait for " + cmp.Or(w.ForExpression, w.For.InDays())
	}
}
