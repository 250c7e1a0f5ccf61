package functioncmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type runOptions struct {
	call api.Call
	test bool
	wait runwait.Options
}

func runFunction(n crud.Entity[api.Function]) cmdkit.Command {
	var opts runOptions
	cmd := n.Command("run", "run a function now")
	cmd.Flags = slices.Concat(runcmd.CallFlags(&opts.call), bind.Flags{
		bind.Bool(&opts.call.Try, "try", "make it a test run, whose failure does not need attention"),
		bind.Bool(&opts.test, "test", "send a test notification with a function made from a template, and wait for the end"),
	}, opts.wait.Flags())
	cmd.Run = opts.run
	return cmd
}

func (o *runOptions) run(ctx context.Context, s *cmdkit.Session) error {
	o.call.ID = s.Arg()
	if o.test {
		return o.sendTest(ctx, s)
	}
	return runcmd.Start(ctx, s, "function", o.call, o.wait)
}

// sendTest sends a test message. All ready functions take the same data, so a copy may have any name.
func (o *runOptions) sendTest(ctx context.Context, s *cmdkit.Session) error {
	if o.call.Data != nil {
		return input.Usagef("--test and --data are both given: keep one")
	}

	template, err := templateNamed(ctx, s.Conn, "", api.TemplatesInput{})
	if err != nil {
		return err
	}

	o.call.Data = template.Test
	o.call.Try = true
	run, err := client.Call[api.Meta](ctx, s.Conn, "function.run", o.call)
	if err != nil {
		return err
	}

	o.wait.Wait = true
	if err := stopFailedTest(ctx, s, run.ID, o.wait.Timeout()); err != nil {
		return err
	}
	return o.wait.Await(ctx, s, "run", run.ID)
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

	err = fmt.Errorf("the test has failed: %s: %s", first.Error.Type, first.Error.Message)
	return &input.NotedError{Err: err, Note: runwait.SeeManual(first.Error)}
}
