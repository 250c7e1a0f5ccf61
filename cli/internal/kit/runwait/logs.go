package runwait

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/manual"
)

// PrintLogs prints the output of an attempt so far.
func PrintLogs(ctx context.Context, s *cmdkit.Session, in api.RunLogsInput, print func(eventlog.LogLine) error) (logs api.RunLogs, _ error) {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return logs, err
	}

	logs, err = c.ReadRunLogs(ctx, in)
	if err != nil {
		return logs, err
	}
	if s.JSON {
		return logs, s.Term.PrintAsJSON(logs)
	}
	for _, line := range append(logs.Lines, logs.Live...) {
		if err := print(line); err != nil {
			return logs, err
		}
	}
	noteMissing(s.Term, logs)
	if logs.Waiting != nil {
		s.Term.Note("the run waits %s", describe.Wait(logs.Waiting))
	}
	if logs.Attempt > 1 && in.Attempt == nil && !logs.HasSteps {
		others := "belfry run logs with --attempt 1 shows the first attempt"
		if logs.HistorySince != 0 {
			others = "the output of attempts before " + render.Time(logs.HistorySince) + " was pruned from history"
		}
		s.Term.Note("this is the output of attempt %d: %s", logs.Attempt, others)
	}
	return logs, nil
}

// NoteFailure says why the attempt failed, if it did.
func NoteFailure(term *terminal.Terminal, logs api.RunLogs) {
	if logs.Error == nil {
		return
	}
	which := "attempt " + strconv.Itoa(logs.Attempt)
	if logs.HasSteps {
		which = "the attempt"
	}
	term.Note("%s failed: %s: %s", which, logs.Error.Type, logs.Error.Message)
	noteTraceback(term, logs.Error)
	if see := SeeManual(logs.Error); see != "" {
		term.Note("%s", see)
	}
}

// SeeManual returns a note that points to the manual if the error has one of Belfry's own types, else "".
func SeeManual(failure *eventlog.Error) string {
	if failure == nil || !manual.ExplainsRunError(failure.Type) {
		return ""
	}

	// Libraries such as requests have a class Timeout, too. Only then does the traceback contain the error's own line.
	if failure.Type == "Timeout" && strings.Contains(failure.Traceback, strings.TrimSuffix("Timeout: "+failure.Message, ": ")) {
		return ""
	}

	return "for help, run belfry docs run-errors.md#" + strings.ToLower(failure.Type)
}

func noteTraceback(term *terminal.Terminal, failure *eventlog.Error) {
	for line := range strings.Lines(failure.Traceback) {
		_, _ = fmt.Fprintln(term.Errs, ansi.Plain(line)) // as Terminal.Note does
	}
}

// noteMissing says which output is missing.
func noteMissing(term *terminal.Terminal, logs api.RunLogs) {
	switch {
	case logs.Missing != "" && logs.HistorySince != 0:
		term.Note("the output is missing %s: the run is older than history, which begins at %s", logs.Missing, render.Time(logs.HistorySince))
	case logs.Missing != "":
		term.Note("the output of attempt %d is missing %s: a node has failed meanwhile, history is being erased, or the output is too old (long output is kept for 7 days, or until newer output needs the room)", logs.Attempt, logs.Missing)
	case logs.Truncated && logs.LeftOut == nil:
		term.Note("this is not the whole output: belfry run logs --follow shows all that is kept")
	}
}
