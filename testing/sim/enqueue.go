package sim

import (
	"context"
	"encoding/json/v2"
	"fmt"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	nodecommand "github.com/belfryhq/belfry/node/command"
)

// enqueue creates an item as the Python client does within a run. It returns the id of the item, or "" if that fails.
func enqueue(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks, item wire.Item) string {
	body, _ := json.Marshal(item) // item.create has these fields, too
	request := wire.Item{Operation: "item.create", RequestID: fmt.Sprint(spec.Run, "/", spec.Attempt), Data: body}

	answer, err := do.Schedule(ctx, request)
	if err != nil || answer.Error != nil {
		return ""
	}

	var created api.Meta
	_ = json.Unmarshal(answer.Response.Body, &created)
	return created.ID
}

// enqueue implements scheduler.Config.Enqueue.
func (p *process) enqueue(ctx context.Context, from nodecommand.RunningAttempt, item wire.Item) ([]byte, error) {
	if !p.serves.Load() {
		return nil, api.Errorf(api.Unavailable, "", "the node is starting")
	}
	return p.service.Enqueue(ctx, from, item)
}
