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

func TestAFailedHookDoesNotHideTheErrorOfTheRun(t *testing.T) {
	t.Parallel()
	story := newLasting(t, openForSteps(t), "valstorm.after_run(lambda: 1 / 0)\n"+execute("raise KeyError")).finish()
	if !strings.HasSuffix(story, "ZeroDivisionError: division by zero | failed KeyError") {
		t.Error(story)
	}
}
