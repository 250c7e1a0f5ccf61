package cluster_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// gatedImport fails once a file exists.
const gatedImport = `import os, time
while not os.path.exists(__file__ + ".go"):
    time.sleep(0.01)
1 / 0
`

func TestAMemberWithABrokenImportServesButIsNeverReady(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	module := tempFile(t, "shop.py", gatedImport)
	env := tempFile(t, "env", "PYTHONPATH="+filepath.Dir(module))
	m := cluster.NewMembers(t, 3)
	p := m.Nodes[0]

	// A new member imports first.
	p.Args = []string{"--app", "missing"}
	if err := p.Try(); err == nil || !strings.Contains(err.Error(), "cannot import") {
		t.Fatalf("got %v, want an exit before the node joins", err)
	}

	p.Args = nil
	m.Start()
	waitSettled(t, m, 3)
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}

	p.Args = []string{"--app", "shop", "--env-file", env}
	if err := p.Begin(); err != nil {
		t.Fatal(err)
	}
	waitLogged(t, p, "accepts work")
	createTokenFunction(t, p.Client(api.Admin), "default")
	wantReload(t, p, 1, "still loading the application shop")

	request := must[*http.Request](t)(http.NewRequestWithContext(wait.Context(t), http.MethodGet, "http://"+p.HTTP+"/readyz", nil))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("/readyz responds with %d, so a rolling restart would continue", response.StatusCode)
	}

	writeSecrets(t, module+".go", "")
	if err := p.Ready(); err == nil || !strings.Contains(err.Error(), "exit status 1") {
		t.Errorf("got %v, want a failing exit", err)
	}
}
