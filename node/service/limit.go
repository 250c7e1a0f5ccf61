package service

import (
	"context"

	"github.com/belfryhq/belfry/node/command"
)

// limitVerbs returns the verbs in which limits differ from other definitions.
func limitVerbs(h *records) map[string]verb {
	onLeader := func(do verb) verb { // only the leader has the queue, and so the use of a limit
		return func(ctx context.Context, r *request) (any, error) {
			if err := h.scheduler.CheckLeader(); err != nil {
				return nil, err
			}
			return do(ctx, r)
		}
	}
	return map[string]verb{
		"get": onLeader(decoded(h.reader, h.get)), "list": onLeader(decoded(h.reader, h.list)),
		"pause":  refusing(nullGroup, changes(h.changer, command.NewPauseLimit)),
		"resume": refusing(nullGroup, changes(h.changer, command.NewResumeLimit)),
	}
}
