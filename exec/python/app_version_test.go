package python_test

import (
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestAReloadHandsBackTheRunsThatWereClaimedForOtherCode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	a := startApp(t, 1, "")
	spec := evaluation("1")
	spec.AppDigest = a.Tasks().Digest

	for _, helper := range []string{"", "def helper(): pass"} {
		if err := a.reload(helper); err != nil {
			t.Fatal(err)
		}
		if o, _ := a.run(spec); o.Unstarted() != (helper != "") {
			t.Errorf("after a reload that adds %q, the run is %s", helper, o.Kind)
		}
	}
}

func TestAReloadTakesTheLockOfAnIdleWorker(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, mode := range []string{"fcntl.LOCK_EX | fcntl.LOCK_NB", "fcntl.LOCK_EX"} {
		locking := `
import fcntl
def on(event):
    if event == "start_worker":
        fcntl.flock(os.open("lock", os.O_CREAT), ` + mode + ")\n"
		a := startApp(t, 1, locking)
		a.check("True")

		if err := a.reload(locking + "IS_NEW = True"); err != nil {
			t.Fatal(err)
		}
		a.check("IS_NEW")
	}
}
