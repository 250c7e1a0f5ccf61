package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/ansi"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

func runVerbs() verb {
	n := runEntity()
	signaled := n
	signaled.afterChange = noteKept
	return group("run", n.kind.About,
		n.list(append(runFilterFlags(), whereFlag(), boolFlag("data", "with the input of each run, for -o json")), listRuns),
		n.count(append(runFilterFlags(), whereFlag()), listRuns),
		runTimeline(),
		recentRuns(),
		runStats(),
		runFailures(),
		orKey(resolveRun(n.argument)),
		orKey(reopenRun(n.argument)),
		orKey(n.get()),
		orKey(runLogs(n.argument)),
		signalRun(signaled),
		orKey(skipWait(n)),
		orKey(retryRun(n.argument)),
		retryRuns(),
		orKey(n.cancel("stop one run")),
		cancelRuns(),
	)
}

func runFilterFlags() []cli.Flag {
	return []cli.Flag{
		textFlag("status", "`STATUS`: Queued, Processing, Completed, Failed or Canceled"),
		textFlag("trigger", "of the trigger `NAME_OR_ID`"),
		textFlag("item", "of the item `NAME_OR_ID`"),
		textFlag("function", "of the function `NAME_OR_ID`"),
		textFlag("running-user", "that ran as the user `NAME_OR_ID`"),
		textFlag("name", "whose name contains `TEXT`"),
		keyFilterFlag(),
		textFlag("rule", "whose item the rule `NAME_OR_ID` has made"),
		textFlag("since", "created since `TIME`, or a duration ago such as 12h"),
		textFlag("until", "created before `TIME`, or a duration ago such as 12h"),
		textFlag("ended-since", "that ended since `TIME`, or a duration ago such as 12h"),
		textFlag("ended-until", "that ended before `TIME`, or a duration ago such as 12h"),
		expiredFlag(),
		boolFlag("waiting", "that wait in a step: for a time, a signal or calls"),
		textFlag("approver", "whose present wait names the user `ID` in by"),
		textFlag("called-by", "that steps of the run `NAME_OR_ID` have started"),
		boolFlag("untriggered", "of items and calls, not of triggers"),
		boolFlag("in-stats", "that run stats counts: no canceled runs, repetitions and tries"),
		textFlag("retry-of", "that repeat the run `ID`"),
		textFlag("batch", "that one retry-many started: the `BATCH` that it printed"),
		boolFlag("unresolved", "that failed and still need attention"),
		textFlag("failure", "that need attention and failed with the same function and error as the run `ID`"),
	}
}

func listRuns(ctx context.Context, s *session, page api.List) (any, error) {
	in, err := runFilter(ctx, s, page)
	if err == nil {
		in.Where, err = s.line.where()
	}
	return in, err
}

func runFilter(ctx context.Context, s *session, page api.List) (api.RunList, error) {
	in := api.RunList{
		List: page, Name: s.line.flags.String("name"), Status: s.line.status(), Function: s.line.ref("function"), RunningUser: s.line.ref("running-user"),
		Since: s.line.time("since"), Until: s.line.time("until"), Untriggered: s.line.flags.Bool("untriggered"), InStats: s.line.flags.Bool("in-stats"), RetryOf: s.line.flags.String("retry-of"), Batch: s.line.flags.String("batch"),
		EndedSince: s.line.time("ended-since"), EndedUntil: s.line.time("ended-until"), ExpiredSince: s.line.time("expired-since"),
		Unresolved: s.line.flags.Bool("unresolved"), Failure: s.line.flags.String("failure"), Data: s.line.flags.Bool("data"),
		Key: s.line.key(), Rule: s.line.ref("rule"), Waiting: s.line.flags.Bool("waiting"), Approver: s.line.flags.String("approver"),
	}
	err := s.line.refuseEmpty()
	if err != nil {
		return in, err
	}
	if s.line.flags.IsSet("trigger") {
		if in.Trigger, err = s.conn.id(ctx, "trigger", s.line.flags.String("trigger")); err != nil {
			return in, err
		}
	}
	if s.line.flags.IsSet("called-by") {
		if in.CalledBy, err = s.runOrItem(ctx, s.line.flags.String("called-by")); err != nil {
			return in, err
		}
	}
	if s.line.flags.IsSet("item") {
		in.Item, err = s.conn.id(ctx, "item", s.line.flags.String("item"))
	}
	return in, err
}

func runEntity() entity[api.Run] {
	n := entityOf(eventlog.EntityRun, cells[api.Run]{
		"ATTEMPT": func(r api.Run) string {
			if r.HasSteps {
				return "" // each wait ends an attempt, so their number says nothing of failures
			}
			return strconv.Itoa(r.Attempt)
		},
		"LATE": func(r api.Run) string {
			if r.LatenessMS == nil {
				return ""
			}
			return formatSpan(time.Duration(*r.LatenessMS * float64(time.Millisecond)))
		},
		"ERROR": func(r api.Run) string { return orHidden(why(r.Error, r.CanceledBy, r.CancelReason), "error", r.Hidden) },
	}, nil)
	n.hint, n.keyOf = moreOutput, func(r api.Run) string { return r.Key }
	n.inWords, n.waitOf = runFields, func(r api.Run) *api.Wait { return r.Waiting }
	n.heldOf = func(r api.Run) *api.Held { return r.Held }
	return n
}

// moreOutput says where to read all output if the record has only its beginning.
func moreOutput(r api.Run) string {
	if r.HistorySince != 0 {
		return "history begins at " + formatTime(r.HistorySince) + ": earlier steps or output of this run may be gone"
	}
	if !r.LogsTruncated && !slices.ContainsFunc(r.Steps, hasMoreOutput) {
		return ""
	}
	return "there is more output: see belfry run logs " + r.ID
}

// hasMoreOutput says that a step keeps only the beginning of its output. Each line counts with about 64 bytes more.
func hasMoreOutput(step api.RunStep) bool {
	size := 0
	for _, line := range step.Logs {
		size += len(line.Text) + 64
	}
	return size >= wire.StepLogBytesMax
}

func retryRun(takes string) verb {
	return runEntity().started("run", verb{
		name: "retry", usage: "repeat a run that has ended, with the same input, as a new run", argument: takes,
		example: "belfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --wait\nbelfry run retry run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --data '{\"to\": \"Ann\"}'\nbelfry run retry --key order/7 --keep-steps",
		flags: []cli.Flag{
			textFlag("data", "replace all of its input with this `JSON` object; @FILE reads a file"),
			boolFlag("keep-steps", "keep the steps that it has finished, and go on from there in the newest code"),
			boolFlag("once", "refuse it if another run repeats the run already; a terminal asks then"),
			boolFlag("yes", "do not ask for confirmation", "y"),
		},
	}, func(ctx context.Context, s *session) (any, error) {
		data, err := s.line.data("data")
		if err != nil {
			return nil, err
		}
		id, key, err := s.named(ctx, "run")
		asks := s.term.isTerminal(s.term.in) && s.term.isTerminal(s.term.errs) && !s.line.flags.Bool("yes")
		return api.Call{ID: id, Key: key, Data: data, Once: s.line.flags.Bool("once") || asks, KeepSteps: s.line.flags.Bool("keep-steps")}, err
	})
}

// askStart sends a request that starts a run. If somebody has repeated the same run already, a terminal asks whether to
// run it once more.
func askStart(ctx context.Context, s *session, entity, verb string, req any) (jsontext.Value, error) {
	raw, err := s.conn.ask(ctx, entity, verb, req)
	refused, _ := errors.AsType[*api.Error](err)
	call, _ := req.(api.Call)
	if refused == nil || refused.Field != "once" || !call.Once || s.line.flags.Bool("once") {
		return raw, err
	}
	s.term.note("%s", refused.Message)
	if !s.term.confirm(ctx, "run it once more?") {
		return nil, errors.New("nothing was started")
	}
	call.Once = false
	return s.conn.ask(ctx, entity, verb, call)
}

func runLogs(takes string) verb {
	return verb{
		name: "logs", usage: "show what the code of one run printed and logged; -f shows it live", argument: takes,
		example: "belfry run logs run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE\nbelfry run logs run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --follow\nbelfry run logs --key lead/42/follow-up",
		flags: []cli.Flag{
			follow("go on until the run has ended; -o json writes one line of output to a line"),
			intFlag("attempt", "of attempt `N`", "the last"),
		},
		do: func(ctx context.Context, s *session) error {
			id, err := s.runID(ctx)
			if err != nil {
				return err
			}
			in := api.RunLogsInput{ID: id, Attempt: s.line.number("attempt")}
			if s.line.flags.Bool("follow") {
				last, err := followRun(ctx, s, in, s.term.printLine)
				if errors.Is(err, context.Canceled) {
					return nil // the user pressed Ctrl-C
				}
				if err == nil {
					noteFailure(s.term, last)
				}
				return err
			}
			logs, err := printLogs(ctx, s, in, s.term.printLine)
			if err == nil && !s.line.json() {
				noteFailure(s.term, logs)
			}
			return err
		},
	}
}

// printLogs prints the output of an attempt so far.
func printLogs(ctx context.Context, s *session, in api.RunLogsInput, print func(eventlog.LogLine) error) (logs api.RunLogs, _ error) {
	c, err := s.conn.client(ctx)
	if err != nil {
		return logs, err
	}
	if logs, err = c.ReadRunLogs(ctx, in); err != nil {
		return logs, err
	}
	if s.line.json() {
		return logs, s.term.printAsJSON(logs)
	}
	for _, line := range append(logs.Lines, logs.Live...) {
		if err := print(line); err != nil {
			return logs, err
		}
	}
	noteMissing(s.term, logs)
	if logs.Waiting != nil {
		s.term.note("the run waits %s", waitInWords(logs.Waiting))
	}
	if logs.Attempt > 1 && in.Attempt == nil && !logs.HasSteps {
		others := "--attempt 1 shows that of the first"
		if logs.HistorySince != 0 {
			others = "that of attempts before " + formatTime(logs.HistorySince) + " is gone, as history begins there"
		}
		s.term.note("this is the output of attempt %d: %s", logs.Attempt, others)
	}
	return logs, nil
}

// noteFailure says why the attempt failed, if it did.
func noteFailure(term *terminal, logs api.RunLogs) {
	if logs.Error == nil {
		return
	}
	which := "attempt " + strconv.Itoa(logs.Attempt)
	if logs.HasSteps {
		which = "the attempt"
	}
	term.note("%s failed: %s: %s", which, logs.Error.Type, logs.Error.Message)
	for line := range strings.Lines(logs.Error.Traceback) {
		_, _ = fmt.Fprintln(term.errs, ansi.Plain(line)) // as note does
	}
}

// noteMissing says which output is missing.
func noteMissing(term *terminal, logs api.RunLogs) {
	switch {
	case logs.Missing != "" && logs.HistorySince != 0:
		term.note("the output lacks %s: the run is older than history, which begins at %s", logs.Missing, formatTime(logs.HistorySince))
	case logs.Missing != "":
		term.note("the output of attempt %d lacks %s: a node has failed meanwhile, history is being erased, or the output is too old (long output is kept for 7 days, or until newer output needs the room)", logs.Attempt, logs.Missing)
	case logs.Truncated && logs.LeftOut == nil: // a node of an earlier release does not say what is missing
		term.note("this is not the whole output: belfry run logs --follow shows all that is kept")
	}
}
