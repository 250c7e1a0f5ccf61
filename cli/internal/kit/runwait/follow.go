package runwait

import (
	"context"
	"io"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/node/api"
)

// FollowFlag is the flag that shows output live.
func FollowFlag(follow *bool, usage string) bind.Flag {
	return bind.Bool(follow, "follow", usage).Alias("f").DefaultText("false")
}

// Follow prints the output of a run until the run has ended; as JSON, each line is an object
// with its attempt. The ends of attempts go to standard error. It returns the last answer.
func Follow(ctx context.Context, s *cmdkit.Session, in api.RunLogsInput, print func(eventlog.LogLine) error) (api.RunLogs, error) {
	return follow(ctx, s, NewBar(s), in, print)
}

func follow(ctx context.Context, s *cmdkit.Session, bar *Bar, in api.RunLogsInput, print func(eventlog.LogLine) error) (last api.RunLogs, _ error) {
	c, err := s.Conn.Client(ctx)
	if err != nil {
		return last, err
	}
	seen, told := 0, 0 // the last attempt, and the last whose end was told
	waits := Notes{Term: s.Term}
	if in.After == api.FirstOutput { // the command has just made the run, and the first answer may take 10 s
		waits.askHeld(ctx, s.Conn, in.ID)
	}
	live := liveLine{term: s.Term, hidden: s.JSON || !s.Term.IsTerminal(s.Term.Out)}
	defer live.erase()
	defer bar.erase()
	err = c.FollowRun(ctx, in, func(logs api.RunLogs) error {
		last = logs
		live.erase()
		bar.erase()
		if s.JSON {
			print = func(line eventlog.LogLine) error {
				return s.Term.PrintAsJSON(struct {
					Attempt int `json:"attempt"`
					eventlog.LogLine
				}{logs.Attempt, line})
			}
		}
		if logs.Attempt > seen && seen > told && !logs.HasSteps {
			s.Term.Note("attempt %d has ended: attempt %d follows", seen, logs.Attempt)
			told = seen
		}
		seen = logs.Attempt
		for _, line := range logs.Lines {
			if err := print(line); err != nil {
				return err
			}
		}
		switch {
		case seen <= told:
		case logs.HasSteps: // each wait ends an attempt, so only failures are news
			if logs.Error != nil && !logs.Ended {
				s.Term.Note("an attempt failed, and the run continues: %s: %s", logs.Error.Type, logs.Error.Message)
				told = seen
			}
		case logs.Status == api.Queued:
			s.Term.Note("attempt %d has ended: the run waits for the next one", seen)
			told = seen
		}
		if !logs.More {
			waits.see(in.ID, logs.Waiting)
		}
		if logs.Status == api.Queued && logs.Waiting == nil && len(logs.Lines) == 0 && !logs.Ended {
			waits.askHeld(ctx, s.Conn, in.ID)
		}
		noteMissing(s.Term, logs)
		live.show(logs.Live)
		if !live.visible { // they would share a line
			bar.Show(logs.Progress, logs.Ended)
		}
		return nil
	})
	return last, err
}

// liveWidth is how much of a line is shown that may still change: a terminal cannot erase one that it has
// wrapped.
const liveWidth = 79

// liveLine is the last line on a terminal while it may still change, such as a progress bar.
type liveLine struct {
	term    *terminal.Terminal
	hidden  bool // without a terminal, and as JSON
	visible bool
}

// show shows the last of the lines.
func (l *liveLine) show(lines []eventlog.LogLine) {
	if len(lines) == 0 || l.hidden {
		return
	}
	l.visible = l.term.Print(render.Truncate(ansi.Plain(lines[len(lines)-1].Text), liveWidth)) == nil
}

func (l *liveLine) erase() {
	if l.visible {
		l.visible = false
		_, _ = io.WriteString(terminal.Exact(l.term.Out), terminal.EraseLine) // the next line reports a failure
	}
}
