package cluster_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestOpenAPIIsValidAndItsTypeScriptClientRunsTheTour(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	if _, err := exec.LookPath("npm"); err != nil {
		cluster.Missing(t, err)
	}

	p := cluster.New(t)
	p.Start()
	url := "http://" + p.HTTP
	environment := append(os.Environ(), "BELFRY_URL="+url, "BELFRY_TOKEN="+p.Token("admin"))

	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/typescript")); err != nil {
		t.Fatal(err)
	}
	_, document := fetch(t, p, "/api/openapi.json")
	if err := os.WriteFile(filepath.Join(dir, "openapi.json"), []byte(document), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, args := range [][]string{
		{"npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"},
		{"node_modules/.bin/validate-api", "openapi.json"},
		{"node_modules/.bin/openapi-typescript", url + "/api/openapi.json", "-o", "belfry.ts"},
		{"node_modules/.bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022", "--module", "nodenext", "tour.ts"},
		{"node", "tour.js"},
	} {
		command := exec.CommandContext(t.Context(), args[0], args[1:]...)
		command.Dir = dir
		command.Env = environment
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
}
