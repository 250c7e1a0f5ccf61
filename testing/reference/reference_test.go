package reference_test

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/openapi"
)

var update = flag.Bool("update", false, "write the generated files")

// The reference has all operations, fields, events, error codes and size limits of the code, each with a meaning.
func TestTheAPIReferenceFollowsTheCode(t *testing.T) {
	const dir = "../../node/manual/reference"

	document, err := openapi.Describe()
	if err != nil {
		t.Fatal(err)
	}
	pages, err := document.Pages()
	if err != nil {
		t.Fatal(err)
	}

	for name, text := range pages {
		checkGenerated(t, filepath.Join(dir, name), text)
	}

	existing, err := filepath.Glob(filepath.Join(dir, "api-*.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range existing {
		if pages[filepath.Base(file)] == "" {
			t.Errorf("%s describes no entity of the API: delete it", file)
		}
	}
}
