package service

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// ruleVerbs returns the verbs that rules have besides those of all definitions.
func ruleVerbs(changer *changer) map[string]verb {
	reader := changer.reader
	return map[string]verb{
		"pause": changes(changer, command.NewPauseRule), "resume": changes(changer, command.NewResumeRule),
		"messages": queries(reader, reader.RuleMessages),
		"test": decoded(reader, func(ctx context.Context, r *request, in api.RuleTest) (any, error) {
			return reader.TestRule(ctx, r.caller(), changer.by(r), in)
		}),
	}
}
