package scheduler

import (
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// OutboxAttention lists the problems that live executors report of their outboxes. Many report the same, so only the first counts.
func (l Live) OutboxAttention() (entries []api.Attention) {
	executors := l.dispatcher.executors.byName
	seen := map[[3]string]bool{}

	for _, name := range slices.Sorted(maps.Keys(executors)) {
		e := executors[name]
		for _, problem := range e.app.outboxProblems {
			entry := outboxEntry(e, problem)
			key := [3]string{e.app.module, problem.Outbox, entry.Reason}
			if seen[key] || !l.isAlive(e) {
				continue
			}

			seen[key] = true
			entries = append(entries, entry)
		}
	}
	return entries
}

func outboxEntry(e *executor, problem wire.OutboxProblem) api.Attention {
	entry := api.Attention{
		Kind: api.AttentionOutbox, Count: max(problem.Refused, 1), Since: eventlog.TimeOf(problem.Since),
		Detail: problem.Error, Remedy: "belfry docs outbox",
	}

	if problem.Refused > 0 {
		entry.Reason = "rows_refused"
		entry.Message = fmt.Sprintf("Belfry refuses %d of the jobs in the outbox %q of %s, and retries them", problem.Refused, problem.Outbox, e.app.module)
	} else {
		entry.Reason = "relay_failed"
		entry.Message = fmt.Sprintf("executor %s cannot relay the outbox %q of %s, and keeps trying", e.id.name, problem.Outbox, e.app.module)
	}
	return entry
}

// outboxNotes leave the errors out, since viewers read the status.
func (l Live) outboxNotes() (notes []string) {
	for _, entry := range l.OutboxAttention() {
		notes = append(notes, entry.Message+`: "belfry run failures" shows the cause`)
	}
	return notes
}
