package rehearsal

import (
	"context"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// fanOut serves the large call_each steps of one attempt.
type fanOut struct {
	state   *projection.State
	job     *projection.Job
	staged  []wire.Call
	refusal string
}

// move reads results, or notes calls without storing them.
func (f *fanOut) move(_ context.Context, ask wire.CallsRequest) (wire.CallbackResult, error) {
	if ask.Stage != nil {
		f.staged = append(f.staged[:min(max(ask.Offset, 0), len(f.staged))], ask.Stage.Calls...)
		return wire.CallbackResult{Staged: len(f.staged)}, nil
	}

	step, _, err := scheduler.ReadCalls(f.state, f.job, &ask)
	if err != nil {
		return refusal(err), nil
	}
	return wire.CallbackResult{Step: &step}, nil
}

// whole returns a wait with its staged calls.
func (f *fanOut) whole(wait wire.Wait) *wire.Wait {
	if wait.Staged > 0 {
		wait.Calls = f.staged
	}
	return &wait
}

// moveCalls also stores the calls, as a leader does. It keeps a refusal for the wait, so that both plays see all calls.
func (a *attempt) moveCalls(ctx context.Context, ask wire.CallsRequest) (wire.CallbackResult, error) {
	answer, err := a.fanOut.move(ctx, ask)
	if ask.Stage == nil || a.fanOut.refusal != "" {
		return answer, err
	}

	if err := a.play.decide(scheduler.StageCalls(a.play.now, a.open, &ask)); err != nil {
		a.fanOut.refusal = refusal(err).Error.Message
		return answer, nil
	}
	return wire.CallbackResult{Staged: a.job.Staged().FanOut.Calls}, nil
}
