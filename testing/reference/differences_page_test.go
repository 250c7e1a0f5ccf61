package reference_test

import (
	"os"
	"os/exec"
	"testing"
)

func TestThePageOfDifferencesFollowsTheTableOfJobs(t *testing.T) {
	const table = "../internal/jobs/testdata"
	for _, file := range filesBelow(t, table, ".py") {
		read(t, file) // go test caches a result until a file changes that the test itself has read
	}

	generator := exec.CommandContext(t.Context(), "python3", "-B", table+"/differences_page.py")
	generator.Env = append(generator.Environ(), "PYTHONPATH=../../exec/python/shim", "PYTHONUTF8=1")
	generator.Stderr = os.Stderr

	page, err := generator.Output()
	if err != nil {
		t.Fatal(err)
	}

	checkGenerated(t, "../../node/manual/reference/differences.md", string(page))
}
