package scheduler

import (
	"context"
	"encoding/json/v2"
	"errors"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// answerMany is answer for wire.OperationScheduleMany. It stores the items up to the first one that needs more than a plain
// success, and at most room of them. So only answer explains refusals, and follows renames.
func (q *questions) answerMany(ctx context.Context, executor string, ask wire.CallbackRequest, room int, index *command.AnswerIndex, reply *wire.CallbackReply) bool {
	in, _ := command.Decode[api.ItemsInput](ask.Item.Data) // of an invalid batch, nothing is stored

	encrypter := q.decider.intake(ask.Secrets)

	var commands []command.Command
	var keys []string
	for _, raw := range in.Items {
		var item wire.Item
		if len(commands) >= room || json.Unmarshal(raw, &item) != nil || isNamedAfterFunction(item) {
			break
		}

		c, err := q.scheduleItem(executor, ask, encrypter, item, index)
		if err != nil {
			break
		}
		commands = append(commands, c)
		keys = append(keys, item.Key)
	}

	results := []wire.CallbackResult{}
	created := 0
	collect := func(state *projection.State, decided Result) (stops bool) {
		n := len(results)
		result := scheduledResult(state, commands[n].(command.ScheduleItem), keys[n], false)

		_, exists := errors.AsType[*command.ExistingError](decided.Err)
		if decided.Err != nil && !exists || result.ID == "" {
			return true
		}

		result.Warning = decided.Warning
		results = append(results, result)
		created += min(decided.Events, 1)
		return false
	}

	epoch := func(state *projection.State) { reply.Epoch = state.Cluster().Leader.Seq }
	if _, err := q.do(ctx, Request{Commands: commands, StopsAt: collect, View: epoch}); err != nil {
		return false
	}

	q.countItems(ask.Run, created)
	reply.Answer.Response = &wire.Response{Body: api.JSON(map[string]any{"results": results})}
	return true
}
