//go:build !windows

package servercmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// These limits keep one event from filling the screen.
const (
	devNamesMax       = 3
	devFaultsMax      = 20
	devResultBytesMax = 500
)

// devRunIDLength is how much of the end of its id tells a run from those beside it.
const devRunIDLength = 6

// devConsole prints what belfry dev and its runs do. It is safe for concurrent use.
type devConsole struct {
	term *terminal.Terminal

	mu       sync.Mutex
	warnings []string // of the project as it was last loaded
}

// say prints a text behind the time, and indents its further lines.
func (c *devConsole) say(format string, args ...any) {
	var text strings.Builder
	margin := c.term.Now().Format(time.TimeOnly)
	for line := range strings.Lines(fmt.Sprintf(format, args...)) {
		fmt.Fprintf(&text, "%s %s\n", margin, c.term.Shown(strings.TrimSuffix(line, "\n")))
		margin = strings.Repeat(" ", len(time.TimeOnly)+2)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.term.PrintColoured(text.String()) // the node continues without a reader
}

// Printed implements exec.Observer.
func (c *devConsole) Printed(run *wire.RunSpec, line wire.LogLine) {
	c.say("%s | %s%s", runLabel(run), line.Text, render.Extra(line.ExtraJSON()))
}

// Ended implements exec.Observer.
func (c *devConsole) Ended(run *wire.RunSpec, o wire.Outcome) {
	how := strings.ReplaceAll(string(o.Kind), "_", " ")
	if !o.Started.IsZero() {
		how += " after " + o.Finished.Sub(o.Started).Round(100*time.Microsecond).String()
	}

	switch label := runLabel(run); {
	case o.Wait != nil:
		c.say("%s waits in the step %q", label, o.Wait.Name)
	case o.Snooze != "" && !o.RetryByTask:
		c.say("%s snoozed", label)
	case o.Error != nil && o.RetryByTask:
		c.say("%s retries (%s): %s: %s", label, run.Run, o.Error.Type, o.Error.Message)
	case o.Error != nil:
		c.say("%s %s (%s): %s: %s\n%s", label, how, run.Run, o.Error.Type, o.Error.Message, o.Error.Traceback)
	case len(o.Result) > 0 && o.Result.Kind() != 'n':
		c.say("%s %s: %s", label, how, api.Cut(string(o.Result), devResultBytesMax))
	default:
		c.say("%s %s", label, how)
	}
}

func runLabel(run *wire.RunSpec) string {
	return fmt.Sprintf("%s[%s]", run.FunctionName, run.Run[max(0, len(run.Run)-devRunIDLength):])
}

func (c *devConsole) changed(files []string) {
	if len(files) > 0 {
		c.say("changed: %s", firstOf(files, devNamesMax, ", "))
	}
}

// warn prints the warnings that are new.
func (c *devConsole) warn(warnings []string) {
	for _, warning := range warnings {
		if !c.hasWarned(warning) {
			c.say("warning: %s", warning)
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.warnings = warnings
}

func (c *devConsole) hasWarned(warning string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.warnings, warning)
}

func (c *devConsole) applied(result project.Result) {
	names := map[project.Action][]string{}
	var notes []string
	for _, change := range result.Changes {
		names[change.Action] = append(names[change.Action], change.Name)
		for _, note := range []string{change.Note, change.Stays} {
			if note != "" {
				notes = append(notes, change.Name+": "+strings.TrimSpace(note))
			}
		}
	}

	summary := "applied " + result.Project
	for _, action := range []project.Action{project.Create, project.Adopt, project.Update, project.Delete, project.Retain} {
		if len(names[action]) > 0 {
			summary += fmt.Sprintf("; %sed %s", strings.TrimSuffix(string(action), "e"), firstOf(names[action], devNamesMax, ", "))
		}
	}
	if len(result.Changes)+result.Unchanged == 0 {
		summary += "; it is empty: a .py file needs [tool.belfry] to be a function"
	}
	c.say("%s\n%s", summary, firstOf(notes, devFaultsMax, "\n"))
}

func (c *devConsole) ready(addr string, hasApp bool) {
	enqueue := ""
	if hasApp {
		enqueue = fmt.Sprintf("Enqueue:    BELFRY_SERVER=http://%s (with Celery: belfry://%s)\n", addr, addr)
	}
	c.say("ready; press Ctrl-C to stop\n%sWeb UI:     http://%s\nCommands:   belfry --nats http://%s run list", enqueue, addr, addr)
}

func (c *devConsole) failed(err error, wasReady bool) {
	text := err.Error()
	if faults, ok := errors.AsType[project.Faults](err); ok {
		var lines []string
		for _, fault := range faults {
			lines = append(lines, fault.Error())
		}
		text = firstOf(lines, devFaultsMax, "\n")
	}
	c.say("error: %s", text)

	if wasReady {
		c.say("the last good code keeps running: fix the error, and save")
		return
	}
	c.say("the project is not applied: fix the error and save, or press Ctrl-C to change a flag or a variable")
}

// firstOf joins the first texts, and counts the others.
func firstOf(texts []string, most int, separator string) string {
	if len(texts) <= most {
		return strings.Join(texts, separator)
	}
	return fmt.Sprintf("%s%sand %d more", strings.Join(texts[:most], separator), separator, len(texts)-most)
}

// devLog drops the log lines whose advice the console has printed. The executor repeats them at each reload.
type devLog struct {
	slog.Handler

	console *devConsole
}

// WithAttrs implements slog.Handler.
func (l devLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return devLog{Handler: l.Handler.WithAttrs(attrs), console: l.console}
}

// Handle implements slog.Handler.
func (l devLog) Handle(ctx context.Context, record slog.Record) error {
	for attr := range record.Attrs {
		if attr.Key == "do" && l.console.hasWarned(attr.Value.String()) {
			return nil
		}
	}
	return l.Handler.Handle(ctx, record)
}
