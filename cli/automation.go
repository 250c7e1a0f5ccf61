package cli

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func automationVerbs() verb {
	n := entityOf[api.Automation](eventlog.EntityAutomation, nil, nil)
	n.inWords = func(a api.Automation) map[string]string { return map[string]string{"steps": automationText(a)} }
	n.afterChange = func(_ context.Context, s *session, a api.Automation) { noteWarnings(s, a.Note) }
	return records(n, runNow(n.name, n.argument, "run it now", n.example("run"), callFlags(), callRequest))
}

// automationText has a line for each step, and below it one for each of its settings.
func automationText(a api.Automation) string {
	var text strings.Builder
	for n, step := range a.Steps {
		does := stepDoes(step)
		if step.Wait != nil && step.Wait.For == 0 && len(a.Hidden) > 0 {
			does = "wait " + hiddenText
		}
		fmt.Fprintf(&text, "%d. %s: %s\n", n+1, printable(step.Name), printable(does))
		setting := func(name, value string) {
			if value != "" && value != "{}" && value != "null" {
				fmt.Fprintf(&text, "     %-8s %s\n", name, printable(value))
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
		return "run the automation " + nameOrID(step.Automation)
	case w == nil:
		return "run the function " + nameOrID(step.Function)
	case len(w.Signal) > 0 && w.Timeout != 0:
		return "wait for the signal " + strings.Join(w.Signal, " or ") + fromUsers(w.By) + ", at most " + w.Timeout.InDays()
	case len(w.Signal) > 0:
		return "wait for the signal " + strings.Join(w.Signal, " or ") + fromUsers(w.By)
	case w.Until != "":
		return "wait until " + w.Until
	default:
		return "wait for " + cmp.Or(w.ForExpression, w.For.InDays())
	}
}
