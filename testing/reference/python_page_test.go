package reference_test

import (
	"os"
	"os/exec"
	"testing"
)

func TestThePythonReferenceFollowsTheDocstrings(t *testing.T) {
	generator := exec.CommandContext(t.Context(), "python3", "-I", "python_page.py")
	generator.Stderr = os.Stderr

	page, err := generator.Output()
	if err != nil {
		t.Fatal(err)
	}

	checkGenerated(t, "../../node/manual/reference/python.md", string(page))
}
