package server

import (
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// reportStored is scheduler.Config.Stored. Only the node that stores a commit calls it, so followers and replays log nothing.
func (n *Node) reportStored(state *projection.State, events []eventlog.Event, took time.Duration) {
	n.metrics.Stored(state, events, took)

	for i := range events {
		if failed, ok := events[i].Data.(*eventlog.Failed); ok {
			logFailedRun(n.cfg.Logger, state, events[i].Subject, failed.Error)
		}
	}
}

// logFailedRun leaves the rate to package logging, which folds and counts the lines of each function.
func logFailedRun(log *slog.Logger, state *projection.State, id string, cause eventlog.Error) {
	job := state.Job(id)
	if job == nil || job.Live.Draft != nil { // the author of a draft watches its run
		return
	}

	name := job.Target
	if function := state.FunctionOf(job); function != nil {
		name = function.Name
	}

	attrs := []any{"function", name, "run", job.RunID()}

	// Any other text of an error may contain a secret or a payload, even its type.
	switch cause.Type {
	case command.ErrorTimeout, command.ErrorExecutorLost, command.ErrorResultTooLarge,
		command.ErrorFunctionDeleted, command.ErrorAutomationDeleted, command.ErrorUserDeleted, command.ErrorSecretInGroup:
		attrs = append(attrs, "error", cause.Type)
	}

	log.Warn("a run has failed: see belfry run failures", attrs...)
}
