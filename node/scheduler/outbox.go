package scheduler

import (
	"context"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/intake"
)

// askOutbox creates the items of rows that an application executor relays, outside of the loop.
func (q *questions) askOutbox(executor string, ask wire.CallbackRequest) {
	e := q.executors.byName[executor]
	if e == nil || !e.hasApp() || e.id.incarnation != ask.Incarnation {
		return
	}

	select {
	case q.answering <- struct{}{}:
	default:
		return
	}

	by := command.BySystem(q.decider.now())
	by.Zones = q.cfg.Zones
	by.SameData = q.decider.keeper.SameData
	reply := wire.CallbackReply{Stream: ask.Stream, Incarnation: ask.Incarnation, Number: ask.Number, Epoch: q.executors.epoch()}

	q.loop.background(questionTimeout, func(ctx context.Context) {
		defer func() { <-q.answering }()

		in := q.decider.intake(ask.Secrets)

		var request Request
		for _, row := range ask.Outbox {
			request.Commands = append(request.Commands, outboxCommand(by, in, row))
		}

		answer, err := q.do(ctx, request)
		if err != nil {
			return // the executor asks again, perhaps the next leader
		}

		reply.Answer = outboxResult(ask.Outbox, answer.Results)
		q.executors.send(executor, wire.VerbScheduled, reply)
	})
}

// outboxCommand encrypts a row, unless in is nil. A row that needs a missing key is refused, so it stays and the others pass.
func outboxCommand(by command.By, in *intake.Intake, row wire.OutboxRow) command.Command {
	if in != nil && in.Concerns([]byte(row.Item)) {
		item, err := in.Item([]byte(row.Item), intake.Stored{})
		if err != nil {
			return command.Refused{By: by, Err: err}
		}
		row.Item = string(item)
	}
	return command.NewOutboxItem(by, row)
}

func outboxResult(rows []wire.OutboxRow, results []Result) wire.CallbackResult {
	refused := map[string]string{}
	for n, row := range rows {
		switch err := api.AsError(results[n].Err); {
		case err == nil:
		case err.Outcome() == api.Rejected:
			refused[row.ID] = api.Cut(err.Message, wire.OutboxTextMax)
		default: // no fault of the row, such as a full disk
			return wire.CallbackResult{Error: &wire.CallbackError{Code: string(err.Code), Message: err.Message}}
		}
	}
	return wire.CallbackResult{Response: &wire.Response{Refused: refused}}
}
