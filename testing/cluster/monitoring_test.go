package cluster_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestFailedRunsAreLoggedOnceAtABoundedRate(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	failures := map[string]int{"often": 20, "once": 1}
	for name, count := range failures {
		create(t, c, name, "def execute(current_user, **kwargs):\n    raise type('hunter2', (Exception,), {})('hunter2')\n")
		for range count {
			must[api.Run](t)(c.RunFunction(t.Context(), api.Call{ID: name, Wait: "1m"}))
		}
	}
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}

	log := p.Stderr()
	lines := regexp.MustCompile(`a run has failed.* function=(\w+) run=\w+(?: repeated=(\d+))?`).FindAllStringSubmatch(log, -1)
	for _, line := range lines {
		repeated, _ := strconv.Atoi(line[2])
		failures[line[1]] -= max(repeated, 1)
	}
	if failures["often"] != 0 || failures["once"] != 0 || len(lines) > 10 || strings.Contains(log, "hunter2") {
		t.Errorf("want a few lines that count all failures and quote no error; uncounted are %v: %s", failures, log)
	}

	if err := os.RemoveAll(filepath.Join(p.Dir, "state")); err != nil {
		t.Fatal(err)
	}
	p.Start()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	if replay := strings.TrimPrefix(p.Stderr(), log); strings.Contains(replay, "a run has failed") {
		t.Errorf("the replay logs the failures again: %s", replay)
	}
}

// losesKeyFile moves secrets.key away and back. The node must log both unasked, and that check must not stop runs.
func (v vault) losesKeyFile(value string) {
	t := v.t
	file := filepath.Join(v.node.Dir, "secrets.key")
	move := func(from, to, line string, metric float64) {
		before := len(v.node.Stderr())
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}

		wait.Until(t, "the node logs "+line, func() bool { return strings.Contains(v.node.Stderr()[before:], line) })
		v.wantValue(value)
		wait.Until(t, "the metric follows", func() bool { return scrape(t, v.node).value(`belfry_problem{kind="secrets_key"}`) == metric })
	}

	move(file, file+".moved", "this node cannot decrypt some secrets", 1)
	move(file+".moved", file, "this node can decrypt all secrets again", 0)
}

func TestALostSecretsKeyIsLoggedAndHasAMetric(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	startVault(t).losesKeyFile(vaultFirst)
}
