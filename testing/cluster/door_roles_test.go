package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestAMaintainerDeploysAndAnAuditorVerifies(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t)
	d.do("function.create", `{"name":"pay","code":"def execute(current_user, **kwargs):\n    return 'old'\n"}`)
	d.do("trigger.create", `{"name":"payroll","function":"pay","cron_schedule":"@yearly"}`)

	dir := t.TempDir()
	d.mustBelfry(d.URL, d.admin, "export", dir)
	d.mustBelfry(d.URL, d.admin, "apply", dir)
	err := os.WriteFile(filepath.Join(dir, "pay.py"), []byte("def execute(current_user, **kwargs):\n    return 'new for ' + current_user.id\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}

	out, err := d.belfry(d.URL, d.user("eve", "editor"), "apply", dir)
	if err == nil || !strings.Contains(out, `the schedule "payroll"`) || !strings.Contains(out, "role maintainer") {
		t.Errorf("as an editor: got %q, want a refusal that names the trigger and the role", out)
	}

	d.mustBelfry(d.URL, d.user("deploy", "maintainer"), "apply", dir)
	out = d.mustBelfry(d.URL, d.user("olga", "operator"), "trigger", "run", "payroll", "--wait")
	if !strings.Contains(out, "new for admin") {
		t.Errorf("got %q, want the new code to run as admin", out)
	}

	auditor := d.user("aud", "auditor")
	d.mustBelfry(d.URL, auditor, "audit", "verify")
	d.mustBelfry(d.URL, auditor, "export", t.TempDir())
}

// Both roles read the feed, but the connection of an editor has further subjects.
func TestAnEditorWhoBecomesAnAuditorMustConnectAgain(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t, "--no-exec")
	nc := d.ConnWith(d.user("eve", "editor"), nats.NoReconnect())

	d.do("user.set_role", `{"id":"eve","role":"auditor"}`)

	wait.Until(t, "the connection is closed", nc.IsClosed)
}
