package runwait

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// forever is how long --wait waits unless --wait-timeout says otherwise.
const forever = time.Duration(math.MaxInt64)

var errWaitTimeout = errors.New("the wait is over")

// Options say whether a command waits for the item or the run that it starts.
type Options struct {
	Wait         bool
	follow       bool
	timeout      time.Duration
	timeoutGiven bool
}

// Flags binds the options.
func (o *Options) Flags() bind.Flags {
	return bind.Flags{
		bind.Bool(&o.Wait, "wait", "wait until the run has ended, then show its output and its result"),
		FollowFlag(&o.follow, "wait, and show the output while the run is in progress"),
		bind.Duration(&o.timeout, "wait-timeout", "wait for this `DURATION` at most").Given(&o.timeoutGiven),
	}
}

// Timeout returns how long to wait; 0 means not to wait.
func (o *Options) Timeout() time.Duration {
	switch {
	case o.timeoutGiven:
		return max(o.timeout, time.Millisecond)
	case o.Wait, o.follow:
		return forever
	}
	return 0
}

// outcome is the end of an item or a run.
type outcome struct {
	Status  api.Status      `json:"status"`
	Started eventlog.Time   `json:"started_date"`
	Result  jsontext.Value  `json:"result"`
	Error   *eventlog.Error `json:"error"`
	Waiting *api.Wait       `json:"waiting"`
	Held    *api.Held       `json:"held"`
	Draft   bool            `json:"draft"`

	Progress *eventlog.Progress `json:"progress"`

	Successor string           `json:"successor"`
	Work      *api.WorkOutcome `json:"outcome"`

	CanceledBy   string `json:"canceled_by"`
	CancelReason string `json:"cancel_reason"`
}

// waitPause is the shortest time between two requests that wait for the end of a run.
const waitPause = 200 * time.Millisecond

// Poll gets a record until it has ended, and returns it. It goes on through outages. Its requests begin at least a pause apart.
func Poll[R any](ctx context.Context, s *cmdkit.Session, entity string, pause time.Duration, request any, ended func(R) bool) (jsontext.Value, error) {
	for {
		next := time.After(pause)
		raw, err := s.Conn.Ask(ctx, entity, "get", request)
		if err == nil {
			if record, err := render.Decode[R](raw); err != nil || ended(record) {
				return raw, err
			}
		} else if failed, ok := errors.AsType[*api.Error](err); !ok || failed.Outcome() == api.Rejected {
			return nil, cmp.Or(context.Cause(ctx), err)
		}
		select {
		case <-next:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// watch waits for the end of an item or a run. Each second, it shows what that waits for, and its progress.
func watch(ctx context.Context, s *cmdkit.Session, bar *Bar, entity, id, run string) (jsontext.Value, error) {
	defer bar.erase()

	notes := Notes{Term: s.Term}
	return Poll(ctx, s, entity, waitPause, api.GetEnded{Get: api.GetOf(entity, id), Wait: "1s"}, func(o outcome) bool {
		bar.erase()
		notes.see(run, o.Waiting)
		notes.seeHeld(o.Held)
		bar.Show(o.Progress, o.Status.Final())
		return o.Status.Final()
	})
}

// Await waits until an item or a run has ended, then prints its output and its result, or the record as
// JSON. If it did not complete, that is an error.
func (o *Options) Await(ctx context.Context, s *cmdkit.Session, entity, id string) (err error) {
	timeout := o.Timeout()
	waiting, stop := context.WithTimeoutCause(ctx, timeout, errWaitTimeout)
	defer stop()

	run := eventlog.PrefixRun + eventlog.Suffix(id)
	bar := NewBar(s)
	if o.follow {
		_, err = follow(waiting, s, bar, api.RunLogsInput{ID: run, After: api.FirstOutput}, s.Term.PrintText)
		err = skipForbiddenOutput(s, err)
	}

	var raw jsontext.Value
	if err == nil {
		raw, err = watch(waiting, s, bar, entity, id, run)
	}
	switch {
	case errors.Is(err, errWaitTimeout):
		return fmt.Errorf("%s %s has not ended within %v: it is still waiting or running, see belfry %s get %s", entity, id, timeout, entity, id)
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("interrupted: %s %s continues, see belfry %s get %s", entity, id, entity, id)
	case err != nil:
		return fmt.Errorf("%w; only the wait has failed, see belfry %s get %s", err, entity, id)
	}

	end, err := render.Decode[outcome](raw)
	if end.Successor != "" {
		s.Term.Note("%s %s has handed its work on to item %s", entity, id, end.Successor)
		return o.awaitSuccessor(waiting, s, run, end.Successor)
	}
	if err == nil {
		err = cmdkit.PrintResponse(s, raw, func(outcome) error { return o.printOutcome(ctx, s, run, end) })
	}
	switch {
	case err != nil || end.Status == api.Completed:
		return err
	case end.CanceledBy != "": // an error beside it is that of an earlier attempt
		return fmt.Errorf("%s %s has ended %s %s: see belfry %s get %s", entity, id, end.Status, describe.Why(nil, end.CanceledBy, end.CancelReason), entity, id)
	case end.Error != nil:
		err = fmt.Errorf("%s %s has ended %s: %s: %s: see belfry %s get %s", entity, id, end.Status, end.Error.Type, end.Error.Message, entity, id)
		return &input.NotedError{Err: err, Note: SeeManual(end.Error)}
	}
	return fmt.Errorf("%s %s has ended %s: see belfry %s get %s", entity, id, end.Status, entity, id)
}

// skipForbiddenOutput turns a refusal of run.logs into a note. The exit status must tell how the run has ended.
func skipForbiddenOutput(s *cmdkit.Session, err error) error {
	if !api.Is(err, api.Forbidden) {
		return err
	}

	s.Term.Note("the output is not shown: that needs a token and a role that allow run.logs")
	return nil
}

func (o *Options) printOutcome(ctx context.Context, s *cmdkit.Session, run string, end outcome) error {
	if end.Started != 0 && !o.follow {
		_, err := PrintLogs(ctx, s, api.RunLogsInput{ID: run}, s.Term.PrintText)
		if err := skipForbiddenOutput(s, err); err != nil {
			return err
		}
	}

	if end.Draft && end.Error != nil { // its author is debugging
		noteTraceback(s.Term, end.Error)
	}
	if end.Status != api.Completed || len(end.Result) == 0 {
		return nil
	}
	return s.Term.PrintJSON(end.Result)
}
