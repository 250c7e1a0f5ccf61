package scheduler

import (
	"context"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// chunksMax bounds the chunks of files that are stored or read at a time: 32 MiB. Executors repeat the other requests.
const chunksMax = 64

// askFile passes a request on to Config.Files, outside of the loop.
func (q *questions) askFile(executor string, ask wire.CallbackRequest) {
	select {
	case q.chunks <- struct{}{}:
	default:
		return
	}

	attempt := command.RunningAttempt{Run: ask.Run, Attempt: ask.Attempt, Executor: executor, Incarnation: ask.Incarnation}
	reply := wire.CallbackReply{Stream: ask.Stream, Incarnation: ask.Incarnation, Partition: ask.Partition, Number: ask.Number, Epoch: q.executors.epoch()}

	q.loop.background(questionTimeout, func(ctx context.Context) {
		defer func() { <-q.chunks }()

		result, err := q.cfg.Files(ctx, attempt, *ask.File)
		if api.Is(err, api.Unavailable) || api.Is(err, api.Timeout) {
			return // the executor asks again, perhaps the next leader
		}

		reply.Answer.File = &result
		if refused := api.AsError(err); refused != nil {
			reply.Answer.Error = &wire.CallbackError{Code: string(refused.Code), Message: refused.Message, Field: refused.Field}
		}
		q.executors.send(executor, wire.VerbScheduled, reply)
	})
}
