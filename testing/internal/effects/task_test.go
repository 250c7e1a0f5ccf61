package effects_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// startTask starts a node whose application has one task, shop.job, with this body. Its parameter is n.
func startTask(t *testing.T, body string) *node {
	t.Helper()
	n := &node{t: t, dir: t.TempDir(), process: cluster.New(t, "--app", "shop")}
	n.must(os.WriteFile(n.journalPath(), nil, 0o600))

	code := fmt.Sprintf(preamble, n.dir) + "@valstorm.task\ndef job(n):\n    " + strings.ReplaceAll(body, "\n", "\n    ")
	n.must(os.WriteFile(filepath.Join(n.dir, "shop.py"), []byte(code), 0o600))

	env := filepath.Join(n.dir, "env")
	n.must(os.WriteFile(env, []byte("PYTHONPATH="+n.dir), 0o600))

	n.process.Args = append(n.process.Args, "--env-file", env)
	n.process.Start()
	n.client = n.process.Client(api.Admin)

	n.do("function.create", fields{"name": "shop.job", "task": fields{"name": "shop.job"}})
	return n
}

func TestTheRerunOfATaskGetsTheSignalsOfItsKey(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startTask(t, `assert flag("up")
valstorm.wait_for("approved")
valstorm.wait_for("paid")`)
	n.do("rule.create", fields{"name": "r", "subject": "paid", "key": "{{ event.key }}", "signal": "paid"})

	keys := []string{"before the first step", "after it"}
	for _, key := range keys {
		n.awaitEnd(n.item("shop.job", 1, fields{"key": key}))
	}
	n.setFlag("up")

	for _, key := range keys {
		rerun := ask[api.Run](n, "run.retry", fields{"key": key})
		n.do("run.signal", fields{"key": key, "name": "approved"})
		n.do("message.send", fields{"subject": "paid", "data": fields{"key": key}})

		if ended := n.awaitEnd(rerun.ID); ended.Status != api.Completed {
			t.Errorf("the rerun %s is %s: %+v", key, ended.Status, ended.Error)
		}
	}
	n.checkLog()
}

func TestARunThatEnqueuesUnderItsOwnKeyIsToldToSchedule(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startTask(t, `if n == 1:
    job.using(key="shop.job", again="keep").enqueue(2)
    job.using(key="shop.job").schedule(3)
    job.using(key="shop.job").enqueue(1)
else:
    note(n)`)

	run := n.awaitEnd(n.item("shop.job", 1, fields{"key": "shop.job"}))

	if run.Status != api.Failed || !strings.Contains(run.Error.Message, "use valstorm.schedule") {
		t.Errorf("the run is %s with %+v, want a failure with the remedy", run.Status, run.Error)
	}
	wait.Until(t, "only the scheduled successor has run", func() bool { return strings.Join(n.notes(), " ") == "3" })
}

func TestATaskSeesTheSameUserAsStoredCode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startTask(t, `note((valstorm.run.user.id, valstorm.run.user.name))`)
	n.function("stored", `note((current_user.id, current_user.name))`)
	n.do("user.create", fields{"id": "ann", "name": "Ann"})

	for _, user := range []string{"ann", api.Admin} {
		n.awaitEnd(n.item("stored", 1, fields{"running_user": user}))
		n.awaitEnd(n.item("shop.job", 1, fields{"running_user": user}))
	}

	n.wantPattern("aa bb")
}
