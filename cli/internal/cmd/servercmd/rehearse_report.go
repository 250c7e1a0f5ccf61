//go:build !windows

package servercmd

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
)

// printReport prints the timeline of a rehearsal, and its warnings.
func printReport(s *cmdkit.Session, report rehearsal.Report) error {
	defer func() {
		for _, warning := range report.Warnings {
			s.Term.Note("warning: %s", warning)
		}
	}()
	if s.JSON {
		return s.Term.PrintAsJSON(report)
	}
	rows, below := [][]string{{"TIME", "STEP", "WHAT"}}, [][]string{nil}
	for _, e := range report.Timeline {
		step := strings.Trim(e.Call+"/"+e.Step, "/")
		if e.Call == "" {
			step = e.Step
		}
		rows = append(rows, []string{e.After.InDays(), render.Truncate(step, render.CellWidthMax), render.Truncate(happened(e), render.LastWidthMax)})
		below = append(below, describe.WithTraceback(e.Output, e.Error))
	}
	return s.Term.Print(render.AlignAbove(rows, below))
}

func happened(e rehearsal.Entry) string {
	data, until := strings.TrimSuffix(" "+string(e.Result), " "), cmp.Or(e.Until, new(eventlog.Duration)).InDays()
	switch e.What {
	case rehearsal.Signaled:
		return "signal " + e.Name + data
	case rehearsal.Scheduled:
		return fmt.Sprintf("would schedule %q at %s%s", e.Name, until, data)
	case rehearsal.Retries:
		return "fails, next attempt at " + until + ": " + describe.Why(e.Error, "", "")
	case rehearsal.Snoozes:
		return "snoozes until " + until
	case rehearsal.Waits:
		switch {
		case e.Kind == eventlog.StepCall:
			return "calls"
		case e.Kind == eventlog.StepCallEach:
			return fmt.Sprintf("calls %d times", e.Calls)
		case e.Until == nil:
			return "waits"
		}
		return "waits until " + until
	case rehearsal.Ended:
		return ended(e)
	case rehearsal.Printed:
	}
	return "prints"
}

func ended(e rehearsal.Entry) string {
	switch {
	case e.Step == "" && e.Error != nil:
		return "the run fails: " + describe.Why(e.Error, "", "")
	case e.Step == "":
		return "the run returns " + string(e.Result)
	case e.Error != nil:
		return "fails: " + describe.Why(e.Error, "", "")
	case e.Kind == eventlog.StepSleep:
		return "wakes up"
	case e.Kind == eventlog.StepWaitFor && e.Name == "":
		return "times out"
	case e.Kind == eventlog.StepWaitFor:
		return "takes " + e.Name
	}
	return "returns " + string(e.Result)
}

// problemOf returns why a rehearsal has not passed, and what to do.
func problemOf(report rehearsal.Report) error {
	switch report.Verdict {
	case rehearsal.Passed:
		return nil
	case rehearsal.Stuck:
		return errors.New(report.Problem + ": add --signal NAME@DURATION, or give wait_for a timeout")
	case rehearsal.Endless:
		return errors.New(report.Problem + ": add the --signal that ends its loop, or raise --max-waits")
	case rehearsal.Missing:
		return errors.New(report.Problem + ": add --function NAME=FILE, or --result NAME=JSON")
	case rehearsal.Differs:
		return errors.New("the plays differ: " + report.Problem)
	case rehearsal.Failed:
	}
	return errors.New(report.Problem)
}

// notePassed says what a rehearsal has shown, and what has really run.
func notePassed(term *terminal.Terminal, report rehearsal.Report) {
	if report.Stops == 0 {
		term.Note("passed: the function has no steps, so it was played once")
	} else {
		term.Note("passed: stopped after each step (%d in all), the code goes the same way; the steps ran only in the first play", report.Stops)
	}
}
