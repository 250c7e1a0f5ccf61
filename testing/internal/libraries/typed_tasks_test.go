package libraries_test

import (
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
)

// The cases are in testdata/typed_tasks. They share one node and one Python process.
func TestTypedTasksRunOnANode(t *testing.T) {
	begin(t)
	a := newCeleryApp(t, interpreter(t), "testdata/typed_tasks")
	a.start("--slots", "1")
	a.apply()

	a.python(`import unittest; unittest.main(None, argv=["cases", "test_tasks", "test_batches"])`)
}

func TestWaitingRunsSurviveChangedSteps(t *testing.T) {
	begin(t)
	a := newCeleryApp(t, interpreter(t), "testdata/changed_steps")
	a.start("--slots", "1")
	a.apply()

	a.python(`import unittest; unittest.main("checks")`)
}

func TestTheGuideToTypedTasks(t *testing.T) {
	begin(t)
	u := newUser(t)
	packages := t.TempDir()
	must(t, os.CopyFS(packages+"/valstorm", os.DirFS("../../../exec/python/shim/valstorm")))
	u.env = append(u.env, "PYTHONPATH="+packages)

	var commands []string
	for _, block := range examples.Blocks(examples.Page(t, "tasks.md")) {
		if block.File != "" {
			u.save(block.File, block.Text)
		} else {
			commands = append(commands, strings.TrimSpace(block.Text))
		}
	}
	u.types("python -c 'import test_tasks; test_tasks.test_bill()'")

	dev := startInTerminal(u, commands[0])
	dev.sees("ready")
	if printed := u.types(commands[1]); !strings.Contains(printed, "Decimal('59.70')") {
		t.Errorf("checkout.py has printed %s", printed)
	}
	if schedule := u.types("belfry trigger get shop.tasks.report"); !strings.Contains(schedule, "0 7 * * *") {
		t.Errorf("the task has the schedule %s", schedule)
	}
}
