package exec

import (
	"context"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/lifecycle"
	"github.com/belfryhq/belfry/exec/wire"
)

// reloadsMax bounds the reloads that wait for a slow file.
const reloadsMax = 64

// reloads answers requests to reload. Each has a goroutine, so that a slow file delays no run.
type reloads struct {
	variables *Variables // see Config.Variables
	conn      *connection
	announce  func() // tells the nodes the new names
	life      *lifecycle.Life
	places    chan struct{} // holds a value for each reload in progress
}

func (r *reloads) begin(msg *nats.Msg) {
	if r.variables == nil {
		r.conn.answer(msg, &wire.Reloaded{Error: "the program that embeds this executor offers no reload: restart it"})
		return
	}

	select {
	case r.places <- struct{}{}:
	default:
		r.conn.answer(msg, &wire.Reloaded{Error: "the executor has too many reloads under way: try again"})
		return
	}

	r.life.Go(func(context.Context) {
		defer func() { <-r.places }()

		var answer wire.Reloaded
		if err := r.variables.Reload(); err != nil {
			answer.Error = err.Error()
		}
		r.announce()
		r.conn.answer(msg, &answer)
	})
}
