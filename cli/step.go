package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/ansi"
	"github.com/belfryhq/belfry/node/api"
)

func signalRun(n entity[api.Run]) verb {
	return n.recordVerb(verb{
		name: "signal", usage: "send a signal to a run, or to an item that has not begun", argument: "[" + n.argument + "] SIGNAL", severalArguments: true,
		example: n.example("signal"), notes: "The run keeps the signal until its code asks for it with valstorm.wait_for.",
		flags: []cli.Flag{
			textFlag("data", "`JSON` that the code gets with the signal; @FILE reads a file"), keyFlag(n.argument),
			textFlag("step", "only if the run waits for the signal in the step with this `NAME`"),
		},
	}, func(ctx context.Context, s *session) (any, error) {
		args, in := s.line.flags.Args().Slice(), api.Signal{Key: s.line.key(), Step: s.line.flags.String("step")}
		if slices.Contains(args, "") || in.Key == "" && len(args) != 2 || in.Key != "" && len(args) != 1 {
			return nil, usagef("signal takes %s or --key, and the name of the signal: see belfry run signal --help", n.argument)
		}
		var err error
		in.Name = args[len(args)-1]
		if in.Data, err = s.line.value("data", api.SignalBytesMax, `{"note": "fine"}`); err != nil || in.Key != "" {
			return in, err
		}
		in.ID, err = s.runOrItem(ctx, args[0])
		return in, err
	})
}

// runOrItem returns the id of a run, also of one whose item has not begun.
func (s *session) runOrItem(ctx context.Context, idOrName string) (string, error) {
	if strings.HasPrefix(idOrName, eventlog.PrefixItem) {
		return eventlog.RunOfItem(idOrName), nil
	}
	id, err := s.conn.id(ctx, "run", idOrName)
	if api.Is(err, api.NotFound) {
		if item, itemErr := s.conn.id(ctx, "item", idOrName); itemErr == nil {
			return eventlog.RunOfItem(item), nil
		}
	}
	return id, err
}

// noteKept says that a run has not taken a signal, as after a typing error in its name.
func noteKept(_ context.Context, s *session, r api.Run) {
	if name := strings.TrimSpace(s.line.flags.Args().Get(s.line.flags.NArg() - 1)); slices.Contains(r.Signals, name) {
		s.term.note("the run does not wait for %s now: it keeps the signal until a wait_for takes it", name)
	}
}

func skipWait(n entity[api.Run]) verb {
	return n.recordVerb(verb{
		name: "skip", usage: "end the sleep or the snooze of a run, or its wait for a signal or a retry, as if the time were over", argument: n.argument, example: n.example("skip"),
		flags: []cli.Flag{
			textFlag("step", "only if it waits in the step with this `NAME`"),
			boolFlag("retry", "only if it waits for its next attempt, after a failure or a snooze"),
		},
	}, func(ctx context.Context, s *session) (any, error) {
		id, key, err := s.named(ctx, "run")
		return api.Skip{ID: id, Key: key, Step: s.line.flags.String("step"), Retry: s.line.flags.Bool("retry")}, err
	})
}

// waitsFor is what ends a wait, in a few words; "" for nil.
func waitsFor(w *api.Wait) string {
	switch {
	case w == nil:
		return ""
	case len(w.Signals) > 0:
		return "signal " + strings.Join(w.Signals, " or ") + fromUsers(w.By)
	case w.Kind == eventlog.StepWaitFor:
		return "signal " + hiddenText + fromUsers(w.By)
	case w.Kind == eventlog.StepCallEach:
		return fmt.Sprintf("%d of %d calls of %s", w.CallsLeft, w.Calls, cmp.Or(w.Step, hiddenText))
	case w.Kind == eventlog.StepCall:
		return "call " + cmp.Or(w.Step, hiddenText)
	}
	return "time"
}

// fromUsers names the users whose signals end a wait. It is empty if those of all users do.
func fromUsers(by []string) string {
	if len(by) == 0 {
		return ""
	}
	return " from " + strings.Join(by, " or ")
}

// waitInWords completes "the run waits".
func waitInWords(w *api.Wait) string {
	switch {
	case w.Kind == eventlog.StepSleep:
		return "until " + formatTime(w.Until)
	case w.Until != 0:
		return "for " + waitsFor(w) + ", until " + formatTime(w.Until)
	case len(w.Signals) > 0, w.Kind == eventlog.StepWaitFor:
		return "for " + waitsFor(w) + ", without a timeout"
	}
	return "for " + waitsFor(w)
}

// waitColumns are added to a table in which something waits.
func waitColumns[R any](waitOf func(R) *api.Wait) []column[R] {
	return []column[R]{
		{"WAITS FOR", func(r R) string { return waitsFor(waitOf(r)) }},
		{"UNTIL", func(r R) string { return formatTime(cmp.Or(waitOf(r), new(api.Wait)).Until) }},
	}
}

// waitNotes tells a person who waits for a run what the run waits for, once for each step.
type waitNotes struct {
	term   *terminal
	told   string         // the last step
	held   api.HeldReason // the last that was told
	failed bool           // it was told with an error
}

func (n *waitNotes) see(run string, w *api.Wait) {
	if w == nil || w.Step == n.told {
		return
	}
	n.told = w.Step
	if len(w.Signals) > 0 {
		n.term.note("the run waits %s: belfry run signal %s %s", waitInWords(w), run, shellWord(w.Signals[0]))
	} else {
		n.term.note("the run waits %s", waitInWords(w))
	}
}

func shellWord(word string) string {
	if strings.ContainsAny(word, " '\"\\$`&|;<>()*?[]{}#~!") {
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	return word
}

// runFields are the fields that run get shows in words.
func runFields(r api.Run) map[string]string {
	shown := waitFields(r.Waiting, r.Held)
	shown["cold_start"] = coldStartInWords(r.ColdStart)
	if shown["steps"] = stepsText(r); r.HasSteps {
		shown["attempt"] = "see the steps"
	}
	if by := r.CalledBy; by != nil {
		shown["called_by"] = fmt.Sprintf("%s, step %s, index %d", by.Run, by.Step, by.Index)
	}
	return shown
}

func waitFields(w *api.Wait, h *api.Held) map[string]string {
	shown := map[string]string{}
	if w != nil {
		shown["waiting"] = waitInWords(w) + " (since " + formatTime(w.Since) + ")"
	}
	if h != nil {
		shown["held"] = heldInWords(h)
	}
	return shown
}

// stepsText is a table of the steps of a run, with the output of each below it.
func stepsText(r api.Run) string {
	rows, below := [][]string{{"STEP", "STATUS", "STARTED", "TOOK", "RESULT"}}, [][]string{nil}
	for _, step := range r.Steps {
		took, result := "", resultText(step.Kind, step.Signal, step.Result, step.Error)
		if step.Started != 0 && step.Finished != 0 {
			took = formatSpan(time.Duration(step.Finished-step.Started) * time.Millisecond)
		}
		switch {
		case step.Status == api.Waiting && r.Waiting != nil:
			result = waitInWords(r.Waiting)
		case step.Status == api.Skipped || step.Status == api.Canceled:
			result = ""
		case step.Tries > 1:
			result = fmt.Sprintf("after %d tries: %s", step.Tries, result)
		}
		if step.Attempt == 0 {
			step.Status += " (kept)"
		}
		rows = append(rows, []string{truncate(step.Name, cellWidthMax), string(step.Status), cmp.Or(formatTime(step.Started), "-"), cmp.Or(took, "-"), truncate(result, lastWidthMax)})
		var lines []string
		if step.Condition != "" {
			lines = append(lines, printable(step.Condition))
		}
		for _, line := range step.Logs {
			lines = append(lines, line.Text)
		}
		below = append(below, withTraceback(lines, step.Error))
	}
	return alignAbove(rows, below)
}

// resultText says how a step has ended. signal is the one that it has taken.
func resultText(kind eventlog.StepKind, signal string, result []byte, failed *eventlog.Error) string {
	switch {
	case failed != nil:
		return why(failed, "", "")
	case kind == eventlog.StepSleep:
		return ""
	case kind != eventlog.StepWaitFor:
		return string(result)
	case signal == "":
		return "timed out"
	}
	taken, _ := decode[struct {
		api.Signal
		User string `json:"user"`
	}](result) // if it has another form, its name is enough
	if taken.Data.Kind() == 'n' {
		taken.Data = nil
	}
	return strings.TrimSpace(fmt.Sprintf("%s from %s %s", signal, taken.User, string(taken.Data)))
}

func withTraceback(lines []string, failed *eventlog.Error) []string {
	if failed == nil || failed.Traceback == "" {
		return lines
	}
	return append(lines, strings.Split(strings.TrimRight(failed.Traceback, "\n"), "\n")...)
}

// alignAbove aligns rows, and puts lines of output below each.
func alignAbove(rows, below [][]string) string {
	var text strings.Builder
	for n, row := range slices.Collect(strings.Lines(align(rows))) {
		text.WriteString(row)
		for _, line := range below[n] {
			text.WriteString(strings.TrimRight("  | "+ansi.Plain(line), " ") + "\n")
		}
	}
	return text.String()
}

// stepEventInShort is the data of an event about a step or a snooze in a line of the audit; "" for other events.
func stepEventInShort(e api.Event) string {
	switch _, verb, _ := strings.Cut(strings.TrimPrefix(string(e.Type), "belfry."), "."); verb {
	case "step_ended":
		if d, err := decode[eventlog.StepEnded](e.Data); err == nil && d.Skipped {
			return d.Name + ": skipped"
		} else if err == nil {
			return d.Name + ": " + cmp.Or(resultText(d.Kind, d.Signal, d.Result, d.Error), "over")
		}
	case "snoozed":
		if d, err := decode[eventlog.Snoozed](e.Data); err == nil {
			return snoozeInShort(d)
		}
	case "suspended":
		if d, err := decode[eventlog.Suspended](e.Data); err == nil {
			calls := len(cmp.Or(d.Calls, new(eventlog.Calls)).List)
			return "waits " + waitInWords(&api.Wait{Wait: d.Wait, Calls: calls, CallsLeft: calls})
		}
	}
	return ""
}
