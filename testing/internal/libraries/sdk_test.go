package libraries_test

import (
	"os/exec"
	"testing"
)

func TestTheSDKWorksWithNumpyPydanticAndDjango(t *testing.T) {
	begin(t)
	runSDKTests(t, interpreter(t), "tests.with_libraries", "tests.tasks_with_libraries", "tests.test_task_values",
		"tests.real_runs_with_libraries")
}

func TestReplaysWorkWithDjangoSQLAlchemyAndCelery(t *testing.T) {
	begin(t)
	runSDKTests(t, interpreter(t), "tests.replays_with_libraries")
	runSDKTests(t, debiansCelery(t), "tests.replays_with_old_django")
}

func runSDKTests(t *testing.T, python string, modules ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), python, append([]string{"-B", "-m", "unittest"}, modules...)...)
	cmd.Dir = "../../../exec/python/shim"

	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
