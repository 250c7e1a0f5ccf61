package reference_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/internal/openapi"
)

func TestOpenAPIFollowsTheTable(t *testing.T) {
	document, err := openapi.Describe()
	if err != nil {
		t.Fatal(err)
	}
	text, err := document.JSON()
	if err != nil {
		t.Fatal(err)
	}

	checkGenerated(t, "../../node/web/openapi.json", string(text))
}

func TestTheWebUIKnowsTheTraitsOfOperations(t *testing.T) {
	text := "// Written by make generate. Change the table of operations in node/api instead.\n" +
		operationSet("reads", "The operations that change nothing.", api.TraitRead) +
		operationSet("bulkChanges", "The operations that change all records that their filters select.", api.TraitBulk) +
		operationSet("inProject", "The operations that take the field project.", api.TraitInProject)

	checkGenerated(t, "../../node/web/ui/src/operations.ts", text)
}

// operationSet declares the operations with a trait in TypeScript.
func operationSet(name, comment string, trait api.Trait) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n/** %s */\nexport const %s: ReadonlySet<string> = new Set([\n", comment, name)
	for _, op := range api.Operations() {
		if op.Has(trait) {
			fmt.Fprintf(&b, "  %q,\n", op.Name)
		}
	}
	return b.String() + "])\n"
}

// checkGenerated fails if a generated file is out of date. With -update, it writes the file.
func checkGenerated(t *testing.T, file, want string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("%s differs from the code: run make generate, and check the change", file)
	}
}
