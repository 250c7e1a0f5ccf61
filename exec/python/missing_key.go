package python

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// keyRetryEvery is how often a question is repeated while the leader has no key for its secrets.
const keyRetryEvery = time.Second

// untilEncrypted repeats a question while the leader cannot encrypt its secrets. The run's timeout starts again each time,
// so the run neither fails nor repeats its work for that.
func untilEncrypted(ctx context.Context, limit *timeLimit, out *output, ask func() (wire.CallbackResult, error)) (wire.CallbackResult, error) {
	for isFirst := true; ; isFirst = false {
		answer, err := ask()
		if err != nil || !answer.NeedsKey {
			return answer, err
		}

		if isFirst {
			out.warn("the run waits, because the leader cannot encrypt a secret: give each node the same secrets.key")
		}

		limit.after(func() { within(keyRetryEvery, ctx.Done()) })
		if ctx.Err() != nil {
			return wire.CallbackResult{}, context.Cause(ctx)
		}
	}
}
