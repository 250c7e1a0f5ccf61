package scheduler

import (
	"context"
	"errors"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/intake"
)

// askEnqueue passes a request of the Python client on to Config.Enqueue, outside of the loop.
func (q *questions) askEnqueue(executor string, ask wire.CallbackRequest) {
	select {
	case q.answering <- struct{}{}:
	default:
		return
	}

	attempt := command.RunningAttempt{Run: ask.Run, Attempt: ask.Attempt, Executor: executor, Incarnation: ask.Incarnation}
	reply := wire.CallbackReply{Stream: ask.Stream, Incarnation: ask.Incarnation, Partition: ask.Partition, Number: ask.Number, Epoch: q.executors.epoch()}

	q.loop.background(questionTimeout, func(ctx context.Context) {
		defer func() { <-q.answering }()

		ask.Item.Secrets = ask.Secrets

		body, err := q.cfg.Enqueue(ctx, attempt, ask.Item)
		if api.Is(err, api.Unavailable) || api.Is(err, api.Timeout) {
			return // the executor asks again, perhaps the next leader
		}

		if errors.Is(err, intake.ErrNoKey) {
			if q.answerNeedsKey(ask, &reply) {
				q.executors.send(executor, wire.VerbScheduled, reply)
			}
			return
		}

		reply.Answer.Response = &wire.Response{Body: body}
		if refused := api.AsError(err); refused != nil {
			reply.Answer.Error = &wire.CallbackError{Code: string(refused.Code), Message: refused.Message, Field: refused.Field}
		}
		q.executors.send(executor, wire.VerbScheduled, reply)
	})
}
