package web

import (
	"os"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// A test of the program tries each row as each role.
func TestEachRouteHasARowInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../manual/reference/endpoints.md")
	if err != nil {
		t.Fatal(err)
	}
	for pattern := range (&Server{cfg: Config{Metrics: prometheus.NewRegistry()}}).routes() {
		if strings.HasPrefix(pattern, "/") {
			pattern = "GET " + pattern
		}
		if !strings.Contains(string(manual), "\n| `"+pattern+"` |") {
			t.Errorf("node/manual/reference/endpoints.md has no row for %s", pattern)
		}
	}
}

func TestOpenAPIHasEachGetRouteOfTheAPI(t *testing.T) {
	for pattern := range (&Server{cfg: Config{Metrics: prometheus.NewRegistry()}}).routes() {
		path, found := strings.CutPrefix(pattern, "GET /api/")
		if found && !strings.Contains(string(openAPI), `"/api/`+path+`": {`) {
			t.Errorf("openapi.json is missing %s: add it to testing/internal/openapi/route.go, and run make generate", pattern)
		}
	}
}
