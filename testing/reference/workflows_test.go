package reference_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// The manual contains the code of the workflow examples, so that readers need no checkout.
func TestTheCodeOfTheWorkflows(t *testing.T) {
	var page strings.Builder
	page.WriteString("# Code of the workflow examples\n\n")
	page.WriteString("<!-- Written by make generate. Change the files in exec/workflows instead. -->\n\n")
	page.WriteString("[Workflow examples](../recipes.md#workflow-examples) says what each function shows, and how to rehearse it.\n")

	for _, path := range filesBelow(t, "../../exec/workflows", ".py") {
		fmt.Fprintf(&page, "\n## %s\n\n```python\n%s```\n", filepath.Base(path), read(t, path))
	}

	checkGenerated(t, "../../node/manual/reference/workflow-code.md", page.String())
}
