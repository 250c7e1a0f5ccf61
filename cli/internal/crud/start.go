package crud

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/runwait"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Started completes a verb of another entity that creates a run or an item, and may wait for its end.
func (n Entity[R]) Started(of string, v cmdkit.Command, build func(context.Context, *cmdkit.Session) (any, error)) cmdkit.Command {
	name := v.Name
	v.Unbound = append(v.Unbound,
		cmdkit.BoolFlag("wait", "wait until it has ended, then show what it printed and its result"),
		runwait.FollowWaiting(),
		cmdkit.TextFlag("wait-timeout", "wait for this `DURATION` at most"),
	)
	v.Run = func(ctx context.Context, s *cmdkit.Session) error {
		req, err := build(ctx, s)
		if err != nil {
			return err
		}
		timeout, err := runwait.WaitTimeout(s.Line)
		if err != nil {
			return err
		}
		raw, err := askStart(ctx, s, of, name, req)
		if err != nil {
			return err
		}
		if of == "item" {
			noteEnded(s.Term, raw)
		}
		if timeout == 0 {
			return n.row(s, raw)
		}
		record, err := lenient.Decode[api.Meta](raw)
		if err != nil {
			return err
		}
		if s.Line.Flags.Bool("test") {
			if err := stopFailedTest(ctx, s, record.ID, timeout); err != nil {
				return err
			}
		}
		return runwait.Await(ctx, s, n.Name, record.ID, timeout)
	}
	return v
}

// noteEnded says that an item which a create answers with has run before, because its --id was used already.
func noteEnded(term *terminal.Terminal, raw jsontext.Value) {
	item, err := lenient.Decode[api.Item](raw)
	if err == nil && (item.Status == api.Completed || item.Status == api.Failed) {
		term.Note("%s was created before and has already run: to run it again, choose another --id", item.ID)
	}
}

// askStart sends a request that starts a run. If somebody has repeated the same run already, a terminal asks whether to
// run it once more.
func askStart(ctx context.Context, s *cmdkit.Session, entity, verb string, req any) (jsontext.Value, error) {
	raw, err := s.Conn.Ask(ctx, entity, verb, req)
	refused, _ := errors.AsType[*api.Error](err)
	call, _ := req.(api.Call)
	if refused == nil || refused.Field != "once" || !call.Once || s.Line.Flags.Bool("once") {
		return raw, err
	}
	s.Term.Note("%s", refused.Message)
	if !s.Term.Confirm(ctx, "run it once more?") {
		return nil, errors.New("nothing was started")
	}
	call.Once = false
	return s.Conn.Ask(ctx, entity, verb, call)
}

// stopFailedTest waits for the first attempt of a test, and cancels the run if that has failed. Else a person would wait for
// all retries, such as when the executor lacks a secret.
func stopFailedTest(ctx context.Context, s *cmdkit.Session, run string, timeout time.Duration) error {
	waiting, stop := context.WithTimeout(ctx, timeout)
	defer stop()
	first, err := runwait.Follow(waiting, s, api.RunLogsInput{ID: run, Attempt: new(1), After: api.FirstOutput}, func(eventlog.LogLine) error { return nil })
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the test has not ended within %v: see belfry run get %s", timeout, run)
	}
	if err != nil {
		return fmt.Errorf("the test has not ended: see belfry run get %s: %w", run, err)
	}
	if first.Error == nil {
		return nil
	}
	if c, err := s.Conn.Client(ctx); err == nil && first.Status != api.Failed {
		_, _ = c.Ask(ctx, "run", "cancel", api.Cancel{ID: run, Reason: "the test has failed"}) // if it goes on, it only sends a test
	}
	return fmt.Errorf("the test has failed: %s: %s", first.Error.Type, first.Error.Message)
}
