package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// drainPoll is how often the command asks for the progress.
	drainPoll = 250 * time.Millisecond
	// drainNoteEvery is the least time between two lines of progress.
	drainNoteEvery = 2 * time.Second
)

type drainOptions struct {
	undo    bool
	timeout time.Duration
}

func drainCommand() cmdkit.Command {
	var opts drainOptions
	return cmdkit.Command{
		Name: "drain", Argument: "[NAME]",
		Usage: "stop starting runs on the node or executor NAME, or in the whole cluster, and wait until all results are stored",
		Notes: `A drain lasts until --undo, also through restarts. Belfry continues to accept requests, and new runs wait.
Ctrl-C and --timeout end only the wait. The exit status is 1 if a run is lost with its executor during the wait.`,
		Example: "belfry cluster drain n2\nbelfry cluster drain n2 --undo\nbelfry cluster drain --timeout 10m",
		Flags: bind.Flags{
			bind.Bool(&opts.undo, "undo", "end the drain, so that runs start again"),
			bind.Duration(&opts.timeout, "timeout", "exit with status 1 if runs are still in progress after `DURATION`").DefaultText("no limit"),
		},
		Run: opts.run,
	}
}

func (o *drainOptions) run(ctx context.Context, s *cmdkit.Session) error {
	name := s.Arg()
	if o.timeout < 0 {
		return input.Usagef("--timeout is negative: give a duration such as 10m")
	}

	all, err := askDrains(ctx, s, "drain", api.ClusterDrain{Name: name, Undo: o.undo})
	switch {
	case err != nil:
		return err
	case o.undo && s.JSON:
		return s.Term.PrintAsJSON(all)
	case o.undo:
		return s.Term.Print(undoneText(name, all))
	}

	before, _ := findDrain(all, name)
	if !all.Unchanged {
		before.Lost = 0 // this request began the drain
	}

	all, err = o.await(ctx, s, name, all)
	if err != nil {
		return err
	}
	return reportDrained(s, name, all, before.Lost)
}

// reportDrained fails if runs were lost while the command waited. A repeated command only notes those, so that the
// operator can decide to continue.
func reportDrained(s *cmdkit.Session, name string, all api.Drains, lostBefore int) error {
	if s.JSON {
		if err := s.Term.PrintAsJSON(all); err != nil {
			return err
		}
	}

	drain, _ := findDrain(all, name)
	loss := "an executor was stopped or lost with " + runsInWords(drain.Lost, drain.LostRuns) + "; that code may start again, and may still be running on a lost executor"
	stored := "all results are stored"
	switch {
	case drain.Lost > lostBefore:
		return fmt.Errorf("%s: check that executor before you continue; the drain lasts until %s", loss, undoCommand(name))
	case drain.Lost > 0:
		s.Term.Note("earlier in this drain, %s", loss)
		stored = "all other results are stored"
	}

	if s.JSON {
		return nil
	}
	return s.Term.Print(fmt.Sprintf("%s is drained, and %s; to start runs again: %s\n", drainSubject(name), stored, undoCommand(name)))
}

func findDrain(all api.Drains, name string) (_ api.Drain, found bool) {
	for _, d := range all.Drains {
		if d.Name == name {
			return d, true
		}
	}
	return api.Drain{}, false
}

// await returns when a drain is complete. It outlasts restarts and failovers.
func (o *drainOptions) await(ctx context.Context, s *cmdkit.Session, name string, all api.Drains) (api.Drains, error) {
	if o.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.timeout)
		defer cancel()
	}

	progress := drainProgress{session: s}
	for {
		drain, found := findDrain(all, name)
		if !found {
			return all, errors.New("the drain was undone meanwhile, so runs start again: run the command again before you stop anything")
		}
		if drain.Running == 0 {
			return all, nil
		}
		progress.show("waiting for " + runsInWords(drain.Running, drain.Runs))

		var err error
		all, err = nextDrains(ctx, s, &progress)
		if ctx.Err() != nil {
			return all, fmt.Errorf("stopped waiting for %s; the drain continues: run the command again, or end it with %s", runsInWords(drain.Running, drain.Runs), undoCommand(name))
		}
		if err != nil {
			return all, fmt.Errorf("%w; the drain continues: run the command again, or end it with %s", err, undoCommand(name))
		}
	}
}

// nextDrains asks again after a pause, until Belfry responds.
func nextDrains(ctx context.Context, s *cmdkit.Session, progress *drainProgress) (api.Drains, error) {
	for {
		select {
		case <-ctx.Done():
			return api.Drains{}, ctx.Err()
		case <-time.After(drainPoll):
		}

		all, err := askDrains(ctx, s, "drains", struct{}{})
		if ctx.Err() != nil || !api.Is(err, api.Unavailable) && !api.Is(err, api.Timeout) {
			return all, err
		}
		progress.show("Belfry does not respond; still waiting")
	}
}

func askDrains(ctx context.Context, s *cmdkit.Session, verb string, request any) (api.Drains, error) {
	raw, err := s.Conn.Ask(ctx, "cluster", verb, request)
	if err != nil {
		return api.Drains{}, err
	}
	return render.Decode[api.Drains](raw)
}

// drainProgress prints whole lines, since drains often run in scripts, whose logs should show them.
type drainProgress struct {
	session *cmdkit.Session
	last    string
	shown   time.Time
}

func (p *drainProgress) show(line string) {
	if line == p.last || time.Since(p.shown) < drainNoteEvery {
		return
	}

	p.session.Term.Note("%s", line)
	p.last = line
	p.shown = time.Now()
}

// runsInWords counts runs, and names some of them.
func runsInWords(count int, some []string) string {
	ids := strings.Join(some, ", ")
	switch {
	case count == 1:
		return "1 run: " + ids
	case count > len(some):
		return fmt.Sprintf("%d runs: %s and others", count, ids)
	}
	return fmt.Sprintf("%d runs: %s", count, ids)
}

// undoneText also names the drains that are left, since they may still block the same runs.
func undoneText(name string, left api.Drains) string {
	var text strings.Builder
	if left.Unchanged {
		fmt.Fprintf(&text, "%s had no drain of its own\n", drainSubject(name))
	} else {
		fmt.Fprintf(&text, "the drain of %s has ended\n", drainSubject(name))
	}

	for _, d := range left.Drains {
		fmt.Fprintf(&text, "%s is still drained; to start runs again: %s\n", drainSubject(d.Name), undoCommand(d.Name))
	}
	return text.String()
}

func drainSubject(name string) string {
	if name == "" {
		return "the cluster"
	}
	return name
}

func undoCommand(name string) string {
	if name == "" {
		return "belfry cluster drain --undo"
	}
	return "belfry cluster drain " + name + " --undo"
}
