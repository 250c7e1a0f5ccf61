package exec

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

// errCheckTime is the cause for which a check's context ends after Config.CheckMax.
var errCheckTime = errors.New("the executor had no time for the check")

// checks checks code. Each check has a goroutine, which answers the request.
type checks struct {
	runtime Runtime
	conn    *connection
	life    *lifecycle.Life
	max     time.Duration // see Config.CheckMax
	places  chan struct{} // holds a value for each check in progress
}

// checkRequest is a wire.Check whose files stay as the node has encoded them. A deploy sends them twice for each function.
type checkRequest struct {
	wire.Check
	Files jsontext.Value `json:"files"`
}

func (k *checks) begin(msg *nats.Msg, request *checkRequest) {
	c := request.Check
	c.Files = wire.Files(request.Files)

	select {
	case k.places <- struct{}{}:
	default:
		k.conn.answer(msg, &wire.Checked{Unavailable: "the executor has too many checks under way: try again"})
		return
	}
	k.life.Go(func(ctx context.Context) {
		defer func() { <-k.places }()
		ctx, cancel := context.WithTimeoutCause(ctx, k.max, errCheckTime)
		defer cancel()
		answer, err := k.runtime.Check(ctx, c)
		if err != nil {
			answer.Unavailable = err.Error()
		}
		k.conn.answer(msg, &answer)
	})
}
