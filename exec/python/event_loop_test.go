package python_test

import (
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// asyncClient connects at its first use, and then depends on its loop and on a task in it.
const asyncClient = `import asyncio
requests = server = None
async def serve():
    while True: (await requests.get()).set_result('pong')
async def ping():
    global requests, server
    if requests is None:
        requests = asyncio.Queue()
        server = asyncio.create_task(serve())
    assert not server.done() and server.get_loop() is asyncio.get_running_loop()
    answer = asyncio.Future()
    await requests.put(answer)
    return await answer
`

func TestAGlobalAsyncClientWorksInEachRun(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	for name, code := range map[string]string{
		"in an async execute":         "async " + execute("return await lib.ping()"),
		"with asyncio.run":            execute("return asyncio.run(lib.ping())"),
		"in a step":                   execute("return step('a', lib.ping)"),
		"in a step that blocks":       "async " + execute("return step('a', lib.ping)"),
		"connected at the top level":  "asyncio.run(lib.ping())\nasync " + execute("return await lib.ping()"),
		"in the loop of the module":   "loop = asyncio.new_event_loop()\nasyncio.set_event_loop(loop)\nloop.run_until_complete(lib.ping())\nasync " + execute("return await lib.ping()"),
		"beside a thread of the loop": "async " + execute("await asyncio.to_thread(int)\nreturn await lib.ping()"),
	} {
		t.Run(name, func(t *testing.T) {
			head := library(t, asyncClient) + "import asyncio, lib\n"
			for _, cold := range []wire.ColdReason{wire.ColdFirst, "", ""} {
				if got := coldReason(newLasting(t, r, head+code).want(`completed "pong"`)); got != cold {
					t.Errorf("got the cold start %q, want %q", got, cold)
				}
			}
		})
	}
}

func TestTheTasksAndTimersOfARunEndWithIt(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	j := job(t, "import asyncio\nasyncio.left = []\nasync "+execute(`left = asyncio.left # not among the function's globals
if not left:
    left.append(asyncio.create_task(asyncio.sleep(999)))
    left.append(asyncio.get_running_loop().call_later(999, asyncio.get_running_loop().stop))
return [work.cancelled() for work in left]`))

	wantRun(t, r, j, "[false,false]", wire.ColdFirst)
	wantRun(t, r, j, "[true,true]", "")
}

func TestAsyncioRunEndsAsInAScript(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	const head = `import asyncio, concurrent.futures, time
asyncio.done, kept = [], []
async def rows():
    try: yield
    finally: asyncio.done.append('generator')
async def main():
    loop = asyncio.get_running_loop()
    `
	for name, c := range map[string]struct{ main, want string }{
		"it waits for the default executor": {"loop.run_in_executor(None, lambda: asyncio.done.append(time.sleep(0.05)))", "[null]"},
		"it closes generators":              {"kept.append(rows()); await kept[-1].asend(None)", `["generator"]`},
		"settings of the loop end with it": {
			"asyncio.done.extend([loop.get_debug(), loop.get_exception_handler(), await asyncio.to_thread(int)])\n    loop.set_debug(True)\n" +
				"    loop.set_exception_handler(print)\n    with concurrent.futures.ThreadPoolExecutor() as pool: loop.set_default_executor(pool)",
			"[false,null,0]"},
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, head+c.main+"\n"+execute("asyncio.done.clear()\nasyncio.run(main())\nreturn list(asyncio.done)"))
			wantRun(t, r, j, c.want, wire.ColdFirst)
			wantRun(t, r, j, c.want, "")
		})
	}
}

func TestATaskOfTheTopLevelStays(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	j := job(t, "import asyncio\nloop = asyncio.new_event_loop()\nasyncio.set_event_loop(loop)\ntask = loop.create_task(asyncio.sleep(999))\n"+
		execute("return loop.run_until_complete(asyncio.sleep(0, task.done()))"))

	wantRun(t, r, j, "false", wire.ColdFirst)
	wantRun(t, r, j, "false", "")
}
