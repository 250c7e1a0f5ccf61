package cluster_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestARestartDuringADeployFailsNoRunForItsVersion(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := nodeWithoutExecutor(t)
	serve := func(name, parameters string) *cluster.Process {
		module := tempFile(t, "shop.py", "import valstorm\n@valstorm.task\ndef mail("+parameters+") -> None: pass\n")
		e := p.AppExecutor(name, "shop", "--slots", "1", "--env-file", tempFile(t, "env", "PYTHONPATH="+filepath.Dir(module)))
		e.Start()
		return e
	}
	enqueue := []string{"item", "create", "--name", "mail", "--function", "mail", "--in", "0s", "--data", `{"copy": 1}`}

	late := serve("new", "copy: int = 0")
	mustRun(t, p, "api", "function.create", `{"name":"mail","task":{"name":"shop.mail"}}`)
	mustRun(t, p, append(enqueue, "--wait")...)
	serve("old", "")

	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	late.Freeze()
	p.Start()

	mustRun(t, p, enqueue...)
	wait.Until(t, "the run waits for the late executor", func() bool {
		return strings.Contains(mustRun(t, p, "item", "list", "-o", "json"), "waits for the version of executor new")
	})

	late.Thaw()
	wait.Until(t, "both runs have completed", func() bool {
		return strings.TrimSpace(mustRun(t, p, "item", "count", "--status", "completed")) == "2"
	})
}
