package cluster_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestVariablesNeedNoKeyAndSurviveARestore(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const code = "import os\ndef execute(current_user, **kwargs):\n    return os.environ['SHOP_URL']\n"

	old := vault{t, cluster.New(t)}
	old.node.Start()
	mustRun(t, old.node, "variable", "set", "SHOP_URL=https://shop.example/?a=1")
	old.want(old.ask("function.create", map[string]any{"name": "vault", "code": code, "env": []string{"SHOP_*"}}), `"version":1`)
	old.want(old.run(""), `"result":"https://shop.example/?a=1"`)
	if _, err := os.Stat(filepath.Join(old.node.Dir, "secrets.key")); err == nil {
		t.Error("a variable has made secrets.key")
	}

	file := filepath.Join(t.TempDir(), "belfry.tar")
	mustRun(t, old.node, "backup", file)
	old.node.Kill()

	v := vault{t, cluster.New(t)}
	v.node.Belfry("restore", file, "--data", v.node.Dir)
	v.node.Start()
	v.ask("cluster.resume", map[string]any{"overdue": "run"})
	v.want(v.run(""), `"result":"https://shop.example/?a=1"`)
	v.want(v.ask("audit.verify", map[string]any{"wait": "1m"}), `"violations":[]`)
}
