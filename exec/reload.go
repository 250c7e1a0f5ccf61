package exec

import (
	"context"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/sys/lifecycle"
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

	// A stop does not wait for the reload, since the import of an application may hang until its runtime is closed.
	outcome := make(chan error, 1)
	go func() { outcome <- r.variables.Reload() }()

	r.life.Go(func(ctx context.Context) {
		defer func() { <-r.places }()

		select {
		case err := <-outcome:
			r.answer(msg, err)
		case <-ctx.Done():
		}
	})
}

func (r *reloads) answer(msg *nats.Msg, err error) {
	var answer wire.Reloaded
	if err != nil {
		answer.Error, _, _ = strings.Cut(err.Error(), "\n") // the log has the traceback
	}

	r.announce()
	r.conn.answer(msg, &answer)
}
