package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func runQueues() cmdkit.Command {
	return cmdkit.Command{
		Name: "queues", Usage: "show the backlog of each pool, or the functions and executors of one", Argument: "[POOL]",
		Example: `belfry run queues
belfry run queues mail
belfry run list --pool app:mail --state due --order oldest`,
		Notes: `A pool has a queue for tasks, app:POOL, and one for stored code, code:POOL. DUE runs wait only for a slot. BLOCKED runs
are due, too, but a free slot would not start them. RETRYING and LATER runs wait for their time.

To list the runs behind a number, give its queue to run list as --pool, and its column as --state. For RUNNING, give
--status Processing.`,
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.QueuesInput{Pool: s.Arg()}
			return cmdkit.AskAndPrint(ctx, s, "run", "queues", in, func(view api.Queues) error { return printQueues(s, in.Pool, view) })
		},
	}
}

func printQueues(s *cmdkit.Session, pool string, view api.Queues) error {
	if view.Incomplete {
		defer s.Term.Note("the node is still loading due runs, and counts them as later or retrying: try again in a moment")
	}

	switch {
	case len(view.Queues) > 0:
	case pool == "":
		s.Term.Note("no pool has an unfinished run or a live executor")
		return nil
	default:
		s.Term.Note("the pool %s has no unfinished run and no live executor: see belfry run queues", pool)
		return nil
	}

	columns := slices.Concat(
		[]render.Column[api.Queue]{{Head: "QUEUE", Cell: func(q api.Queue) string { return q.ID }}},
		countColumns(view.Now, func(q api.Queue) api.QueueCounts { return q.QueueCounts }),
	)
	columns = slices.Insert(columns, len(columns)-1, render.Column[api.Queue]{Head: "BUSY", Cell: describeSlots})

	text := render.Table(columns, view.Queues, true)
	for _, q := range view.Queues {
		text += queueDetails(q, view.Now)
	}
	return s.Term.Print(text)
}

// queueDetails has the tables of a queue's functions and executors, if the response lists these.
func queueDetails(q api.Queue, now eventlog.Time) (text string) {
	if len(q.Functions) > 0 {
		name := func(f api.QueueFunction) string { return describe.Target(f.Function, f.Automation) }
		columns := slices.Concat(
			[]render.Column[api.QueueFunction]{{Head: "FUNCTION", Cell: name}},
			countColumns(now, func(f api.QueueFunction) api.QueueCounts { return f.QueueCounts }),
		)
		text += "\nin " + q.ID + "\n" + render.Table(columns, q.Functions, true)
	}

	if len(q.Executors) > 0 {
		text += "\nfor " + q.ID + "\n" + render.Table([]render.Column[api.QueueExecutor]{
			{Head: "EXECUTOR", Cell: func(e api.QueueExecutor) string { return render.Printable(e.Name) }},
			{Head: "BUSY", Cell: func(e api.QueueExecutor) string { return fmt.Sprintf("%d/%d", e.Busy, e.Slots) }},
			{Head: "NOTE", Cell: describeExecutor},
		}, q.Executors, true)
	}
	return text
}

// countColumns ends with the forecast.
func countColumns[R any](now eventlog.Time, countsOf func(R) api.QueueCounts) []render.Column[R] {
	column := func(head string, cell func(api.QueueCounts) string) render.Column[R] {
		return render.Column[R]{Head: head, Cell: func(row R) string { return cell(countsOf(row)) }}
	}

	return []render.Column[R]{
		column("DUE", func(c api.QueueCounts) string { return about(c) + strconv.Itoa(c.Due) }),
		column("OLDEST", func(c api.QueueCounts) string { return describeOldest(c, now) }),
		column("RUNNING", func(c api.QueueCounts) string { return strconv.Itoa(c.Running) }),
		column("RETRYING", func(c api.QueueCounts) string { return strconv.Itoa(c.Retrying) }),
		column("BLOCKED", describeBlocked),
		column("LATER", func(c api.QueueCounts) string { return strconv.Itoa(c.Later) }),
		column("FORECAST", func(c api.QueueCounts) string { return describe.Forecast(c.Forecast, now) }),
	}
}

func about(c api.QueueCounts) string {
	if c.Estimated {
		return "~"
	}
	return ""
}

// describeOldest takes the oldest blocked run if none is due.
func describeOldest(c api.QueueCounts, now eventlog.Time) string {
	since := cmp.Or(c.OldestDue, c.OldestBlocked)
	if since == 0 {
		return ""
	}
	return render.Span(now.Std().Sub(since.Std()).Round(time.Second))
}

func describeBlocked(c api.QueueCounts) string {
	count := about(c) + strconv.Itoa(c.Blocked)
	if c.Blocked == 0 {
		return count
	}

	var reasons []string
	for _, reason := range slices.Sorted(maps.Keys(c.BlockedBy)) {
		if n := c.BlockedBy[reason]; n == c.Blocked {
			reasons = append(reasons, string(reason))
		} else {
			reasons = append(reasons, fmt.Sprintf("%d %s", n, reason))
		}
	}
	return count + " (" + strings.Join(reasons, ", ") + ")"
}

func describeSlots(q api.Queue) string {
	switch {
	case q.Pool == "":
		return ""
	case q.ExecutorCount == 0:
		return "no executor"
	}

	slots := fmt.Sprintf("%d/%d", q.Busy, q.Slots)
	if q.AsyncRuns > 0 {
		slots += fmt.Sprintf(" +%d async", q.AsyncRuns)
	}
	if q.Shared {
		slots += " shared"
	}
	return slots
}

func describeExecutor(e api.QueueExecutor) string {
	var notes []string
	if e.App != "" {
		notes = append(notes, "runs "+render.Printable(e.App))
	}
	if e.AsyncRuns > 0 {
		notes = append(notes, render.Count(e.AsyncRuns, "async run"))
	}
	if e.Shared {
		notes = append(notes, "also serves other pools")
	}
	if e.Drained {
		notes = append(notes, "drained")
	}
	return strings.Join(notes, ", ")
}
