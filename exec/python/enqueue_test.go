package python_test

import (
	"context"
	"encoding/json/v2"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/wire"
)

// withClient makes a client at the top level, which cannot use HTTP.
const withClient = `import asyncio, os, signal, valstorm
from concurrent.futures import ThreadPoolExecutor
from valstorm.client import AsyncClient, Client, _session
_session.Session._repeat = None
belfry = Client()
`

// echoRequest responds to a request of the client with its body.
func echoRequest(_ context.Context, item wire.Item) (wire.CallbackResult, error) {
	return wire.CallbackResult{Response: &wire.Response{Body: item.Data}}, nil
}

func TestThreadsAndTasksEnqueueThroughTheExecutor(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, withClient+`
async def execute(current_user, **data):
    if os.fork() == 0:
        os._exit("executor" in repr(belfry))
    assert os.wait()[1] == 0

    with ThreadPoolExecutor(3) as pool:
        items = list(pool.map(belfry.enqueue, "abc"))
    items += await asyncio.gather(*map(AsyncClient().enqueue, "def"))
    return "".join(item["function"] for item in items)
`)
	j.Schedule = echoRequest

	wantRun(t, r, j, `"abcdef"`, wire.ColdFirst)
	wantRun(t, r, j, `"abcdef"`, "")
}

func TestARunEnqueuesAfterAnInterruptedRequest(t *testing.T) {
	t.Parallel()
	j := job(t, withClient+execute(`signal.signal(signal.SIGALRM, signal.default_int_handler)
try:
    belfry.enqueue("first", pid=os.getpid())
    signal.pause()
except KeyboardInterrupt:
    return belfry.enqueue("rest")["function"]`))

	j.Schedule = func(ctx context.Context, item wire.Item) (wire.CallbackResult, error) {
		var sent struct {
			Data map[string]int `json:"data"`
		}
		if json.Unmarshal(item.Data, &sent) == nil && sent.Data["pid"] > 0 {
			_ = unix.Kill(sent.Data["pid"], unix.SIGALRM)
		}
		return echoRequest(ctx, item)
	}

	wantRun(t, borrow(t), j, `"rest"`, wire.ColdFirst)
}

func TestAReplayThatEnqueuesAgainWarns(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, withClient+execute(`if kwargs["before"]: belfry.enqueue("f")
valstorm.sleep(1)
belfry.enqueue("f")`))
	j.Steps = []wire.Step{{Name: "sleep", Kind: "sleep", Result: []byte("null"), Finished: j.ScheduledFor}}
	j.Schedule = echoRequest

	for data, want := range map[string]bool{`{"before":true}`: true, `{"before":false}`: false} {
		j.Data = []byte(data)
		output := outputText(completed(t, r, j, new(any)))
		if strings.Contains(output, "move that call into a step") != want {
			t.Errorf("with %s, the output is %q", data, output)
		}
	}
}
