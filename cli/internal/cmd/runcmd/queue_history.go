package runcmd

import (
	"context"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// runQueueHistory is run queue-history: a row for each interval in which the queue had work.
func runQueueHistory() cmdkit.Command {
	var in api.QueueHistory
	return cmdkit.Command{
		Name: "queue-history", Usage: "show the arrivals, completions, backlog and delay of a queue over time",
		Example: "belfry run queue-history --pool mail\nbelfry run queue-history --since 1d",
		Flags: bind.Flags{
			bind.String(&in.Pool, "pool", "only the work of the pool `NAME`, or of a queue such as app:mail"),
			bind.Time(&in.Since, "since", "begin at `TIME`, or a duration ago such as 12h (default: 1h)"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "run", "queue_history", in, func(view api.QueueHistoryView) error { return printQueueHistory(s, view) })
		},
	}
}

func orMore(step api.QueueStep) string {
	if step.UnknownWaits > 0 {
		return "+"
	}
	return ""
}

func printQueueHistory(s *cmdkit.Session, view api.QueueHistoryView) error {
	columns := []render.Column[api.QueueStep]{
		{Head: "FROM", Cell: func(step api.QueueStep) string { return render.Time(step.From) }},
		{Head: "ARRIVED", Cell: func(step api.QueueStep) string { return strconv.Itoa(step.Arrived) }},
		{Head: "ENDED", Cell: func(step api.QueueStep) string { return strconv.Itoa(step.Ended) }},
		{Head: "BACKLOG", Cell: func(step api.QueueStep) string { return strconv.Itoa(step.Backlog) + orMore(step) }},
		{Head: "DELAY", Cell: func(step api.QueueStep) string { return formatTook(step.DelayMS) }},
	}
	defer s.Term.NoteHistory(view.HistorySince)

	active := slices.DeleteFunc(view.Steps, func(step api.QueueStep) bool { return step == api.QueueStep{From: step.From} })
	if len(active) == 0 {
		s.Term.Note("the queue has had no work since %s", render.Time(view.Since))
		return nil
	}

	err := s.Term.Print(render.Table(columns, active, true))
	if slices.ContainsFunc(active, func(step api.QueueStep) bool { return step.UnknownWaits > 0 }) {
		s.Term.Note("+ means that the backlog and the delay may have been higher: Belfry keeps only a run's first and last wait")
	}

	switch {
	case view.BackedUpSince == 0:
		s.Term.Note("the queue is not backed up")
	case view.BackedUpSince < view.Since:
		s.Term.Note("the queue has been backed up since %s or earlier: add --since to see more", render.Time(view.BackedUpSince))
	default:
		s.Term.Note("the queue has been backed up since %s", render.Time(view.BackedUpSince))
	}
	return err
}
