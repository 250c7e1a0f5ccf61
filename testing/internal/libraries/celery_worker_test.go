package libraries_test

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/logged"
)

// testdata/celery_worker/compare.py lists the differences that remain.
func TestTheWorkerBehavesAsCelerys(t *testing.T) {
	forEachCelery(t, func(t *testing.T, python string) {
		redis := startRedis(t)
		a := newCeleryApp(t, python, "testdata/celery_worker")

		onCelery := *a.user
		onCelery.env = append(slices.Clone(a.env), "CELERY_BROKER_URL="+redis+"/1", "CELERY_RESULT_BACKEND="+redis+"/2")
		stopCelery := startCeleryWorker(&onCelery)

		caller := append(slices.Clone(a.env), "CELERY_RESULT_BACKEND="+redis+"/3")
		startBelfry := func(journal string, flags ...string) {
			a.env = append(slices.Clone(caller), "JOURNAL="+journal)
			a.start(append(flags, "--slots", "1")...)
			a.env = caller
		}
		startBelfry("belfry.journal")
		a.apply()

		t.Run("play", func(t *testing.T) {
			for journal, u := range map[string]user{"celery.journal": onCelery, "belfry.journal": *a.user} {
				t.Run(journal, func(t *testing.T) {
					t.Parallel()
					u.t = t
					u.types("python3 play.py " + journal)
				})
			}
		})

		stopCelery()
		a.stop()
		a.types("python3 -m unittest compare test_advice")

		startBelfry("second.journal", "--pool", "default,mail")
		a.types("python3 revive.py")
		a.stop()

		log := fmt.Sprint(a.up.Stderr)
		for _, want := range []string{"advised.NeedsTimer has raised AttributeError", "advised.moved, so workers must inherit"} {
			if !strings.Contains(log, want) {
				t.Errorf("the log has no warning with %q", want)
			}
		}
	})
}

// startCeleryWorker runs celery worker with one process. The result shuts it down.
func startCeleryWorker(u *user) (stop func()) {
	u.t.Helper()
	log := new(logged.Log)
	worker := u.server("python3 -m celery -A shop worker --concurrency 1 --without-mingle --without-gossip")
	worker.Env = append(slices.Clone(worker.Env), "JOURNAL=celery.journal")
	worker.Stdout = log
	worker.Stderr = log
	worker.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	must(u.t, worker.Start())

	u.t.Cleanup(func() {
		if worker.ProcessState == nil { // a shutdown would wait for a task that hangs
			_ = syscall.Kill(-worker.Process.Pid, syscall.SIGKILL)
			_ = worker.Wait()
		}
		if u.t.Failed() {
			u.t.Logf("the log of celery worker:\n%s", log)
		}
	})

	return func() {
		must(u.t, worker.Process.Signal(syscall.SIGTERM))
		must(u.t, worker.Wait())
	}
}
