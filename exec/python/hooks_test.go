package python_test

import (
	"strings"
	"testing"
)

func TestHooksSurroundEachAttempt(t *testing.T) {
	t.Parallel()
	const hooks = `import sys
valstorm.before_run(lambda: print('before', valstorm.run.attempt))
@valstorm.after_run
def end(): print('rollback' if sys.exc_info()[0] else 'commit')
`
	tellSteps(t, map[string]stepStory{
		"a success":             {hooks + execute("print('work')"), "before 1 | work | commit | completed null"},
		"a failure":             {hooks + execute("1 / 0"), "before 1 | rollback | failed ZeroDivisionError"},
		"a wait":                {hooks + execute("sleep(1)"), "before 1 | rollback | waiting sleep | commit | completed null"},
		"a wait inside try":     {hooks + execute("try: sleep(1)\nfinally: pass"), "before 1 | rollback | waiting sleep | commit | completed null"},
		"the last ends first":   {hooks + "@valstorm.after_run\nasync def close(): print('close')\n" + execute("return print(end='')"), "before 1 | close | commit | completed null"},
		"a hook fails before":   {hooks + "valstorm.before_run(lambda: 1 / 0)\n" + execute("print('work')"), "before 1 | rollback | failed ZeroDivisionError"},
		"a hook fails after":    {hooks + "valstorm.after_run(lambda: 1 / 0)\n" + execute("return print(end='')"), "before 1 | commit | failed ZeroDivisionError"},
		"registered in execute": {"valstorm.after_run(lambda: print('after'))\nsleep(1)", "after | waiting sleep | after | completed null"},
		"no function":           {"valstorm.after_run(None)", "failed TypeError"},
	})
}

func TestHooksStayOutsideTheReplay(t *testing.T) {
	t.Parallel()
	after := func(hook, body string) string {
		return "import asyncio\n@valstorm.after_run\nasync def close():\n    " + hook + "\n" +
			"async def execute(current_user, **data):\n    await valstorm.aio." + body + "\n"
	}
	const ping = `import asyncio
seen = []
@valstorm.before_run
async def ping():
    delay, limit = (600, 0.01) if valstorm.run.attempt == 1 else (0.2, 600)
    try: seen.append(await asyncio.wait_for(asyncio.sleep(delay, 'up'), limit))
    except asyncio.TimeoutError: seen.append('down')
`
	tellSteps(t, map[string]stepStory{
		"a wait":        {after("print('close')", "sleep(1)"), "close | waiting sleep | close | completed null"},
		"a failed step": {after("pass", "step('s', int, 'x')"), "failed ValueError in s | failed StepFailed"},
		"its thread starts a loop": {
			after("await asyncio.get_running_loop().run_in_executor(None, asyncio.run, asyncio.sleep(0))", "sleep(1)"),
			"waiting sleep | completed null",
		},
		"it has a step":             {after("await valstorm.aio.step('s', int)", "sleep(1)"), "waiting sleep | completed null"},
		"its timeout is not stored": {ping + execute("sleep(1)\nreturn seen[-1]"), `waiting sleep | completed "up"`},
	})
}

func TestAFailedHookDoesNotHideTheErrorOfTheRun(t *testing.T) {
	t.Parallel()
	story := newLasting(t, openForSteps(t), "valstorm.after_run(lambda: 1 / 0)\n"+execute("raise KeyError")).finish()
	if !strings.HasSuffix(story, "ZeroDivisionError: division by zero | failed KeyError") {
		t.Error(story)
	}
}
