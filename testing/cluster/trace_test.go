package cluster_test

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	tellsOrigin = `from valstorm import run
def execute(current_user, **kwargs):
    return run.started_by + " " + run.trace.get("tracestate", "")
`
	passesOriginOn = `import valstorm
from valstorm.client._executor import create_in_run
def execute(current_user, **kwargs):
    called = valstorm.call("tells")
    valstorm.schedule("tells", after=0, key="scheduled")
    create_in_run({"name": "i", "function": "tells", "after": "0s", "key": "enqueued"})
    return called
`
)

func TestWorkInheritsItsTraceAndWhoStartedIt(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	admin := p.Client(api.Admin)
	create(t, admin, "tells", tellsOrigin)
	create(t, admin, "passes", passesOriginOn)

	for _, args := range [][]string{
		{"api", "user.create", `{"id":"ann","is_superuser":true}`},
		{"rule", "create", "--name", "form", "--subject", "form.sent", "--function", "passes", "--key", "ruled", "--again", "add"},
	} {
		if _, stderr, status := p.Belfry(args...); status != 0 {
			t.Fatalf("%q fails: %s", args, stderr)
		}
	}

	traced := func(state string) context.Context {
		return client.WithTrace(wait.Context(t), "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", state)
	}
	if _, err := p.Client("ann").SendMessage(traced("a=1"), api.Message{Subject: "form.sent"}); err != nil {
		t.Fatal(err)
	}

	var item api.Item
	for _, key := range []string{"ruled", "scheduled", "enqueued"} {
		stdout, stderr, _ := p.Belfry("api", "item.get", fmt.Sprintf(`{"key":%q,"wait":"1m"}`, key))
		item = api.Item{}
		if err := json.Unmarshal([]byte(stdout), &item); err != nil || string(item.Result) != `"ann a=1"` {
			t.Fatalf("the %s item must see the sender and the trace of the message: %s%s", key, stdout, stderr)
		}
	}

	for want, ctx := range map[string]context.Context{`"admin a=1"`: wait.Context(t), `"admin b=2"`: traced("b=2")} {
		rerun, err := admin.RetryRun(ctx, api.Call{ID: item.Run, Wait: "1m", Repeat: true})
		if err != nil || string(rerun.Result) != want {
			t.Errorf("a rerun sees %s, want %s: %v", rerun.Result, want, err)
		}
	}
}
