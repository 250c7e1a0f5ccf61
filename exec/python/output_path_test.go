package python_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

// Scripts write messages to /dev/stderr. Code may open its output by that path at each level, also if it is a user of
// its own, and the worker can serve the next run.
func TestCodeCanOpenItsOutputByPath(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r, jobFor := open(t, python.Config{Sandbox: python.LevelNone}), warmJobs(t)
	for _, level := range python.Levels() {
		if !offers(r, level) {
			continue
		}
		t.Run(string(level), func(t *testing.T) {
			j := jobFor("import os, subprocess\n" +
				"subprocess.run(['sh', '-c', 'echo a shell > /dev/stderr; echo a program | tee -a /dev/stderr > /proc/self/fd/1'], check=True)\n" +
				"with open('/dev/stdout', 'w') as f: f.write('Python')\n" +
				"return os.getpid()")
			j.Sandbox = string(level)
			var first, second int
			lines := strings.Split(strings.TrimSpace(outputText(completed(t, r, j, &first))), "\n")
			slices.Sort(lines) // the two streams are read at the same time
			if want := []string{"stderr|a program", "stderr|a shell", "stdout|Python", "stdout|a program"}; !slices.Equal(lines, want) {
				t.Errorf("the output is %q, want %q", lines, want)
			}
			if next := completed(t, r, jobFor("import os; return os.getpid()"), &second); len(next) > 0 || first != second {
				t.Errorf("the next run had worker %d and output %q, want worker %d and none", second, outputText(next), first)
			}
		})
	}
}
