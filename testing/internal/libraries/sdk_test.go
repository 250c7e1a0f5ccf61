package libraries_test

import (
	"os/exec"
	"testing"
)

func TestTheSDKWorksWithNumpyPydanticAndDjango(t *testing.T) {
	begin(t)
	cmd := exec.CommandContext(t.Context(), interpreter(t), "-B", "-m", "unittest", "tests.with_libraries", "tests.tasks_with_libraries", "tests.test_task_values",
		"tests.real_runs_with_libraries")
	cmd.Dir = "../../../exec/python/shim"

	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
