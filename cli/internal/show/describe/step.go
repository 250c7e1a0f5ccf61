package describe

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Steps is a table of the steps of a run, with the output of each below it.
func Steps(r api.Run) string {
	rows, below := [][]string{{"STEP", "STATUS", "STARTED", "TOOK", "RESULT"}}, [][]string{nil}
	for _, step := range r.Steps {
		took, result := "", resultText(step.Kind, step.Signal, step.FromRule, step.Result, step.Error)
		if step.Started != 0 && step.Finished != 0 {
			took = render.Span(time.Duration(step.Finished-step.Started) * time.Millisecond)
		}
		switch {
		case step.Status == api.Waiting && r.Waiting != nil:
			result = Wait(r.Waiting)
		case step.Status == api.Skipped || step.Status == api.Canceled:
			result = ""
		case step.FanOut.Calls > 0 && step.Error == nil:
			result = fmt.Sprintf("results: %d, see run list --called-by", step.FanOut.Calls)
		case step.Tries > 1:
			result = fmt.Sprintf("after %d attempts: %s", step.Tries, result)
		}
		if step.Attempt == 0 {
			step.Status += " (kept)"
		}
		rows = append(rows, []string{render.Truncate(step.Name, render.CellWidthMax), string(step.Status), cmp.Or(render.Time(step.Started), "-"), cmp.Or(took, "-"), render.Truncate(result, render.LastWidthMax)})
		var lines []string
		if step.Condition != "" {
			lines = append(lines, render.Printable(step.Condition))
		}
		for _, line := range step.Logs {
			lines = append(lines, line.Text)
		}
		below = append(below, WithTraceback(lines, step.Error))
	}
	return render.AlignAbove(rows, below)
}

// resultText says how a step has ended. signal is the one that it has taken, which a rule may have sent.
func resultText(kind eventlog.StepKind, signal string, rule eventlog.Ref, result []byte, failed *eventlog.Error) string {
	switch {
	case failed != nil:
		return Why(failed, "", "")
	case kind == eventlog.StepSleep:
		return ""
	case kind != eventlog.StepWaitFor:
		return string(result)
	case signal == "":
		return "timed out"
	}
	taken, _ := render.Decode[struct {
		api.Signal
		User string `json:"user"`
	}](result) // if it has another form, its name is enough
	if taken.Data.Kind() == 'n' {
		taken.Data = nil
	}
	return strings.TrimSpace(fmt.Sprintf("%s from %s %s", signal, senderText(taken.User, rule), string(taken.Data)))
}

// senderText names the sender of a signal.
func senderText(user string, rule eventlog.Ref) string {
	switch {
	case rule.ID != "":
		return "a message through rule " + cmp.Or(rule.Name, rule.ID)
	case user == eventlog.System: // earlier releases did not record the rule
		return "a message"
	default:
		return user
	}
}

// WithTraceback appends the traceback of an error, if it has one, to lines of output.
func WithTraceback(lines []string, failed *eventlog.Error) []string {
	if failed == nil || failed.Traceback == "" {
		return lines
	}
	return append(lines, strings.Split(strings.TrimRight(failed.Traceback, "\n"), "\n")...)
}
