package cluster_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// tokenCode returns its secret in capitals, which Belfry does not mask. With a gate, it creates that file and runs until the file is gone.
const tokenCode = `import os, time
def execute(current_user, gate=None, **kwargs):
    if gate:
        open(gate, "w").close()
        while os.path.exists(gate):
            time.sleep(0.01)
    return os.environ["TOKEN"].upper()
`

func createTokenFunction(t *testing.T, c *client.Client, pool string) {
	t.Helper()
	must[api.Function](t)(c.Functions().Create(wait.Context(t), api.FunctionInput{Name: &pool, Pool: &pool, Code: new(tokenCode), Env: &[]string{"TOKEN"}}))
}

// wantToken runs the function of a pool. It checks the secret, and the reason of the cold start; "" stands for a warm worker.
func wantToken(t *testing.T, c *client.Client, pool, token, reason string) {
	t.Helper()
	run := must[api.Run](t)(c.RunFunction(wait.Context(t), api.Call{ID: pool, Wait: "1m"}))

	got := ""
	if run.ColdStart != nil {
		got = run.ColdStart.Reason
	}
	if string(run.Result) != `"`+strings.ToUpper(token)+`"` || got != reason {
		t.Errorf("pool %s has %s after the cold start %q (%+v), want %s after %q", pool, run.Result, got, run.Error, token, reason)
	}
}

// wantReload runs belfry cluster reload, and returns all that it has printed.
func wantReload(t *testing.T, p *cluster.Process, status int, texts ...string) string {
	t.Helper()
	out, errs, got := p.Belfry("cluster", "reload")

	printed := strings.Join(strings.Fields(out+errs), " ")
	for _, text := range texts {
		if got != status || !strings.Contains(printed, text) {
			t.Fatalf("cluster reload ends with %d, want %d and %q:\n%s%s", got, status, text, out, errs)
		}
	}
	return printed
}

func writeSecrets(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func hangUp(t *testing.T, p *cluster.Process) {
	t.Helper()
	if err := syscall.Kill(p.Pid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	waitLogged(t, p, "reloaded")
}

func TestAReloadRenewsVariablesAndInterruptsNoRun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	secrets := tempFile(t, "secrets", "TOKEN=first-value")
	p := start(cluster.New(t, "--secrets-file", secrets, "--sandbox", "none"))
	executor := start(p.Executor("x1", "--pool", "own", "--secrets-file", secrets))
	c := p.Client(api.Admin)
	wantTokens := func(token, reason string) {
		t.Helper()
		wantToken(t, c, "default", token, reason)
		wantToken(t, c, "own", token, reason)
	}
	createTokenFunction(t, c, "default")
	createTokenFunction(t, c, "own")
	wantTokens("first-value", "first")

	// SIGHUP comes during a run.
	gate := filepath.Join(t.TempDir(), "gate")
	busy := must[api.Run](t)(c.RunFunction(wait.Context(t), api.Call{ID: "default", Data: api.JSON(map[string]string{"gate": gate})}))
	wait.Until(t, "the run has begun", func() bool { _, err := os.Stat(gate); return err == nil })
	writeSecrets(t, secrets, "TOKEN=second-value")
	hangUp(t, p)
	hangUp(t, executor)
	os.Remove(gate)
	wait.Until(t, "the run has ended", func() bool {
		busy = must[api.Run](t)(c.GetRun(wait.Context(t), busy.ID))
		return busy.Finished != 0
	})
	if busy.Attempt != 1 || string(busy.Result) != `"FIRST-VALUE"` {
		t.Errorf("attempt %d has returned %s, want the first attempt with the old value", busy.Attempt, busy.Result)
	}
	wantTokens("second-value", "reload")

	// The file is broken, then missing.
	writeSecrets(t, secrets, "TOKEN=third-value\nOTHER='third-value")
	printed := wantReload(t, p, 1, "executor x1 failed", "line 2", "keeps its old values")
	waitLogged(t, executor, "the reload has failed")
	if all := printed + p.Stderr() + executor.Stderr(); strings.Contains(all, "third-value") {
		t.Errorf("a secret is shown: %s", all)
	}
	os.Remove(secrets)
	wantReload(t, p, 1, "executor x1 failed", "no such file")
	wantTokens("second-value", "")

	writeSecrets(t, secrets, "TOKEN=third-value")
	wantReload(t, p, 0, "executor x1 reloaded")
	wantTokens("third-value", "reload")
	waitLogged(t, executor, "reload=3", "reload=4")
}

func TestAHangupDuringTheStartIsAReload(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	secrets := tempFile(t, "secrets", "TOKEN=first-value")
	python := filepath.Join(t.TempDir(), "python")
	cluster.WriteProgram(t, python, "#!/bin/sh\n: >\"$0.begun\"\nuntil [ -e \"$0.go\" ]; do sleep 0.05; done\nPATH='"+os.Getenv("PATH")+"' exec python3 \"$@\"\n")
	p := cluster.New(t, "--secrets-file", secrets, "--python", python, "--sandbox", "none")
	if err := p.Begin(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the node waits for Python", func() bool { _, err := os.Stat(python + ".begun"); return err == nil })

	writeSecrets(t, secrets, "TOKEN=second-value")
	hangUp(t, p)
	os.Rename(python+".begun", python+".go")
	if err := p.Ready(); err != nil {
		t.Fatal(err)
	}

	c := p.Client(api.Admin)
	createTokenFunction(t, c, "default")
	wantToken(t, c, "default", "second-value", "first")
}

// The leader checks the signatures of hooks. It has no executor here, and another node takes the request.
func TestAReloadReachesTheHooksOfAllNodes(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	secrets := tempFile(t, "secrets", "TOKEN=first-value")
	m := cluster.NewMembers(t, 3, "--no-exec", "--secrets-file", secrets)
	m.Start()
	waitSettled(t, m, 3)
	start(m.Nodes[0].Executor("x1", "--secrets-file", secrets))
	c := m.Client(api.Admin)
	hook := must[api.Hook](t)(c.Hooks().Create(wait.Context(t), api.HookInput{Name: new("git"), Subject: new("git"), Signature: new("github"), Secret: new("TOKEN")}))
	deliver := func(secret string) int {
		request := must[*http.Request](t)(http.NewRequestWithContext(wait.Context(t), http.MethodPost, hook.URL, nil))
		request.Header.Set("X-Hub-Signature-256", fmt.Sprintf("sha256=%x", hmac.New(sha256.New, []byte(secret)).Sum(nil)))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		return response.StatusCode
	}

	old := "first-value"
	for n, node := range m.Nodes {
		secret := fmt.Sprint("value-", n)
		writeSecrets(t, secrets, "TOKEN="+secret)
		wantReload(t, node, 0, "executor x1 reloaded", "node n1 reloaded", "node n2 reloaded", "node n3 reloaded")
		if got := [2]int{deliver(old), deliver(secret)}; got != [2]int{http.StatusUnauthorized, http.StatusOK} {
			t.Errorf("after a reload at node %d, the old and the new secret get %v", n+1, got)
		}
		old = secret
	}
	hangUp(t, m.Nodes[0])

	// Each node knows of a failed reload, so a failover cannot hide it.
	os.Remove(secrets)
	wantReload(t, m.Nodes[0], 1, "executor x1 failed")
	for _, node := range m.Nodes {
		wait.Until(t, "the node reports the failed reload", func() bool {
			out, _, status := node.Belfry("cluster", "status", "--check")
			return status == 1 && strings.Contains(out, "reload of executor x1")
		})
	}
}
