package reference_test

import (
	"testing"

	"github.com/belfryhq/belfry/testing/internal/openapi"
	"github.com/belfryhq/belfry/testing/internal/pystubs"
)

func TestThePythonClientFollowsTheTable(t *testing.T) {
	document, err := openapi.Describe() // openapi.json may not be updated yet
	if err != nil {
		t.Fatal(err)
	}
	text, err := document.JSON()
	if err != nil {
		t.Fatal(err)
	}

	files, err := pystubs.Files(text)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range files {
		checkGenerated(t, "../../exec/python/shim/valstorm/client/"+name, content)
	}
}
