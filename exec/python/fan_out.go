package python

import (
	"context"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/exec/wire"
)

// moveCalls has the leader stage calls or read their results, and answers the worker. Each portion starts the timeout again,
// as a stored step does, so the size of a fan-out cannot fail its run.
func (w *worker) moveCalls(ctx context.Context, s *steps, ask wire.CallsRequest) error {
	encoded, err := json.Marshal(ask, lenient)
	if err != nil || len(encoded) > wire.WaitBytesMax || s.do.Calls == nil {
		return errForeign
	}
	if ctx.Err() != nil { // the run is being stopped, so the worker needs no answer
		return nil
	}

	answer, err := untilEncrypted(ctx, s.limit, w.screen.out, func() (answer wire.CallbackResult, err error) {
		s.limit.after(func() { answer, err = s.do.Calls(ctx, ask) })
		return answer, err
	})
	if err != nil {
		return nil // likewise
	}

	if answer.Step != nil {
		w.screen.inherit(answer.Step.Secrets)
		w.recent.addOfStep(answer.Step)
		w.proc.pipes.out.setMask(w.screen.mask)
	}
	return w.send(request{Scheduled: &stepAnswer{CallbackResult: answer, Deadline: s.limit.deadline}})
}
