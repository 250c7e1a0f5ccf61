package project

import (
	"context"
	"strings"
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// oldBelfry refuses the hashes of tasks, and echoes other requests.
type oldBelfry struct{ refusal error }

func (b oldBelfry) Ask(_ context.Context, _, verb string, request any) (jsontext.Value, error) {
	switch body := api.JSON(request); {
	case verb == "list":
		return jsontext.Value(`{"records":[]}`), nil
	case strings.Contains(string(body), `hash"`), strings.Contains(string(body), "code_pool"):
		return nil, b.refusal
	default:
		return body, nil
	}
}

func TestApplyLeavesOutHashesUntilAllNodesKnowThem(t *testing.T) {
	for _, refusal := range []error{api.Errorf(api.Invalid, "task.hash", "unknown"), api.Errorf(api.UpgradePending, "", "n2 is older")} {
		p := &Project{Name: "shop", settings: &settings{doc: new(document)}, app: app{module: "shop"}}
		p.app.tables = []*entry{{entity: "function", name: "shop.mail", fields: api.Fields{"pool": api.JSON("heavy")}}}

		task := &wire.Task{Name: "shop.mail", Hash: "a", TypesHash: "b", SentPool: "default"}
		declared, _ := command.RecordsOfTask(task, "shop")
		p.addTask(task, declared)
		p.app.imported = true

		result, err := p.Apply(t.Context(), oldBelfry{refusal}, Options{})
		if err != nil || len(result.Changes) != 1 {
			t.Errorf("after %v: got %+v, %v", refusal, result, err)
		}
	}
}
