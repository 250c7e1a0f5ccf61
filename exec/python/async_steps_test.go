package python_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// asyncHead has a variable of the context, and a step that says whether it sees that, and runs in the first loop it was in.
const asyncHead = `import asyncio, contextvars
from valstorm import aio
who, loops = contextvars.ContextVar('who', default='nobody'), []
async def where():
    loops.append(asyncio.get_running_loop())
    return [who.get(), loops[-1] is loops[0]]
`

// asyncExecute returns the code of an async function with this body.
func asyncExecute(body string) string { return asyncHead + "async " + execute(body) }

func TestAsyncStepsShareALoopAndSeeTheContext(t *testing.T) {
	t.Parallel()
	const body = "who.set('ann')\nreturn [step('a', where), step('b', where)]"
	const warning = "WARNING belfry: the next run starts cold, because this run changed %s, and also a global: " +
		"undo that, move it to the top level, or set keep_worker | "
	want := fmt.Sprintf(warning, "the context variable 'who'") + `completed [["ann",true],["ann",true]]`
	leftTask := fmt.Sprintf(warning, "the event loop (task)")

	tellSteps(t, map[string]stepStory{
		"in a plain execute":  {asyncHead + execute(body), want},
		"in an async execute": {asyncExecute(body), want},
		"awaited steps are in the caller's loop": {
			asyncExecute("who.set('ann')\nawait where()\nreturn [await aio.step('a', where), await aio.step('a', where)]"), want},
		"a task of a step lasts until the attempt ends": {
			asyncHead + "async def idle():\n    try: await asyncio.sleep(60)\n    finally: print('ended')\nasync def begin(): loops.append(asyncio.create_task(idle()))\n" +
				execute("step('a', begin)\nstep('b', print, 'b')"), "b | ended | " + leftTask + "completed null"},
		"also across asyncio.run": {
			asyncHead + "async def begin(): loops.append(asyncio.create_task(asyncio.sleep(600)))\n" +
				execute("step('a', begin)\nasyncio.run(asyncio.sleep(0))\nreturn loops[0].done()"), leftTask + "completed false"},
		"threads await at the same time": {
			asyncHead + "import threading, concurrent.futures\nboth = threading.Barrier(2)\nasync def meet(): both.wait()\n" +
				execute("with concurrent.futures.ThreadPoolExecutor(2) as pool: return list(pool.map(lambda n: step(n, meet), 'ab'))"), "completed [null,null]"},
	})
}

func TestAsyncStepsKeepTheProcess(t *testing.T) {
	t.Parallel()
	l := newLasting(t, openForSteps(t), asyncHead+execute("first = step('pid', os.getpid)\nstep('a', where)\nsleep(1)\nreturn first == os.getpid()"))
	if got := l.finish(); got != "waiting sleep | completed true" {
		t.Error(got)
	}
}

func TestAnAsyncStepHearsOfACancel(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := openForSteps(t)
	const inACallback = "asyncio.get_running_loop().call_soon(lambda: (print('began'), signal.pause()))" // the loop drops its exceptions
	for _, begins := range []string{"print('began')", inACallback} {
		for _, body := range []string{execute("step('a', idle)"), "async " + execute("await aio.step('a', idle)"), "async " + execute("await idle()")} {
			j := job(t, "from valstorm import step, aio\nimport asyncio, signal\nasync def idle():\n    try:\n        "+begins+"\n"+
				"        await asyncio.sleep(600)\n    finally: print('released')\n"+body)
			ctx, cancel := context.WithCancel(t.Context())
			var lines []string
			o := r.Run(ctx, &j.RunSpec, exec.Callbacks{Log: func(l wire.LogLine) { lines = append(lines, l.Text); cancel() }})
			if cancel(); o.Kind != wire.Canceled || !strings.HasSuffix(strings.Join(lines, " "), "released") {
				t.Errorf("%s after %s: got %s with the output %q, want a cancel that the step sees", body, begins, o.Kind, lines)
			}
		}
	}
}

func TestAwaitedSteps(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const slow = "async def slow():\n    await asyncio.sleep(0.05)\n    print('slow')\n"
	tellSteps(t, map[string]stepStory{
		"all calls can be awaited": {
			asyncExecute("await aio.sleep(1)\nawait aio.schedule('f', after=1)\nreturn [await aio.wait_for('x', timeout=1), await aio.call('f'), await aio.call_each('g', []), (await aio.now()).hour]"),
			"waiting sleep | item /f false | waiting wait for x | item /f false | waiting f | item /f false | waiting g | item /f false | completed [null,null,null,16]"},
		"a wait takes a name": {asyncExecute("await aio.wait_for('x', timeout=1, name='finance')"), "waiting finance | completed null"},
		"they run side by side, and end in any order": {
			asyncExecute("met = asyncio.Event()\nall = await asyncio.gather(aio.step('a', met.wait), aio.step('b', met.set))\nawait aio.sleep(1)\nreturn all"),
			"waiting sleep | completed [true,null]"},
		"a failure lets the others end": {
			asyncExecute(slow + "all = await asyncio.gather(aio.step('a', slow), aio.step('b', int, 'x'), return_exceptions=True)\nreturn all[1].type"),
			`slow | failed ValueError in b | completed "ValueError"`},
		"so does a wait": {
			asyncExecute(slow + "task = asyncio.create_task(aio.step('a', slow))\nawait asyncio.sleep(0)\nawait aio.sleep(1)\nawait task"), "slow | waiting sleep | completed null"},
		"a wait without await breaks them off": {
			asyncExecute(slow + "task = asyncio.create_task(aio.step('a', slow))\nawait asyncio.sleep(0)\nsleep(1)\nawait task"), "waiting sleep | slow | completed null"},
		"a step that the code cancels ends no attempt": {
			asyncExecute("try: await asyncio.wait_for(aio.step('a', asyncio.sleep, 600), 0.01)\nexcept asyncio.TimeoutError: await aio.sleep(1)"),
			"waiting sleep | completed null"},
		"one that execute leaves behind is cut off": {asyncExecute("task = asyncio.create_task(aio.step('a', asyncio.sleep, 600))\nawait asyncio.sleep(0)"), "completed null"},
		"a wait runs no finally":                    {asyncExecute("try: await aio.sleep(1)\nfinally: print('released')"), "waiting sleep | released | completed null"},
		"a name twice in tasks":                     {asyncExecute("await asyncio.gather(aio.step('a', int), aio.step('a', int))"), "failed ValueError"},
		"only the task of execute waits":            {asyncExecute("await asyncio.gather(aio.sleep(1))"), "failed RuntimeError"},
		"a step within a step":                      {asyncExecute("await aio.step('a', aio.step, 'b', int)"), "failed RuntimeError in a | failed StepFailed"},
		"a wait within a step":                      {asyncExecute("await aio.step('a', aio.sleep, 1)"), "failed RuntimeError in a | failed StepFailed"},
	})
}

func TestAFailedStepKeepsItsErrorIfTheAttemptTimesOut(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	l := newLasting(t, openForSteps(t), asyncExecute("await asyncio.gather(aio.step('hang', asyncio.sleep, 600), aio.step('bad', int, 'x'))"))
	l.TimeoutMS = 3000

	o, story := l.attempt(t.Context())
	if len(o.Steps) != 2 || o.Steps[0].Error != nil || o.Steps[1].Error == nil || o.Steps[1].Error.Type != "ValueError" {
		t.Errorf("got %s with the steps %+v", story, o.Steps)
	}
}
